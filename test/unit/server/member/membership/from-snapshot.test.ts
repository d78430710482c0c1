import { expect, it, onTestFinished } from 'vitest';
import type { Member } from '../../../../../src/server/member/index.ts';
import { ANYONE, Lab, peerUrl } from '../support.ts';

it('a follower can follow a leader whose addition it has learned only from a snapshot', async () => {
  const lab = await Lab.start(3, { snapshotCount: 5, snapshotCatchUpEntries: 2 });
  onTestFinished(() => lab.stop());
  await lab.pass(6000);
  const [late] = lab.followers as [Member];
  lab.network.lets = ({ to }) => to !== late.id;
  const { members } = await lab.wait(lab.leader.cluster.add({ peerURLs: [peerUrl(3)], isLearner: false }, ANYONE));
  const initialCluster = new Map(members.map(({ name, peerURLs }) => [name || 'm3', peerURLs]));
  const added = await lab.add({ ...lab.options(3), initialCluster, initialClusterState: 'existing' });
  await lab.wait(added.whenReady);
  // The leader keeps its log for 30 seconds after it has sent a snapshot to the new member.
  await lab.pass(31_000, 100);
  for (let i = 0; i < 20; i++) await lab.write(lab.leader, `k${i}`);
  lab.network.lets = () => true;
  await lab.until(() => late.appliedIndex === lab.leader.appliedIndex);
  expect(lab.network.sent.some(({ type, to }) => type === 'MsgSnap' && to === late.id)).toBe(true);
  await lab.wait(lab.leader.maintenance.moveLeader({ targetID: added.id }, ANYONE));
  await lab.pass(500);
  expect(await lab.read(late, 'k0')).toBe('x');
});
