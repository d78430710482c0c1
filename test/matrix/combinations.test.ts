/** Every row that writes meets the situations in which real etcd 3.3 and its proxy differ most from a plain cluster. */
import { describe } from 'vitest';
import { grpcProxy } from '../support/servers/balancers.ts';
import { findReleases } from '../support/servers/binaries.ts';
import { skipped } from '../support/skipped.ts';
import { testCells } from './cell.ts';
import { namespaceProxy, onlyThrough } from './routes.ts';
import type { Row } from './row.ts';
import { onlineRows } from './rows/index.ts';
import { processes } from './servers.ts';
import type { StateName } from './states.ts';

const writingIn =
  (...names: StateName[]) =>
  ({ changes }: Row, state: StateName): boolean =>
    (changes === 'keys' || changes === 'state') && names.includes(state);

const releases = findReleases(process.env, ['3.3']);
if (releases.length === 0) skipped('the commands that write, on etcd 3.3', 'needs real etcd 3.3');

// The groups run in turn, because so many real members at once would starve each other.
describe.each(releases)('etcd $version', (release) => {
  const start = processes(release);
  describe('directly', () => {
    testCells(onlineRows, start, writingIn('first endpoint down', 'user with two prefixes', 'past the quota'));
    testCells(onlineRows, start, ({ changes }, state) => changes === undefined && state === 'past the quota');
  });
  describe('behind grpc-proxy', () =>
    testCells(onlineRows, start, writingIn('healthy'), onlyThrough(grpcProxy(release.etcd))));
  describe('behind grpc-proxy --namespace', () =>
    testCells(onlineRows, start, writingIn('healthy'), namespaceProxy(release.etcd)));
});
