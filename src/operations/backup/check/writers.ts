/** Distinguishes a file that is still being written from a damaged file. */
import { constants, lstatSync, readdirSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { basename } from 'node:path';

import { attempt, type Clock, sleep, systemPath } from '../../../base/index.ts';
import type { ExaminedFile } from './results.ts';

export interface WriterOptions {
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly signal?: AbortSignal | undefined;
  /** Tests use this to replace the wait for a file that may still be growing. */
  readonly wait?: (ms: number) => Promise<void>;
}

interface OpenFile {
  /** The link in /proc. */
  readonly link: string;
  readonly name: string;
}

/** How long a writing process that we cannot see, for example on another host, may pause between two writes. */
const MAX_PAUSE_MS = 15_000;
const POLL_MS = 250;

/**
 * Returns the reason why a file cannot be judged yet, or undefined if the file is complete. If a damaged file was
 * modified a moment ago, waits to see whether it changes again. @throws the signal's reason
 */
export async function whyIncomplete(
  file: ExaminedFile,
  writing: readonly OpenFile[],
  options: WriterOptions,
): Promise<string | undefined> {
  const { path, size, modifiedMs, state } = file;
  const { clock, signal, wait = (ms) => sleep(ms, signal) } = options;
  if (modifiedMs === undefined) return undefined;
  if (state !== 'unreadable' && isAmong(path, writing)) return 'being written';
  const quietMs = clock.wallMs() - modifiedMs;
  const mayResume = state === 'damaged' && Math.abs(quietMs) < MAX_PAUSE_MS;
  for (let leftMs = mayResume ? MAX_PAUSE_MS - Math.max(0, quietMs) : 0; ; leftMs -= POLL_MS) {
    const info = statSync(systemPath(path), { throwIfNoEntry: false });
    if (info === undefined) return 'removed meanwhile';
    if (info.size !== size || info.mtimeMs !== modifiedMs) return 'being written';
    if (leftMs <= 0) return undefined;
    await wait(POLL_MS);
    signal?.throwIfAborted();
  }
}

/** Errors are ignored, because a process can exit or close a file at any time while /proc is being read. */
const numberedEntries = (directory: string): string[] =>
  (attempt(() => readdirSync(directory)) ?? [])
    .filter((name) => /^\d+$/.test(name))
    .map((name) => `${directory}/${name}`);

const ifWritten = (link: string): OpenFile[] =>
  lstatSync(link).mode & constants.S_IWUSR ? [{ link, name: basename(readlinkSync(link)) }] : [];

/** Only Linux shows open files, and only for the processes that this user may inspect. */
export function filesOpenForWriting(): OpenFile[] {
  return numberedEntries('/proc')
    .flatMap((processDirectory) => numberedEntries(`${processDirectory}/fd`))
    .flatMap((link) => attempt(() => ifWritten(link)) ?? []);
}

/** The names are compared first, because calling stat on every open file could hang on an unreachable network mount. */
function isAmong(path: string, openFiles: readonly OpenFile[]): boolean {
  const name = attempt(() => basename(realpathSync(path)));
  const isSame = (link: string): boolean => {
    const [one, other] = [statSync(link), statSync(path)];
    return one.dev === other.dev && one.ino === other.ino;
  };
  return openFiles.some((file) => file.name === name && attempt(() => isSame(file.link)));
}
