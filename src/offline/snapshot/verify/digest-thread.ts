import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { attempt, systemPath } from '../../../base/index.ts';

const IN_THREAD = `const { parentPort, workerData: { path, length } } = require('node:worker_threads');
const { openSync, readSync, closeSync } = require('node:fs');
const [fd, hash, chunk] = [openSync(path), require('node:crypto').createHash('sha256'), Buffer.alloc(1 << 18)];
const next = (bytes) => chunk.subarray(0, readSync(fd, chunk, 0, Math.min(bytes, chunk.length)));
for (let left = length, part; (part = next(left)).length > 0; left -= part.length) hash.update(part);
const matches = hash.digest().equals(next(chunk.length));
closeSync(fd);
parentPort.postMessage(matches);`;

/**
 * Whether the first `length` bytes of a file are followed by their SHA-256. This thread can read the pages meanwhile.
 * Also returns false if the other thread fails or is cancelled.
 */
export async function matchesInThread(path: string, length: number, signal?: AbortSignal): Promise<boolean> {
  const workerData = { path: systemPath(path), length };
  const thread = attempt(() => new Worker(IN_THREAD, { eval: true, execArgv: [], workerData }));
  const [matches] = (thread && (await once(thread, 'message', { signal }).catch(() => undefined))) ?? [];
  await thread?.terminate();
  return matches === true;
}
