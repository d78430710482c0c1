/** Runs part of the matrix on the newest real etcd, both directly and behind real proxies. */
import { beforeEach, describe } from 'vitest';
import { grpcProxy, haproxy, missingHaproxy } from '../support/servers/balancers.ts';
import { describeNewestEtcd } from '../support/servers/describe-etcd.ts';
import { testCells } from './cell.ts';
import { onlyThrough, routes } from './routes.ts';
import { onlineRows } from './rows/index.ts';
import { processes } from './servers.ts';
import { share } from './share.ts';

const direct = share(
  ['member cut off', 'member diverged', 'no quorum', 'wiped', 'password, member down', 'non-root user'],
  {
    alarm: ['NOSPACE'],
    defrag: ['member cut off', 'twice at once'],
    import: ['low server limits'],
    rollback: ['killed midway, run again'],
  },
);
const balanced = share(['healthy', 'member cut off'], { rollback: ['healthy'] }, ['member diverged']);
const oneAddress = share(['healthy', 'member down'], {}, ['member diverged']);

describeNewestEtcd('the matrix on etcd', (release) => {
  const start = processes(release);
  describe.concurrent('directly', () => testCells(onlineRows, start, direct));
  describe.concurrent('behind HAProxy', () => {
    const reason = process.env.ETCD_REQUIRED === '1' ? undefined : missingHaproxy();
    beforeEach(({ skip }) => skip(reason !== undefined, reason));
    testCells(onlineRows, start, balanced, onlyThrough(haproxy));
  });
  describe.concurrent('behind etcd grpc-proxy', () =>
    testCells(onlineRows, start, balanced, onlyThrough(grpcProxy(release.etcd))));
  describe.concurrent.each(['loopback only', 'gRPC-only port'] as const)('%s', (route) =>
    testCells(onlineRows, start, oneAddress, routes[route]),
  );
});
