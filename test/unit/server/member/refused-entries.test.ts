/** An entry whose request gets an error is still in every member's log, and all members have to treat it alike. */
import { afterEach, expect, it } from 'vitest';
import { ANYONE, Lab, peerUrl } from './support.ts';

let lab: Lab;
afterEach(() => lab.stop());

it('a refused addition of a member does not change the quorum', async () => {
  lab = await Lab.start(3, { strictReconfigCheck: false });
  const { leader, followers } = lab;
  const added = leader.cluster.add({ peerURLs: [peerUrl(0)], isLearner: false }, ANYONE);
  await expect(lab.wait(added)).rejects.toThrow('Peer URLs already exists');
  lab.network.cut(followers[0]!.id);
  await lab.write(leader, 'a');
  expect(await lab.read(leader, 'a')).toBe('x');
});

it('a member that is over its quota applies the same writes as the others', async () => {
  // Databases differ in size between members. A smaller quota has the same effect as a larger database.
  lab = await Lab.start(3, (_, i) => (i === 0 ? { quotaBytes: 500_000 } : {}));
  await lab.write(lab.members[1]!, 'a', 'x'.repeat(600_000));
  for (const member of lab.members) expect((await lab.read(member, 'a'))?.length).toBe(600_000);
});

it('[inv 31] a change of members that raft drops does not restart the TTL of leases', async () => {
  lab = await Lab.start(1, { strictReconfigCheck: false });
  const { leader } = lab;
  await lab.wait(leader.lease.grant({ ID: 1n, TTL: 10n }, ANYONE));
  await lab.pass(2500, 500);
  const { appliedIndex } = leader;
  // Raft replaces the second change with an empty entry, because the first change is not applied yet.
  for (const ID of [7n, 8n]) leader.cluster.remove({ ID }, ANYONE).catch(() => undefined);
  await lab.until(() => leader.appliedIndex === appliedIndex + 2n);
  expect((await lab.wait(leader.lease.timeToLive({ ID: 1n, keys: false }, ANYONE))).TTL).toBe(7n);
});
