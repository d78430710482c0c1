import { vi } from 'vitest';
import { readText } from '../../../../src/base/files/text-files.ts';
import { onRelease } from '../../../../src/base/index.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { createInspector } from '../../../../src/operations/cluster/index.ts';
import { type MirrorOptions, runMirror } from '../../../../src/operations/mirror/index.ts';
import { textOf } from '../../../support/advice.ts';
import { bytes, KeyStore, memorySpool, refusalOf } from '../../../support/fakes/key-store.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';

export const original = { 'p/a': '1', 'p/b': '2', 'p/c': '3' };
export const copied = { 'q/a': '1', 'q/b': '2', 'q/c': '3' };
export const watchEnded = ['watch-ended', 'enough'];

/** A mirror from p/ to q/. By default it runs once and has a checkpoint. */
export function scene(from = new KeyStore(original), to = new KeyStore(), gatherMs = 0) {
  const files = new MemoryFiles();
  const locks = new Set<string>();
  const warnings: string[] = [];
  const sleepers: (() => void)[] = [];
  const progress = { copied: vi.fn<() => void>(), applied: vi.fn<() => void>(), reached: vi.fn<() => void>() };
  const dependencies: Parameters<typeof runMirror>[0] = {
    source: from.access,
    destination: to.access,
    destinationInspector: createInspector(defaultSettings.client),
    forDestination: (command) => command,
    files,
    tryLock: (path) =>
      locks.has(path) || !files.stat(path)
        ? undefined
        : locks.add(path) && { held: true, ...onRelease(() => locks.delete(path)) },
    spool: memorySpool(),
    sleep: (_, signal) => new Promise((resolve) => (signal ? sleepers.push(resolve) : setImmediate(resolve))),
    gatherMs,
    progress,
    onWarning: ({ text }) => warnings.push(textOf(text)),
  };
  const defaults = { prefix: bytes('p/'), destPrefix: bytes('q/'), revision: 0n, maxTxnOps: 128, resync: false };
  const run = (options: Partial<MirrorOptions> = {}) =>
    runMirror(dependencies, { ...defaults, once: true, checkpoint: '/cp', ...options });
  return {
    from,
    to,
    files,
    locks,
    warnings,
    progress,
    run,
    follow: (options: Partial<MirrorOptions> = {}) => refusalOf(run({ once: false, ...options })),
    checkpoint: (): Record<string, unknown> => JSON.parse(readText(files, '/cp')),
    /** Triggers the periodic check of a mirror that is following changes. */
    tick: (): Promise<void> => {
      for (const wake of sleepers.splice(0)) wake();
      return new Promise((resolve) => setImmediate(resolve));
    },
  };
}

export type Scene = ReturnType<typeof scene>;

export async function afterFirstRun(): Promise<Scene> {
  const made = scene();
  await made.run();
  return made;
}
