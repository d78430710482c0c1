import { Readable } from 'node:stream';
import { assess, type EtcdLog, type MemberLog, readLog } from '../../../../src/host/etcd-log/index.ts';

export const read = (input: string | Uint8Array): Promise<EtcdLog> => readLog(Readable.from([Buffer.from(input)]));

export async function onlyMember(input: string | Uint8Array): Promise<MemberLog> {
  const { members } = await read(input);
  if (members.length !== 1 || members[0] === undefined) throw new Error(`the log has ${members.length} members`);
  return members[0];
}

/** The rule that explains a failed run, followed by the rules of the lasting problems. */
export function rulesOf(member: MemberLog): string[] {
  const { failed, problems } = assess(member);
  const ending = failed === undefined ? [] : [('event' in failed.ending && failed.ending.event?.rule) || 'unexplained'];
  return [...ending, ...problems.map(({ rule }) => rule)];
}

export const eachLine = (log: string, change: (line: string) => string): string =>
  `${log.trimEnd().split('\n').map(change).join('\n')}\n`;

/** A line of etcd 3.5, written so many seconds after a fixed time. */
export const zap = (seconds: number, level: string, msg: string, fields: object = {}): string =>
  `${JSON.stringify({ level, ts: new Date(Date.UTC(2030, 0, 1) + seconds * 1000), caller: 'etcdserver/server.go:1', msg, ...fields })}\n`;

export const goodStart = (seconds: number = 0, name: string = 'm1'): string =>
  zap(seconds, 'info', 'starting an etcd server', { name }) + zap(seconds, 'info', 'ready to serve client requests');

/** A time as etcd 3.3 logs it: in the local zone, which it does not name. */
export const localLogTime = (timeMs: number): string =>
  new Date(timeMs - new Date(timeMs).getTimezoneOffset() * 60_000).toISOString().replace('T', ' ').replace('Z', '000');
