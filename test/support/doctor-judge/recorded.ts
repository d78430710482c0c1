/** The checkpoints of some seeds, as real etcd has produced them. The judge's tests record them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import type { Checkpoint } from './truth.ts';

/** In `checkpoints`, the test has played the supervisor. `node-checkpoints` come from a real node. */
const RECORDINGS = ['checkpoints', 'node-checkpoints'] as const;

/** Each checkpoint repeats the log of the checkpoint before it, which only Brotli's large window makes small. */
const pathOf = (name: (typeof RECORDINGS)[number]): URL => new URL(`${name}.json.br`, import.meta.url);

export const recordedCheckpoints = (): Checkpoint[] =>
  RECORDINGS.flatMap((name) => JSON.parse(brotliDecompressSync(readFileSync(pathOf(name))).toString()));

/** The folders of the machine that has run or built etcd. The name of the file itself stays. */
export const OWN_FOLDERS = /(?<![\w.])\/(?:tmp|root|home|work|build)\/(?:[\w.@+-]+\/)*/g;

export function record(name: (typeof RECORDINGS)[number], checkpoints: readonly Checkpoint[]): void {
  if (process.env['REWRITE_RECORDINGS'] !== '1') return;
  const sorted = checkpoints.filter(({ log }) => log !== '').toSorted((a, b) => a.setup.seed - b.setup.seed);
  // In a stack trace, the tab before a path is written as a backslash and a letter.
  const cleaned = (log: string): string =>
    log.replaceAll('\\t/', '\\t /').replace(OWN_FOLDERS, '/srv/').replaceAll('\\t /', '\\t/');
  writeFileSync(
    pathOf(name),
    brotliCompressSync(JSON.stringify(sorted.map((at) => ({ ...at, log: cleaned(at.log) })))),
  );
}
