/** The HTTP exchanges of etcdctl 3.3.15 with etcd, for the tests that have neither program. */
import { readFileSync, writeFileSync } from 'node:fs';
import type { Reply, Seen } from '../../support/servers/http-server.ts';

export interface Recorded {
  readonly words: readonly string[];
  readonly exchanges: readonly { readonly request: Seen; readonly reply: Reply }[];
  readonly stdout: string;
  /** The first line of stderr. */
  readonly error: string | undefined;
  readonly exitCode: number;
}

const PATH = new URL('exchanges.jsonl', import.meta.url);

export const readRecording = (): Recorded[] =>
  readFileSync(PATH, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Recorded);

export const writeRecording = (all: readonly Recorded[]): void =>
  writeFileSync(PATH, all.map((each) => `${JSON.stringify(each)}\n`).join(''));
