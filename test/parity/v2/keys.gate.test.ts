import { it } from 'vitest';
import { findReleases } from '../../support/servers/binaries.ts';
import { describeReleases } from '../../support/servers/describe-etcd.ts';
import { KEYS, MUTUAL_TLS, ODD_INPUT } from './lines.ts';
import { expectSame, Pair } from './pair.ts';

describeReleases(findReleases(process.env, ['3.3']), 'the v2 keys, compared with etcdctl', (release) => {
  it("the commands for keys and directories equal Go's", async () => {
    await expectSame(await Pair.start({ release }), KEYS);
  });

  it("odd characters, wrong arguments and each source of endpoints give Go's results", async () => {
    await expectSame(await Pair.start({ release }), ODD_INPUT);
  });

  it("mutual TLS works and fails as with Go's etcdctl", async () => {
    const pair = await Pair.start({ release, transport: 'mtls' });
    pair.effect = '$GO $TLS -o json ls /';
    await expectSame(pair, MUTUAL_TLS);
  });

  it("commands that run until a signal print Go's lines, and end with Go's exit codes", async () => {
    const pair = await Pair.start({ release });
    const changes = (key: string) => [
      { shell: `$GO mkdir ${key}/d; $GO set ${key}/a 'v 1'` },
      { waitFor: 'v 1' },
      { shell: `$GO rm ${key}/a; $GO mkdir ${key}/e` },
      { waitFor: /delete[^]*(v 1|;)\n/ },
    ];
    const echo = `sh -c 'echo "$ETCD_WATCH_ACTION $ETCD_WATCH_KEY $ETCD_WATCH_MODIFIED_INDEX $ETCD_WATCH_VALUE;"'`;
    await expectSame(pair, ['exec etcdctl watch -f -r --after-index 1 /w'], [...changes('/w'), { signal: 'SIGINT' }]);
    await expectSame(
      pair,
      [`exec etcdctl exec-watch -r --after-index 1 /x -- ${echo}`],
      [...changes('/x'), { signal: 'SIGTERM' }],
    );
    await expectSame(
      pair,
      [`exec etcdctl exec-watch -r --after-index 1 -- ${echo} /y`],
      [...changes('/y'), { signal: 'SIGINT' }],
    );
    await expectSame(pair, ['exec etcdctl cluster-health -f'], [{ waitFor: 'second...\n\n' }, { signal: 'SIGINT' }]);
  });
});
