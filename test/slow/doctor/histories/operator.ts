/** An operator who sees nothing but doctor's screens, and does what their first fix says. */
import { renameSync } from 'node:fs';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
// Loading these modules must not count against the timeouts of the first run.
import '../../../../src/cli/commands/doctor/doctor.ts';
import '../../../../src/cli/commands/doctor/on-node.ts';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { etcdutlTree } from '../../../../src/cli/etcdutl-tree.ts';
import { main } from '../../../../src/cli/main.ts';
import { editsIn } from '../../../integration/operations/doctor/incidents/on-node.ts';
import { fixOn, hostsIn } from '../../../integration/operations/doctor/incidents/read-screen.ts';
import type { Flags } from '../../../integration/operations/doctor/incidents/scene.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { printedArguments } from '../../../support/printed-commands.ts';
import { LOGIN_TIMEOUT_MS, type Machine } from './machine.ts';
import { LOGIN, type Site } from './site.ts';

export interface Screen {
  readonly machine: Machine;
  readonly text: string;
  readonly isOk: boolean;
  /** The first fix as one line. Empty if the screen has none. */
  readonly fix: string;
}

interface ToolOptions {
  readonly tty?: boolean;
  readonly isEtcdutl?: boolean;
  /** The machine's `/`, for a command that has no `--local-root`. */
  readonly root?: string;
}

/** Runs our tool in this process, which costs a fraction of a start. */
export function startTool(site: Site, args: readonly string[], { tty = false, isEtcdutl, root }: ToolOptions = {}) {
  const env = {
    HOME: site.scene.directory,
    NO_COLOR: '1',
    ETCDCTL_YES: 'true',
    ...(root && { ETCDCTL_LOCAL_ROOT: root }),
  };
  const io = fakeIo({ tty, env });
  return { io, ended: main(isEtcdutl ? etcdutlTree : etcdctlTree, args, io) };
}

/** doctor gives up on a port after a second. */
const MAX_PAUSE_MS = 700;
const MAX_READINGS = 8;

/** Reads a screen again if this process has stood still meanwhile, because doctor then reports its own timeouts. */
export async function readScreen(site: Site, machine: Machine, flags: readonly string[] = []): Promise<Screen> {
  for (let reading = 1; ; reading++) {
    const pauses = monitorEventLoopDelay({ resolution: 50 });
    pauses.enable();
    const screen = await readOnce(site, machine, flags).finally(() => pauses.disable());
    if (screen.isOk || pauses.max / 1e6 < MAX_PAUSE_MS || reading === MAX_READINGS) return screen;
  }
}

async function readOnce(site: Site, machine: Machine, flags: readonly string[]): Promise<Screen> {
  const args = ['doctor', ...machine.present(), '--command-timeout=2s', '--skip=disk,load,network', ...flags];
  const { io, ended } = startTool(site, args, { tty: true });
  const isOk = (await ended) === 0;
  const text = io.out();
  return { machine, text: text || io.err(), isOk, fix: /^fix\b/m.test(text) ? fixOn(text) : '' };
}

const DOUBT =
  /if the other members have kept their own data since this member stopped, and nobody has restored, reverted or forced them, (.*)Otherwise, or if you do not know, .*/;

export const hasDoubt = ({ fix }: Screen): boolean => DOUBT.test(fix);

/** Leaves of a doubt's two cases the case that applies. The operator knows what has happened to the other members. */
export function answerDoubt(site: Site, screen: Screen): Screen {
  const isOrdinary = site.disturbed.values().every((each) => each === screen.machine);
  const fix = screen.fix.replace(DOUBT, (_, steps: string) => (isOrdinary ? steps.trim() : 'then compare both sides'));
  return { ...screen, fix };
}

/** Whether the fix leaves the decision to the operator, or sends the operator to the recovery of a whole cluster. */
export const asksToChoose = ({ fix }: Screen): boolean =>
  /help recovery|(save and|then) compare/.test(fix.replace(/If it cannot run (there|at that peer URL), .*/, ''));

const STOP = /\bstop etcd (with|by moving)/;
/** The kubelet starts etcd by itself once the obstacle is gone. */
const START =
  /\b(start etcd with `|let the kubelet start|move (the|its) manifest back|find out what kills etcd|wait for its next start|need a quorum first)/;
const RESTART = /\brestart etcd (with|by moving)/;
const RESTART_THERE = 'restart etcd there';
const LOOP_ENDS = /The loop counts as over once etcd has run for (\d+) (second|minute)/;
const CHANGE = /^(mv |etcdctl member (add|replace|update) )/;

/** The part of a fix that applies. The operator knows that no restore is under way, and that the disks are mounted. */
const stepsOf = ({ fix }: Screen): string =>
  fix.replace(/^.*\. Otherwise,? (?!look for)/, '').replace(/if it exits again.*/i, '');

const commandsOf = (steps: string): string[] =>
  [...steps.matchAll(/`([^`]+)`|: (etcdctl [^`]+)$/g)].map(([, quoted, last]) => quoted ?? last ?? '');

/** Whether the fix has steps for the host on which it was read. The operator also knows that each member has had data, and that no log lies elsewhere. */
export function hasSteps(screen: Screen): boolean {
  const [steps, hosts] = [stepsOf(screen), hostsIn(screen.fix)];
  if (screen.isOk || (hosts.length > 0 && !hosts.includes(screen.machine.name))) return false;
  if (/if it has had data|LOG-FOLDER|find out why etcd is down|wait until .* back/.test(screen.fix)) return false;
  if (LOOP_ENDS.test(steps) || steps.startsWith(RESTART_THERE)) return true;
  return START.test(steps) || RESTART.test(steps) || commandsOf(steps).some((command) => CHANGE.test(command));
}

const ELSEWHERE = /\breplace (\w+), which differs [^:]*: on its host, stop etcd and rename the folder "member"/;

/** Goes to the host of a member that differs, and sets its data aside there. Returns the host on which etcd is to start. */
async function prepareHost(site: Site, screen: Screen): Promise<Machine> {
  const other = site.machines.find(({ name }) => name === ELSEWHERE.exec(screen.fix)?.[1]);
  if (other === undefined) return screen.machine;
  await other.stopAsTold(undefined);
  renameSync(other.memberDir, `${other.memberDir}.differs-${Date.now()}`);
  return other;
}

/** The settings that `member replace` has printed, if the fix refers to them instead of naming its own. */
function printedSettings(steps: string, output: string): Flags {
  if (!steps.includes('with the settings that it prints')) return {};
  return Object.fromEntries(output.matchAll(/--(initial-[\w-]+)=(\S+)/g).map(([, flag, value]) => [flag, value]));
}

/** Carries out the steps of a fix. Returns the output of a command that has failed. */
export async function follow(site: Site, screen: Screen): Promise<string | undefined> {
  const [machine, steps] = [await prepareHost(site, screen), stepsOf(screen)];
  if (steps.startsWith(RESTART_THERE)) {
    const failing = site.machines.find(({ name }) => name === /^FAIL +(\w+):/m.exec(screen.text)?.[1]);
    await failing?.stopAsTold(undefined);
    failing?.start();
  }
  if (STOP.test(steps) || RESTART.test(steps)) await machine.stopAsTold(/\.stopped/.exec(steps)?.[0]);
  let replacement: ReturnType<typeof startTool> | undefined;
  for (const command of commandsOf(steps).filter((each) => CHANGE.test(each))) {
    screen.machine.present();
    if (command.startsWith('mv ')) {
      if (!command.includes('etcd.yaml')) await site.scene.paste(command);
      continue;
    }
    const args = printedArguments(command).filter((word) => !word.startsWith('--user'));
    const run = startTool(site, site.setUp.hasAuth ? [...args, LOGIN, `--dial-timeout=${LOGIN_TIMEOUT_MS}ms`] : args);
    if (command.includes('member replace')) {
      replacement = run;
      while (!/INITIAL_CLUSTER|initial-cluster/.test(run.io.out() + run.io.err()))
        if ((await Promise.race([run.ended, sleep(100)])) !== undefined) return `${command}\n${run.io.err()}`;
    } else if ((await run.ended) !== 0) return `${command}\n${run.io.err()}`;
  }
  const printed = replacement && printedSettings(steps, replacement.io.out() + replacement.io.err());
  machine.host.flags = { ...machine.host.flags, ...editsIn(steps), ...printed };
  if (START.test(steps) || RESTART.test(steps) || replacement) machine.start();
  await site.serving();
  const [, count, unit] = LOOP_ENDS.exec(steps) ?? [];
  // The screen rounds the time.
  if (count !== undefined) await sleep((Number(count) + 0.5) * (unit === 'minute' ? 60_000 : 1000));
  if (replacement === undefined) return undefined;
  if (!machine.isRunning) replacement.io.interrupt('SIGINT');
  return (await replacement.ended) === 0 ? undefined : replacement.io.err();
}
