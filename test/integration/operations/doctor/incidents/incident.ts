/**
 * The table of incidents. Each row builds one fault on real etcd, and its cure gets only the fix that is visible on a
 * terminal of 80 by 24. After two screens at most, Go's etcdctl must find the cluster healthy, with its keys.
 */
import { describe, expect, it } from 'vitest';
import { findReleases, SERIES, type Series } from '../../../../support/servers/binaries.ts';
import { DEPTH } from '../../../../support/depth.ts';
import { describeReleases } from '../../../../support/servers/describe-etcd.ts';
import { printedCommands } from '../../../../support/printed-commands.ts';
import { fixOn } from './read-screen.ts';
import { type Diagnosis, type Entry, type Host, Scene } from './scene.ts';

export interface Incident {
  /** Completes the test title "doctor names and cures …". */
  readonly cause: string;
  /** Set if the gate leaves the incident to the nightly run, although it runs the incident's file. */
  readonly isNightly?: true;
  /** The code of the finding whose fix comes first. */
  readonly code: string;
  /** The releases on which the incident cannot be built, each with the reason. */
  readonly notOn?: Partial<Record<Series, string>>;
  /** Why this machine cannot build the incident. */
  readonly obstacle?: string | undefined;
  /**
   * Set if only the operator can know that a learner is gone for good. The screen must then not advise its removal, and
   * the cure gets the whole fix, which `--verbose` prints.
   */
  readonly isGoneForGood?: true;
  /** Set if the screen leaves the fix to `--verbose`, as for standing advice, or behind a warning of `remains`. */
  readonly needsVerbose?: true;
  /** Builds the incident, waits for a sign of it that does not come from `doctor`, and returns doctor's arguments. */
  build(scene: Scene): Promise<readonly string[]>;
  /**
   * Does what the fix says. By default, runs the first command in the fix.
   * @returns the arguments for the final `doctor` run, which must pass, if the cure changes them
   */
  cure?(scene: Scene, fix: string): Promise<readonly string[] | void>;
  /** The codes of warnings that may remain after the cure. */
  readonly remains?: readonly string[];
}

/**
 * These checks depend on the machine's speed, and other tests keep it busy. An incident that needs them uses `--only`.
 */
const SPEED_CHECKS = ['disk', 'load', 'network'];

/** etcd 3.3 and the newest release. The gate has only the oldest release, and a soak has every release. */
function releases() {
  const found = findReleases(process.env, SERIES);
  if (DEPTH === 'gate') return found.slice(0, 1);
  const isWanted = (series: Series, at: number): boolean => series === '3.3' || at === found.length - 1;
  return found.filter(({ series }, at) => DEPTH === 'soak' || isWanted(series, at));
}

const withoutSpeedChecks = (args: readonly string[]): string[] => [
  ...args,
  ...(args.some((arg) => arg.startsWith('--only')) ? [] : [`--skip=${SPEED_CHECKS.join(',')}`]),
];

const examine = (scene: Scene, args: readonly string[]): Promise<Diagnosis> =>
  scene.doctor(...withoutSpeedChecks(args));

/** Two runs differ in their times and counts, and a terminal gets line breaks with backslashes. */
const lettersOf = (text: string): string => text.replaceAll(/[^a-z]/gi, '');
const COMPARED_LETTERS = 20;

const MAX_SCREENS = 2;

function expectOnScreen(screen: string, { code, level, text = '' }: Entry): void {
  expect(screen.trimEnd()).not.toMatch(/context deadline exceeded$/);
  // Each run measures the pauses anew, so this run may only suspect the CPU.
  if (code === 'cpu-starved') return expect(screen).toMatch(/^slow/);
  const mark = level === 'fail' ? 'FAIL' : '(WARN|note)';
  // The screen has the time of an exit among its evidence.
  const said = text.replace('context deadline exceeded', '').replace(/^etcd has exited.*?: /, '');
  const start = lettersOf(said).slice(0, COMPARED_LETTERS);
  expect(lettersOf(screen).replaceAll('contextdeadlineexceeded', ''), screen).toMatch(
    new RegExp(`${mark}.*${start}.*fix`),
  );
}

/** Runs `doctor` again during a cure, and returns the fix on its screen. */
export const nextFix = async (scene: Scene, args: readonly string[]): Promise<string> =>
  fixOn(await scene.doctorScreen(...withoutSpeedChecks(args)));

const KEPT_KEY = 'written-before-the-incident';

/** Writes a key that every member must have after the cure. */
export async function writeKeptKey(scene: Scene, host: Host): Promise<void> {
  await host.go('put', KEPT_KEY, 'kept');
  scenesWithKey.add(scene);
}

const scenesWithKey = new WeakSet<Scene>();

async function expectKeyAndWrites(scene: Scene): Promise<void> {
  for (const host of scene.running) {
    await host.go('endpoint', 'health');
    if (scenesWithKey.has(scene)) expect(await host.go('get', KEPT_KEY), host.name).toContain('kept\n');
    expect(await host.go('put', 'written-after-the-cure', host.name)).toContain('OK');
  }
}

export function firstCommandOf(fix: string): string {
  const [command] = printedCommands(fix);
  if (command === undefined) throw new Error(`the fix has no command: ${fix}`);
  return command;
}

export function commandIn(fix: string, words: string): string {
  const command = printedCommands(fix).find((each) => each.includes(words));
  expect(command, fix).toBeDefined();
  return command ?? '';
}

/** Returns the flags that a fix says to start etcd with. */
export const flagsIn = (fix: string): Record<string, string> =>
  Object.fromEntries([...fix.matchAll(/--(initial-[\w-]+)=([^\s;]+)/g)].map(([, flag, value]) => [flag, value]));

async function checkIncident(incident: Incident, scene: Scene): Promise<void> {
  scene.onClusterStarted = (host) => writeKeptKey(scene, host);
  const args = await incident.build(scene);
  const { findings, firstFix = '', exitCode, output } = await examine(scene, args);
  const found = findings.find(({ code, fix }) => code === incident.code && (incident.needsVerbose || fix === firstFix));
  expect(found, output).toBeDefined();
  const screen = await scene.doctorScreen(...withoutSpeedChecks(args));
  if (incident.needsVerbose) expect(screen).toContain('--verbose shows');
  else if (found !== undefined) expectOnScreen(screen, found);
  const onScreen = incident.needsVerbose ? (found?.fix ?? '') : fixOn(screen);
  if (args.includes('--local')) expect(onScreen).not.toContain('doctor --local');
  if (incident.isGoneForGood) expect(screen).not.toMatch(/member (remove|replace)/);
  const fix = incident.isGoneForGood ? firstFix : onScreen;
  if (found?.level !== 'warn') expect(exitCode, output).not.toBe(0);
  const changed = incident.cure ? await incident.cure(scene, fix) : void (await scene.paste(firstCommandOf(fix)));
  // If each member has the fault, each member needs its own screen.
  for (const host of scene.screens)
    expect(scene.screens.filter((each) => each === undefined || each === host).length).toBeLessThanOrEqual(MAX_SCREENS);
  await scene.settles();
  const cured = await examine(scene, changed ?? args);
  const left = cured.findings.filter(({ code }) => !incident.remains?.includes(code));
  expect({ exitCode: cured.exitCode, left }, cured.output).toEqual({ exitCode: 0, left: [] });
  await expectKeyAndWrites(scene);
}

/** @param title the kind of incident, such as "a member does not join" */
export function describeIncidents(title: string, all: readonly Incident[]): void {
  const incidents = all.filter(({ isNightly }) => DEPTH !== 'gate' || !isNightly);
  if (incidents.length === 0) return;
  describe(title, () => {
    describeReleases(releases(), 'etcd', (release) => {
      for (const incident of incidents) {
        it.concurrent(`doctor names and cures ${incident.cause}`, { timeout: 300_000 }, async ({ skip }) => {
          const reason = incident.notOn?.[release.series] ?? incident.obstacle;
          if (reason !== undefined) skip(reason);
          const scene = new Scene(release);
          try {
            await checkIncident(incident, scene);
          } finally {
            await scene.end();
          }
        });
      }
    });
  });
}
