/** The checkpoints of some seeds, as real etcd has produced them. test/slow/doctor/judge.test.ts records them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import type { Checkpoint } from './truth.ts';

/** Each checkpoint repeats the log of the checkpoint before it, which only Brotli's large window makes small. */
const PATH = new URL('checkpoints.json.br', import.meta.url);

export const recordedCheckpoints = (): Checkpoint[] => JSON.parse(brotliDecompressSync(readFileSync(PATH)).toString());

export function record(checkpoints: readonly Checkpoint[]): void {
  const sorted = checkpoints.toSorted((a, b) => a.setup.seed - b.setup.seed);
  writeFileSync(PATH, brotliCompressSync(JSON.stringify(sorted)));
}
