/**
 * The table of incidents. Each row builds one fault on real etcd, and the first fix that `doctor` prints must cure it.
 * That fix and its cause must stay on a small terminal, and the cure must keep the cluster's keys and its writes.
 */
import { describe, expect, it } from 'vitest';
import { findReleases, SERIES, type Series } from '../../../../support/binaries.ts';
import { DEPTH } from '../../../../support/depth.ts';
import { describeReleases } from '../../../../support/describe-etcd.ts';
import { printedCommands } from '../../../../support/printed-commands.ts';
import { GATE_INCIDENTS } from '../../../../tiers.ts';
import { type Diagnosis, type Entry, type Host, Scene } from './scene.ts';

export interface Incident {
  /** Completes the test title "doctor names and cures …". */
  readonly cause: string;
  /** The code of the finding whose fix comes first. */
  readonly code: string;
  /** The releases on which the incident cannot be built, each with the reason. */
  readonly notOn?: Partial<Record<Series, string>>;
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

/** If the start of the cause and the end of its fix are on the screen, everything between them is too. */
function expectOnScreen(screen: string, { code, member = '', text = '', fix = '' }: Entry): void {
  expect(screen.trimEnd()).not.toMatch(/context deadline exceeded$/);
  // Each run measures the pauses anew, so this run may only suspect the CPU. Both fixes end with the same advice.
  if (code === 'cpu-starved') return expect(lettersOf(screen), screen).toMatch(new RegExp(`^slow.*${lettersOf(fix)}`));
  const start = lettersOf(text).slice(0, COMPARED_LETTERS);
  const [fixStart, fixEnd] = [lettersOf(fix).slice(0, COMPARED_LETTERS), lettersOf(fix).slice(-COMPARED_LETTERS)];
  const cause = `(likely|warning)${member && '.*?'}${start}`;
  expect(lettersOf(screen), screen).toMatch(new RegExp(`${cause}.*fix(?=${fixStart}).*${fixEnd}`));
}

const KEPT_KEY = 'written-before-the-incident';

/** Writes a key that every member must have after the cure. */
export async function writeKeptKey(scene: Scene, host: Host): Promise<void> {
  await host.go('put', KEPT_KEY, 'kept');
  scenesWithKey.add(scene);
}

const scenesWithKey = new WeakSet<Scene>();

async function expectKeyAndWrites(scene: Scene): Promise<void> {
  for (const host of scene.running) {
    if (scenesWithKey.has(scene)) expect(await host.go('get', KEPT_KEY), host.name).toContain('kept\n');
    expect(await host.go('put', 'written-after-the-cure', host.name)).toContain('OK');
  }
}

export function firstCommandOf(fix: string): string {
  const [command] = printedCommands(fix);
  if (command === undefined) throw new Error(`the fix has no command: ${fix}`);
  return command;
}

/** Returns the flags that a fix says to start etcd with. */
export const flagsIn = (fix: string): Record<string, string> =>
  Object.fromEntries([...fix.matchAll(/--(initial-[\w-]+)=([^\s;]+)/g)].map(([, flag, value]) => [flag, value]));

async function checkIncident(incident: Incident, scene: Scene): Promise<void> {
  scene.onClusterStarted = (host) => writeKeptKey(scene, host);
  const args = await incident.build(scene);
  const { findings, firstFix = '', exitCode, output } = await examine(scene, args);
  const found = findings.find(({ code, fix }) => code === incident.code && fix === firstFix);
  expect(found, output).toBeDefined();
  if (found !== undefined) expectOnScreen(await scene.doctorScreen(...withoutSpeedChecks(args)), found);
  if (found?.level !== 'warn') expect(exitCode, output).not.toBe(0);
  const changed = incident.cure
    ? await incident.cure(scene, firstFix)
    : void (await scene.paste(firstCommandOf(firstFix)));
  await scene.settles();
  const cured = await examine(scene, changed ?? args);
  const left = cured.findings.filter(({ code }) => !incident.remains?.includes(code));
  expect({ exitCode: cured.exitCode, left }, cured.output).toEqual({ exitCode: 0, left: [] });
  await expectKeyAndWrites(scene);
}

/** @param title the kind of incident, such as "a member does not join" */
export function describeIncidents(title: string, all: readonly Incident[]): void {
  const incidents = all.filter(({ cause }) => DEPTH !== 'gate' || GATE_INCIDENTS.includes(cause));
  if (incidents.length === 0) return;
  describe(title, () => {
    describeReleases(releases(), 'etcd', (release) => {
      for (const incident of incidents) {
        it.concurrent(`doctor names and cures ${incident.cause}`, { timeout: 300_000 }, async ({ skip }) => {
          const reason = incident.notOn?.[release.series];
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
