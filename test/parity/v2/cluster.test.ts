import { it } from 'vitest';
import { findReleases } from '../../support/servers/binaries.ts';
import { describeReleases } from '../../support/servers/describe-etcd.ts';
import { eventually } from '../../support/until.ts';
import { AUTH, MEMBER_DOWN, MEMBERS, NEW_MEMBER, NO_QUORUM } from './lines.ts';
import { expectSame, Pair } from './pair.ts';

const MEMBER_EFFECT = '$GO --no-sync --endpoints $FIRST member list | cut -d" " -f2-4 | sort';

describeReleases(findReleases(process.env, ['3.3']), 'the v2 members and users, compared with etcdctl', (release) => {
  it("users, roles and passwords equal Go's", async () => {
    const pair = await Pair.start({ release });
    // etcd checks the password of each request, which can exceed Go's timeout of one second on a busy machine.
    const patience = '--timeout=30s --total-timeout=60s';
    const go = `$GO ${patience} -u root:secret`;
    pair.effect = `for c in "ls -r" "user list" "user get ann" "role get app"; do ${go} $c; done 2>&1`;
    await expectSame(
      pair,
      AUTH.map((line) => line.replaceAll('etcdctl ', `etcdctl ${patience} `)),
    );
  });

  it("a member is listed, added, changed and removed as by Go's etcdctl", async () => {
    const pair = await Pair.start({ release, members: 3 });
    pair.effect = MEMBER_EFFECT;
    await expectSame(pair, MEMBERS);
    // The ID of a new member depends on the time.
    pair.mask = (text) => text.replaceAll(/\b[\da-f]{12,16}\b/g, 'ID');
    await expectSame(
      pair,
      NEW_MEMBER.map((line) => line.replace('etcdctl', 'etcdctl --no-sync --endpoints $FIRST')),
    );
  });

  it("a member that is down, and a lost quorum, give Go's results", async () => {
    const pair = await Pair.start({ release, members: 3 });
    pair.effect = 'echo value; $GO --no-sync --endpoints $FIRST get /a';
    for (const { members } of pair.clusters) await members[2]!.kill();
    await expectSame(pair, MEMBER_DOWN);
    for (const { members } of pair.clusters) await members[1]!.kill();
    for (const cluster of pair.clusters)
      await eventually(async () => (await pair.shell(cluster, '$GO member list')).exitCode !== 0);
    await expectSame(pair, NO_QUORUM);
  });
});
