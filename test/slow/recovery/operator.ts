/**
 * An operator who knows nothing about etcd, and takes a step only if a screen has printed it. The operator knows on
 * which hosts a login works, and sees whether etcd exits and whether the cluster serves.
 */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { editsIn } from '../../integration/operations/doctor/incidents/on-node.ts';
import { fixOn } from '../../integration/operations/doctor/incidents/read-screen.ts';
import type { Scene } from '../../integration/operations/doctor/incidents/scene.ts';
import { printedCommands } from '../../support/printed-commands.ts';
import { shellQuote } from '../../support/processes/run.ts';
import { eventually } from '../../support/until.ts';
import type { Node } from './nodes.ts';

/** Checks of speed would fail on a busy machine. */
const DOCTOR_FLAGS = '--command-timeout=2s --skip=disk,load,network';
const SENDS_TO_OTHERS =
  /doctor --local|another member|other members|hosts that do not answer|host is up|start the members/;

/** Returns the command of the row "way out", which has to stand under its condition, in two lines at most. */
export const wayOutOn = (screen: string): string | undefined =>
  /^way out +if [^\n]+:\s+(etcdctl help recovery)$/m.exec(screen)?.[1];

/** Returns the numbered steps of `help recovery`, each with its commands. The text before them is step 0. */
export const stepsIn = (help: string) =>
  help.split(/^\d\. /m).map((text) => ({ text, commands: text.match(/(?<=^ {5})[a-z].*/gm)?.filter(isCommand) ?? [] }));

const isCommand = (line: string): boolean => /^(etcd[cu]tl|mkdir|mv|flock|chroot) /.test(line);

export class Operator {
  /** Everything that was typed and shown, for the message of a failed test. */
  transcript = '';
  readonly #scene: Scene;
  readonly #nodes: readonly Node[];
  #wayOut: string | undefined;

  constructor(scene: Scene, nodes: readonly Node[]) {
    this.#scene = scene;
    this.#nodes = nodes;
  }

  get #reachable(): Node[] {
    return this.#nodes.filter(({ isReachable }) => isReachable);
  }

  async type(node: Node, command: string, acceptedCodes: readonly number[] = [0]): Promise<string> {
    const { code, text } = await node.type(command);
    this.transcript += `${node.name}$ ${command}\n${text}\n`;
    expect(acceptedCodes, `exit code ${code}`).toContain(code);
    return text;
  }

  async doctor(node: Node, ...flags: readonly string[]): Promise<string> {
    const command = ['etcdctl doctor', ...flags.map(shellQuote), DOCTOR_FLAGS].join(' ');
    const screen = await node.screen(command);
    this.transcript += `${node.name}$ ${command}\n${screen.trimEnd()}\n\n`;
    this.#wayOut ??= wayOutOn(screen);
    if (/no quorum|no leader|no other member answers/.test(screen.replaceAll(/\s+/g, ' ')))
      expect(wayOutOn(screen), 'a screen that reports a lost quorum has a way out').toBeDefined();
    return screen;
  }

  /** The flags of the operator's alias. */
  get aliasFlags(): string[] {
    return [...this.#scene.clientFlags, `--endpoints=${this.#nodes.map(({ host }) => host.clientUrl).join(',')}`];
  }

  /** Follows the screens from one host on, until the cluster serves. Returns whether that took a restore. */
  async cure(first: Node): Promise<boolean> {
    expect(await this.doctor(first, ...this.aliasFlags)).toMatch(/doctor\s+--local|way out/);
    const sendsOn = await this.#examine(first);
    if (sendsOn) for (const node of this.#reachable) if (node !== first) await this.#examine(node);
    if (this.#nodes.filter(({ isRunning }) => isRunning).length >= 2) return false;
    if (this.#wayOut === undefined) throw new Error('no screen has shown a way out');
    await this.#recover(this.#wayOut);
    return true;
  }

  /** Starts the host's member if the screen says so. Returns whether a screen has sent the operator to other hosts. */
  async #examine(node: Node): Promise<boolean> {
    let fix = fixOn(await this.doctor(node, '--local'));
    if (/^on \w+: let the kubelet start etcd/.test(fix)) {
      if (await this.start(node)) {
        // Other members may still be down, which only another screen can tell.
        const screen = await this.doctor(node, '--local');
        return /^fix/m.test(screen) && SENDS_TO_OTHERS.test(fixOn(screen));
      }
    }
    const inspect = printedCommands(fix).find((command) => command.includes(' inspect '));
    if (inspect !== undefined) {
      // The steps are alternatives in order of preference. The first step that needs no quorum applies.
      const steps = (await this.type(node, inspect, [1])).match(/next: .*/g) ?? [];
      const [start = '', recover = ''] = steps.filter((step) => !step.includes('if the other members have a quorum'));
      this.#wayOut ??= printedCommands(recover).at(-1);
      fix = start;
    }
    return SENDS_TO_OTHERS.test(fix);
  }

  /** Starts etcd, and returns whether it stays up. etcd calls its peers only after it has read its database. */
  async start(node: Node): Promise<boolean> {
    const { logPath } = node.host.process;
    writeFileSync(logPath, '');
    node.start();
    await eventually(() => !node.isRunning || /starting (remote )?peer|prober/.test(readFileSync(logPath, 'utf8')));
    return node.isRunning;
  }

  async #recover(wayOut: string): Promise<void> {
    const pages = new Map<Node, ReturnType<typeof stepsIn>>();
    for (const node of this.#reachable) pages.set(node, stepsIn((await node.type(wayOut)).text));
    const commandsOf = (node: Node, step: number): string[] => pages.get(node)?.[step]?.commands ?? [];
    for (const node of this.#reachable) {
      const [save = 'false', ...stop] = commandsOf(node, 2);
      // The first line fails at a member that serves nobody.
      await this.type(node, save, [0, 1]);
      for (const command of stop) await this.type(node, command);
    }
    const best = await this.#bestNode((node) => commandsOf(node, 3)[0] ?? 'false');
    const salvaged = await this.type(best, commandsOf(best, 3)[1] ?? 'false', [0, 6, 7]);
    // A killed member may not have stored its last commit index. The help accepts that doubt, and no other doubt.
    const doubts = salvaged.match(/^doubt: .*/gm) ?? [];
    expect(doubts.filter((doubt) => !doubt.includes('may not be committed'))).toEqual([]);
    const isAlone = this.#reachable.length === 1;
    const step = salvaged.split('\n').find((line) => line.includes(isAlone ? 'all other hosts are gone' : 'otherwise'));
    const restored = await this.type(best, printedCommands(step ?? '').at(-1) ?? 'false');
    for (const node of this.#reachable.filter((each) => each !== best)) {
      copyFileSync(join(best.home, 'now.db'), join(node.home, 'now.db'));
      await this.type(node, commandsOf(node, 4)[0] ?? 'false');
    }
    for (const node of this.#reachable) await this.type(node, commandsOf(node, 5)[0] ?? 'false');
    await this.type(best, commandsOf(best, 5)[1] ?? 'false');
    if (isAlone) expect(restored).toMatch(/one at a time.*: etcdctl doctor --local$/m);
  }

  async #bestNode(inspectOn: (node: Node) => string): Promise<Node> {
    const intact: { node: Node; term: number; entry: number }[] = [];
    for (const node of this.#reachable) {
      const report = await this.type(node, inspectOn(node), [0, 1]);
      const [, entry, term] = /entries \d+ to (\d+), .* term (\d+)/.exec(report) ?? [];
      if (/: etcd (will|may) start/.test(report)) intact.push({ node, term: Number(term), entry: Number(entry) });
    }
    const [best] = intact.toSorted((a, b) => b.term - a.term || b.entry - a.entry);
    if (best === undefined) throw new Error('no member is intact');
    return best.node;
  }

  /** Takes the steps that `doctor` prints on a host which has come back with its old data. */
  async bringBack(node: Node, survivor: Node): Promise<void> {
    expect(fixOn(await this.doctor(node, '--local'))).toMatch(/keep it stopped.*choose the side to keep/);
    await node.host.stop();
    const { commands = [] } = stepsIn(await this.type(node, 'etcdctl help recovery'))[6] ?? {};
    await this.type(node, commands.find((command) => command.includes('/member.old-')) ?? 'false');
    const fix = fixOn(await this.doctor(node, '--local', `--only-endpoints=${survivor.host.clientUrl}`));
    const add = printedCommands(fix).find((command) => command.includes('member add')) ?? 'false';
    // etcd refuses a new member for some seconds after another member has connected.
    await eventually(() => this.type(node, add));
    node.start(editsIn(fix));
    for (const each of [node, survivor]) await each.host.serves();
  }
}
