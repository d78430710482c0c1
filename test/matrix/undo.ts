/** Runs the undo that a command has printed, as the same user and by the same route. */
import { expect } from 'vitest';
import { printedArguments, printedCommands } from '../support/printed-commands.ts';
import { runInProcess } from './execute.ts';
import type { Outcome } from './row.ts';
import type { Condition } from './states.ts';
import type { Keys } from './store.ts';
import type { World } from './world.ts';

const UNDO_NEEDS: readonly Condition[] = ['quorum', 'endpoints', 'space'];
/** A process has one connection for all its hints, but runs several cells. So the undo connects by the variables. */
const CONNECTION = /^--(only-endpoints|user)=/;
const PATIENT = { ETCDCTL_COMMAND_TIMEOUT: '30s', ETCDCTL_DIAL_TIMEOUT: '30s' };

const commandsAfter = (label: RegExp, { out, err }: Outcome): string[] =>
  `${out}\n${err}`.split('\n').flatMap((line) => (label.test(line) ? printedCommands(line) : []));

/** Returns false if the undo has failed in a state that allows a failure. */
async function checkKeysReturn(
  world: World,
  env: Record<string, string>,
  commands: string[],
  { lacks, before }: Outcome,
): Promise<boolean> {
  const mayFail = UNDO_NEEDS.some((need) => lacks.includes(need));
  for (const command of commands) {
    const line = ['etcdctl', '--yes', ...printedArguments(command).filter((word) => !CONNECTION.test(word))];
    const first = await runInProcess(line, env);
    // As for the command itself, a busy machine may need a longer timeout.
    const isLate = first.code !== 0 && !mayFail && /timed out|deadline exceeded|leader/.test(first.err);
    const { code, err } = isLate ? await runInProcess(line, { ...env, ...PATIENT }) : first;
    if (code !== 0 && mayFail) return false;
    expect(code, `the undo fails: ${command}\n${err}`).toBe(0);
  }
  expect(await world.store.keys(), `the keys after ${commands.join(' and ')}`).toEqual(before);
  return true;
}

/** Another client writes beside the first and the last changed key. An undo must leave these keys alone. */
async function writeLaterKeys(world: World, { lacks, before, after }: Outcome, undo: readonly string[]): Promise<Keys> {
  // A return to a snapshot reverts its whole range.
  if (UNDO_NEEDS.some((need) => lacks.includes(need)) || undo.some((command) => command.includes('--from='))) return {};
  const changed = Object.keys({ ...before, ...after }).filter((key) => before[key] !== after[key]);
  const later = Object.fromEntries([changed[0], changed.at(-1)].map((key) => [`${key}-later`, 'of another client']));
  await world.store.put(later);
  return later;
}

/** @param savesFirst the command has saved a file, so the keys also have to return after a compaction */
export async function checkUndo(
  world: World,
  env: Record<string, string>,
  outcome: Outcome,
  savesFirst: boolean,
): Promise<void> {
  const { before, after } = outcome;
  if (JSON.stringify(before) === JSON.stringify(after)) return;
  const undo = commandsAfter(/to undo: /, outcome);
  expect(undo, 'the printed undo').not.toEqual([]);
  const later = await writeLaterKeys(world, outcome, undo);
  if (!(await checkKeysReturn(world, env, undo, { ...outcome, before: { ...before, ...later } })) || !savesFirst)
    return;
  for (const key of Object.keys(later)) await world.store.delete(key);
  await world.store.put(Object.fromEntries(Object.entries(after).filter(([key, value]) => before[key] !== value)));
  for (const key of Object.keys(before)) if (!(key in after)) await world.store.delete(key);
  await world.store.compact();
  const fromFile = commandsAfter(/after a compaction/, outcome);
  await checkKeysReturn(world, env, fromFile.length > 0 ? fromFile : undo, outcome);
}
