import { expect, it } from 'vitest';
import { bare } from '../../../../../src/base/index.ts';
import type { DiskFault, LocalNode } from '../../../../../src/host/machine/facts/index.ts';
import { examine } from '../../../../../src/operations/doctor/engine.ts';
import { factsOf, now, up } from '../facts.ts';
import { dataOf, nodeOf, settingsOf } from '../node-facts.ts';
import { describeCause } from './describe-cause.ts';
import { emptyData, noPeerAnswers, servingNode, stoppedNode } from './scenes.ts';

const withFault = (changes: Partial<DiskFault>): Partial<LocalNode> => ({
  diskFault: async () => ({ path: '/var/lib/etcd', database: '/var/lib/etcd/member/snap/db', ...changes }),
});
const [hidden, unmounted] = [withFault({}), withFault({ mountPoint: '/var/lib' })];
const manual = withFault({ mountPoint: '/var/lib', isManual: true });

const alone =
  (node: Partial<LocalNode>, version = '3.3.15', revision = 5n) =>
  () =>
    factsOf([up(1, { version, header: { member_id: 1n, revision } })], { node: nodeOf({ data: dataOf(0n), ...node }) });
const fix = (pattern: RegExp) => ({ level: 'fail', fix: expect.stringMatching(pattern) });

describeCause('data-disk-missing', {
  reports: {
    'a stopped member without its disk': [
      stoppedNode({ ...unmounted, data: emptyData }),
      fix(/^unless.*`mount \/var\/lib`; then start$/),
    ],
    'a stopped member that has written to the bare mount point': [
      stoppedNode({ ...unmounted, data: dataOf(0n, { hasKeys: async () => true }) }),
      fix(/^save its keys with `cp \S+\/snap\/db .*`mount /),
    ],
    'a running member without its disk': [alone(unmounted), fix(/^while .* export.* stop; then mount .* start$/)],
    'a running member without writes': [alone(unmounted, '3.3.15', 1n), fix(/^unless.* stop; then mount/)],
    'a hidden database before 3.7': [alone(hidden, '3.6.5'), fix(/^while .* export.*Take no snapshot/)],
    'a hidden database on 3.7': [alone(hidden, '3.7.1'), fix(/^while .* snapshot save/)],
    'a member with peers': [servingNode(hidden), fix(/run doctor here again before the start$/)],
    'a disk with noauto, and no store': stoppedNode({ ...manual, data: emptyData }),
    'a disk with noauto, and a new store': alone({ ...manual, data: dataOf(0n, { createdAt: () => now }) }),
  },
  ignores: {
    'a disk that is in place': servingNode({ diskFault: async () => undefined }),
    'a disk with noauto that an old store does without': alone(manual),
    'the data of another cluster, which foreign-data names': alone({ ...hidden, data: dataOf(7n) }),
    'an empty directory, which data-lost names': alone({ ...hidden, data: emptyData, process: settingsOf() }),
    'data outside the volumes': alone({ ...hidden, unmountedData: { path: '/data', isInUse: true } }),
  },
});

it('a missing disk comes first, and the fixes that change an owner or start etcd wait for it', async () => {
  const writeProblem = () => ({
    path: '/var/lib/etcd',
    message: 'user etcd cannot write',
    command: bare('chown -R etcd /x'),
  });
  const node = { ...unmounted, ...noPeerAnswers, data: emptyData, writeProblem };
  const [first, ...others] = (await examine(stoppedNode(node)(), ['node'])).findings;
  expect(first?.code).toBe('data-disk-missing');
  expect(others).toMatchObject([
    { code: 'data-not-writable', causeIndex: 0, fix: expect.stringMatching(/^first put etcd's disk in place/) },
  ]);
});
