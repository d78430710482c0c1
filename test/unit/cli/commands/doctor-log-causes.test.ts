/** Causes that only a sequence of lines shows, and the symptoms that these causes explain. */
import { describe, expect, it } from 'vitest';
import { examine } from '../../../../src/operations/doctor/engine.ts';
import { factsOf } from '../../operations/doctor/facts.ts';
import { goodStart, read, zap } from '../../host/etcd-log/read.ts';

async function findingsOf(...parts: string[]) {
  const known = { name: undefined, isGiven: true, isRunning: undefined, logCommand: undefined, supervisor: undefined };
  const records = async () => [{ ...known, log: await read(parts.join('')), sources: ['etcd.log'], unread: [] }];
  return (await examine(factsOf([], { records }), ['log'])).findings;
}

const codesOf = async (...parts: string[]): Promise<string[]> => (await findingsOf(...parts)).map(({ code }) => code);

const PEER = '7344d0a7a0bced4b';
const repeated = (from: number, line: (seconds: number) => string): string =>
  [0, 5, 10, 15, 20].map((offset) => line(from + offset)).join('');
const elections = (from: number): string =>
  repeated(from, (at) => zap(at, 'info', '8e9e05c52164694d is starting a new election at term 2'));
const refusals = (from: number): string =>
  repeated(from, (at) =>
    zap(at, 'warn', 'prober detected unhealthy status', {
      'remote-peer-id': PEER,
      error: 'dial tcp 127.0.0.1:12380: connect: connection refused',
    }),
  );

describe('a member that was added', () => {
  const added = (at: number, isLearner = false): string =>
    zap(at, 'info', 'added member', { 'added-peer-id': PEER, 'added-peer-is-learner': isLearner });
  const starting = (at: number): string => zap(at, 'info', 'starting an etcd server', { name: 'm1' });

  it('is named as the cause of a lost quorum if it has never connected, and its log is not asked for', async () => {
    const findings = await findingsOf(goodStart(), added(10), elections(12), refusals(32));
    expect(findings).toMatchObject([
      { code: 'member-not-started', level: 'fail', values: { id: PEER } },
      { code: 'no-leader', causeIndex: 0 },
    ]);
  });

  it('is still named after a restart of the remaining member', async () => {
    expect(await codesOf(goodStart(), added(10), starting(20), elections(22), refusals(42))).toContain(
      'member-not-started',
    );
  });

  it('is named in a log of etcd 3.3', async () => {
    const line = (second: number, text: string): string => `2030-01-01 00:00:${second}.000000 I | ${text}\n`;
    const log = [
      line(10, 'embed: ready to serve client requests'),
      line(11, `etcdserver/membership: added member ${PEER} [http://127.0.0.1:12380] to cluster cdf818194e3a8c32`),
      ...[13, 15, 17, 19].map((second) => line(second, 'raft: 8e9e05c52164694d is starting a new election at term 2')),
    ];
    expect(await codesOf(...log)).toEqual(['member-not-started', 'no-leader']);
  });

  it.each([
    ['has connected once', goodStart() + added(10) + zap(11, 'info', 'peer became active', { 'peer-id': PEER })],
    ['is listed at the beginning of an excerpt, as during a start', added(0)],
    ['is a learner', goodStart() + added(10, true)],
    ['is only listed during a start', starting(0) + added(0) + zap(1, 'info', 'ready to serve client requests')],
  ])('is not named if it %s', async (_, before) => {
    expect(await codesOf(before, elections(12), refusals(32))).toEqual(['member-down', 'no-leader']);
  });
});

describe('requests that have timed out', () => {
  const timeouts = (from: number): string =>
    repeated(from, (at) =>
      zap(at, 'warn', 'apply request took too long', { took: '5s', error: 'context deadline exceeded' }),
    );
  const elected = zap(62, 'info', 'raft.node: 8e9e05c52164694d elected leader 8e9e05c52164694d at term 3');

  it('get no advice after the quorum has come back', async () => {
    expect(await codesOf(goodStart(), elections(20), timeouts(40), elections(40), elected)).toEqual([]);
  });

  it('are reported if they go on under the new leader', async () => {
    expect(await codesOf(goodStart(), elections(40), elected, timeouts(100))).toEqual(['slow-requests']);
  });
});

describe('a leader that fails to revoke leases', () => {
  const failures = (count: number, error: string): string =>
    Array.from({ length: count }, (_, at) => zap(10 + at, 'warn', 'failed to revoke lease', { error })).join('');

  it('fails the check if the line repeats', async () => {
    expect(await findingsOf(goodStart(), failures(10, 'auth: invalid auth token'))).toMatchObject([
      { code: 'leases-not-expiring', level: 'fail' },
    ]);
  });

  it.each([
    [3, 'auth: invalid auth token'],
    [30, 'lease not found'],
  ])('passes with %s lines that say "%s"', async (count, error) => {
    expect(await codesOf(goodStart(), failures(count, error))).toEqual([]);
  });
});
