/** A member's database is ahead of its log. The advice of `inspect` is followed on the real etcd that wrote the files. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runOffline } from '../../../support/cli.ts';
import { findRelease, findReleases } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { base64 } from '../../../support/servers/gateway.ts';

const RELEASES = [findRelease('3.3') ?? [], findReleases(process.env, ['3.5', '3.7'])].flat();

interface Status {
  readonly header: { readonly member_id: string };
  readonly leader: string;
}

describeReleases(RELEASES, 'a database that is ahead of its log, on etcd', (release) => {
  /** Leaves the last member stopped, with a log that lacks the last puts of its database. */
  async function loseEntries(members: 1 | 3, puts = 5) {
    const cluster = await startCluster({ release, members });
    onTestFinished(() => cluster.stop());
    const member = cluster.members.at(-1)!;
    const gateway = cluster.gateways.at(-1)!;
    const [log, early] = [join(member.dataDirectory, 'member/wal'), join(cluster.directory, 'early')];
    await member.stop();
    cpSync(log, early, { recursive: true });
    member.start();
    await cluster.waitHealthy(members - 1);
    for (let done = 0; done < puts; done += 5)
      await Promise.all([0, 1, 2, 3, 4].map((at) => gateway.call('kv/put', { key: base64(`k${at}`) })));
    await member.stop();
    rmSync(log, { recursive: true });
    cpSync(early, log, { recursive: true });
    return { cluster, member, gateway, inspected: await runOffline('etcdutl', ['inspect', member.dataDirectory]) };
  }

  it('inspect lets a follower start, and that follower then has the same keys as the other members', async () => {
    const { cluster, member, gateway, inspected } = await loseEntries(3);
    expect(inspected).toMatchObject({ code: 0, out: expect.stringContaining('the missing entries from its leader') });
    expect(inspected.out).toContain(': etcd may start (');
    expect(inspected.out).not.toContain('member replace');

    // The follower had acknowledged these entries, so the advice for "tocommit is out of range" applies.
    const others = cluster.gateways.slice(0, 2);
    await expect.poll(() => others[0]!.call('kv/put', { key: base64('meanwhile') })).toHaveProperty('header');
    const states = await Promise.all(others.map((each) => each.call<Status>('maintenance/status')));
    const leader = states.findIndex((status) => status.leader === status.header.member_id);
    await others[leader]!.call('maintenance/transfer-leadership', { targetID: states[1 - leader]!.header.member_id });
    member.start();
    await cluster.waitHealthy(2);
    await gateway.call('kv/put', { key: base64('later') });

    const all = { key: base64('\0'), range_end: base64('\0') };
    const answers = await Promise.all(cluster.gateways.map((each) => each.call<{ kvs: [] }>('kv/range', all)));
    expect(answers[2]!.kvs).toHaveLength(7);
    expect(answers[2]!.kvs).toEqual(answers[0]!.kvs);
  });

  it.each([
    ['a single member, which has no leader to send the entries', 1, 5],
    ['a follower whose database is further ahead than after a crash', 3, 1100],
  ] as const)('inspect still fails for %s', async (_, members, puts) => {
    const { inspected } = await loseEntries(members, puts);
    expect(inspected).toMatchObject({ code: 1, out: expect.stringContaining('etcd would skip new writes') });
  });
});
