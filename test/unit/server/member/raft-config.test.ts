// @also mutation
import { expect, it } from 'vitest';
import type { LogEvent } from '../../../../src/base/index.ts';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { limitsOf } from '../../../../src/server/member/limits.ts';
import { raftConfig } from '../../../../src/server/member/consensus/raft-config.ts';
import { MemoryStorage } from '../../../../src/server/raft/index.ts';

it('raft logs repeated acknowledgements of entries at debug level, and elections at info level', () => {
  const events: LogEvent[] = [];
  const log = (event: LogEvent): void => void events.push(event);
  const limits = limitsOf({
    name: 'm0',
    peerUrls: [],
    clientUrls: [],
    initialCluster: new Map(),
    storage: { dataDir: '/data' },
    clock: new VirtualClock(),
    network: { join: () => expect.unreachable(), clusterAt: () => expect.unreachable() },
    randomInt: () => 0,
  });
  const { logger } = raftConfig(1n, new MemoryStorage(), 0n, limits, { randomInt: () => 0, log, preVote: true });
  logger?.info('entry at index 8 missing from unstable log; ignoring');
  logger?.info('1 became leader at term 2');
  expect(events.map(({ level, message }) => [level, message])).toEqual([
    ['debug', 'entry at index 8 missing from unstable log; ignoring'],
    ['info', '1 became leader at term 2'],
  ]);
});
