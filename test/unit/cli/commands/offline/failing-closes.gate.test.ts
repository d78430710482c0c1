/** On NFS, a failed read or write is often followed by a failed close. The user needs to see the first error. */
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { runOffline } from '../../../../support/cli.ts';
import { callsOf, type FileFault, withFailingCall } from '../../../../support/fakes/failing-calls.ts';
import { databaseOf, dataDirectory, someHistory, useScratch, withDigest } from '../../../../support/offline/scratch.ts';

const scratch = useScratch();

const snapshot = async (): Promise<string> => scratch.put('backup.db', withDigest(databaseOf(someHistory())));
const packed = async (): Promise<string> =>
  scratch.put('backup.db.gz', gzipSync(withDigest(databaseOf(someHistory()))));
const member = (): Promise<string> => dataDirectory(scratch, 'member', databaseOf(someHistory()));

const COMMANDS: [title: string, prepare: () => Promise<string>, words: (path: string) => string[]][] = [
  ['snapshot status', snapshot, (path) => ['snapshot', 'status', path]],
  ['snapshot verify', snapshot, (path) => ['snapshot', 'verify', path]],
  ['snapshot verify of a folder', packed, () => ['snapshot', 'verify', scratch.directory]],
  ['snapshot ls of a gzip file', packed, (path) => ['snapshot', 'ls', path]],
  ['snapshot restore', snapshot, (path) => ['snapshot', 'restore', path, `--data-dir=${path}.restored`]],
  ['hashkv', snapshot, (path) => ['hashkv', path]],
  ['defrag', member, (path) => ['defrag', `--data-dir=${path}`]],
  ['salvage', snapshot, (path) => ['salvage', path, `--output=${path}.salvaged`]],
];

/** Leaves out the log lines, which have times, and the random parts of file names. */
const messagesOf = (text: string): string[] =>
  text
    .split('\n')
    .filter((line) => line.includes('input/output error') && !/^\d{4}-|^\{/.test(line))
    .map((line) => line.replaceAll(/[.-][\da-f-]{8,}/g, ''));

it.each(COMMANDS)('if a call on a file and then its close fail, %s reports the call', async (_, prepare, words) => {
  const run = async (at: number, fault: FileFault) => {
    for (const name of scratch.names()) scratch.remove(name);
    const path = await prepare();
    const { result, calls } = await withFailingCall({ at, fault }, () => runOffline('etcdutl', words(path)));
    const [operation] = calls[at]?.split(' ') ?? [];
    return { operation, code: result.code, messages: messagesOf(result.out + result.err).slice(0, 1) };
  };
  for (const name of scratch.names()) scratch.remove(name);
  const path = await prepare();
  const calls = await callsOf(() => runOffline('etcdutl', words(path)));
  let failures = 0;
  for (const [at, call] of calls.entries()) {
    const alone = await run(at, 'once');
    if (alone.code === 0 || alone.messages.length === 0) continue;
    const both = await run(at, 'with close');
    // A slow run reports its progress, which takes further calls.
    if (both.operation !== alone.operation) continue;
    failures++;
    expect.soft(both, `${at} ${call}`).toEqual(alone);
  }
  expect(failures).toBeGreaterThan(2);
});
