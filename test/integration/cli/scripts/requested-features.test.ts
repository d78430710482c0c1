/**
 * The features that etcdctl users request most often, each tested once with real command lines. They are numbered by
 * how often they are requested.
 */
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { findReleases } from '../../../support/servers/binaries.ts';
import type { Step } from '../../../support/processes/steps.ts';
import type { CommonCluster } from '../../scenarios/harness/cluster.ts';
import { embeddedBackend } from '../../scenarios/harness/embedded.ts';
import { realBackend } from '../../scenarios/harness/real.ts';
import { Place, type Said } from './place.ts';
import { startSecure } from './secure.ts';
import { asTyped, shellQuote } from '../../../support/processes/run.ts';

const real = findReleases().find(({ series }) => series === '3.5');
const servers = [
  { backend: embeddedBackend, release: undefined },
  ...(real === undefined ? [] : [{ backend: realBackend(real), release: real }]),
].map((server) => ({ ...server, name: server.backend.name }));

/** The bytes that Kubernetes stores for an empty Secret named `db`. */
const SECRET = String.raw`printf 'k8s\000\n\014\n\002v1\022\006Secret\022\006\n\004\n\002db'`;

describe.each(servers)('users of etcdctl, on $name', ({ backend, release }) => {
  const place = new Place();
  let cluster: CommonCluster;

  beforeAll(async () => {
    cluster = await backend.start({ members: 3 });
    const [EP = '', EP2 = '', EP3 = ''] = cluster.endpoints;
    place.env = { EP, EP2, EP3, ETCDCTL_ENDPOINTS: EP };
  });
  afterAll(async () => {
    await cluster?.stop();
    place.remove();
  });

  /** Runs a line that must succeed with an empty stderr, and returns its stdout. */
  const ok = async (line: string): Promise<string> => {
    const { code, out, err } = await place.sh(line);
    expect({ line, code, err }).toEqual({ line, code: 0, err: '' });
    return out;
  };
  const fails = async (line: string, code = 1): Promise<Said> => {
    const said = await place.sh(line);
    expect({ line, ...said }).toMatchObject({ line, code });
    return said;
  };
  const typed = (line: string, ...steps: Step[]): Promise<Said> =>
    place.sh(line, { terminal: true, steps, env: { TERM: 'xterm' } });

  // The tests share the cluster, so each test leaves it without keys and with all members in service.
  afterEach(async () => {
    await ok("etcdctl endpoint health --cluster --wait=60s 2>/dev/null && etcdctl del '' --prefix");
  });

  it('1. an error names the cause of a failure, and the flag that corrects it', async () => {
    expect((await fails('etcdctl get k --endpoints=https://$EP')).err).toMatch(/plaintext\n  hint: use http:\/\//);
    const secure = await startSecure(release, `${place.path}/secure`);
    const get = `cd ${shellQuote(secure.folder)}; etcdctl get k --endpoints=${secure.endpoint}`;
    try {
      // A certificate error ends the command early. The long timeout only gives a busy machine time to get that far.
      expect((await fails(`${get} --command-timeout=30s`)).err).toMatch(/unknown authority[^]*hint:.*--cacert/);
      // Our server hangs up without a TLS alert, so this command lasts for its whole timeout.
      expect((await fails(`${get} --command-timeout=10s --cacert=ca.crt`)).err).toMatch(/certificate[^]*hint:.*--cert/);
      await ok(`${get} --cacert=ca.crt --cert=client.crt --key=client.key`);
    } finally {
      await secure.stop();
    }
    expect((await fails(get)).err).toMatch(/connection refused\n  hint: is etcd running there\? check --endpoints/);
  });

  it('2. a flag overrides its environment variable', async () => {
    expect(
      await ok('ETCDCTL_ENDPOINTS=$EP2,$EP3 ETCDCTL_WRITE_OUT=json etcdctl put both 1 --endpoints=$EP -w simple'),
    ).toBe('OK\n');
  });

  it('3. get --decode reads the objects that Kubernetes has stored', async () => {
    await ok(`${SECRET} | etcdctl put /registry/secrets/default/db`);
    expect(await ok('etcdctl get /registry/secrets/default/db --decode')).toBe(
      '/registry/secrets/default/db\napiVersion: v1\nkind: Secret\nmetadata:\n  name: db\n',
    );
  });

  it('4. JSON output is usable by programs, and its IDs are not rounded', async () => {
    await ok('etcdctl put json \'{"a":[1]}\'');
    // The gateway gives IDs as decimal strings, and its answer passes through none of our client's code.
    const answer = await fetch(`http://${cluster.endpoints[0]}/v3/maintenance/status`, { method: 'POST', body: '{}' });
    const id = BigInt(JSON.parse(await answer.text()).header.cluster_id);
    expect(JSON.parse(await ok('etcdctl get json --decode -w json'))).toMatchObject({
      header: { cluster_id: id.toString(16) },
      kvs: [{ key: 'json', value_type: 'json', value: { a: [1] } }],
    });
    expect(await ok('etcdctl get json -w json')).toMatch(new RegExp(`"cluster_id":${id},.*"key":"anNvbg==",`));
    expect(await ok('etcdctl get json -w yaml')).toContain('key: json\n');
  });

  it('5. a context replaces the endpoint and certificate flags', async () => {
    await ok('etcdctl put who "of the context"');
    await ok('etcdctl context add prod && unset ETCDCTL_ENDPOINTS && etcdctl context use prod');
    expect(await ok('unset ETCDCTL_ENDPOINTS; etcdctl get who --print-value-only')).toBe('of the context\n');
    await ok('etcdctl context rm prod');
  });

  it('6. defrag --cluster defragments one member at a time, the leader last', async () => {
    const plan = (await ok('etcdctl defrag --cluster --dry-run')).split('\n');
    const leader = (await ok('etcdctl endpoint status --cluster --columns name,leader')).match(/\S+(?=, true)/)?.[0];
    expect(plan.map((line) => line.split(' ')[0]).indexOf(leader)).toBe(2);
    expect(await ok('etcdctl defrag --cluster')).toMatch(/^(Finished defragmenting etcd member\[.*\n){3}$/);
  });

  it('7. one command recovers from a full database', async () => {
    const full = await backend.start({ quotaBytes: 2_000_000 });
    const env = `export ETCDCTL_ENDPOINTS=${full.endpoints[0]}`;
    try {
      const fill = 'while head -c 300000 /dev/zero | etcdctl put k >ok 2>full; do :; done; cat full';
      expect(await ok(`${env}; ${fill}`)).toMatch(/database space exceeded\n[^]*hint: etcdctl alarm resolve/);
      expect(await place.sh(`${env}; etcdctl alarm resolve`)).toMatchObject({
        code: 0,
        out: expect.stringContaining('writes work again'),
        err: expect.stringMatching(/^Warning: the database will fill again/),
      });
      await ok(`${env}; etcdctl put k v`);
    } finally {
      await full.stop();
    }
  });

  it('8. endpoint health shows the cause of a failure in its exit code', async () => {
    await ok('etcdctl endpoint health --cluster --wait=30s');
    await cluster.kill(2);
    try {
      await fails('etcdctl endpoint health --exit-codes --command-timeout=1s --endpoints=$EP3', 10);
      // The killed member may have been the leader, because defrag has moved the leadership.
      expect(await place.sh('etcdctl endpoint health --quorum --command-timeout=2s --wait=30s')).toMatchObject({
        code: 0,
      });
    } finally {
      await cluster.restart(2);
    }
  });

  it('9. endpoint status lists members that are down', async () => {
    await cluster.kill(2);
    try {
      // The member list must arrive within the same timeout.
      const { out } = await fails('etcdctl endpoint status --cluster --command-timeout=4s -w table');
      expect(out.split('\n').find((line) => line.includes(cluster.endpoints[2]!))).toContain('connection refused');
    } finally {
      await cluster.restart(2);
    }
  });

  it('10. both etcdctl and etcdutl can restore a snapshot', async () => {
    await ok('etcdctl snapshot save ten.db');
    for (const tool of ['etcdctl', 'etcdutl']) {
      expect(await ok(`${tool} snapshot status ten.db`)).toMatch(/^[0-9a-f]+, \d+, \d+, /);
      expect(
        (await place.sh(`${tool} snapshot restore ten.db --data-dir ${tool}.etcd && ls ${tool}.etcd/member`)).out,
      ).toBe('snap\nwal\n');
    }
  });

  it('11. del --dry-run counts the keys that would be deleted, and del does not ask for confirmation, even on a terminal', async () => {
    await ok('for n in 1 2 3; do etcdctl put many/$n v; done');
    expect(await ok('etcdctl del many/ --prefix --dry-run')).toBe('3\n');
    expect(await typed('etcdctl del many/ --prefix')).toMatchObject({ code: 0, out: expect.stringMatching(/^3\s+$/) });
    expect(await ok('etcdctl get many/ --prefix')).toBe('');
  });

  it('12. ETCDCTL_API=3 gives no warning, and ETCDCTL_API=2 gives a clear error', async () => {
    expect(await ok('ETCDCTL_API=3 etcdctl put api 3')).toBe('OK\n');
    expect((await fails('ETCDCTL_API=2 etcdctl ls', 4)).err).toContain('the server has no v2 API');
  });

  it('13. snapshot save writes to a pipe, and shows its progress on a terminal', async () => {
    await ok('etcdctl put saved 1');
    expect(await ok('etcdctl snapshot save - | gzip | gunzip | etcdutl snapshot verify -')).toMatch(
      /^sound: digest matches/,
    );
    expect((await typed(asTyped('etcdctl snapshot save thirteen.db'))).out).toMatch(/100% of \d+ kB/);
  });

  it('14. du shows which keys fill the database', async () => {
    await ok('etcdctl put big/one $(printf %02000d 0); etcdctl put small/one 1');
    expect(await ok('etcdctl du')).toMatch(/^2\.0 kB, 1, big\/\n[^]*total\n$/);
    expect(await ok('etcdctl top --limit=1')).toBe('2.0 kB, big/one\n');
  });

  it('15. lock runs a command in a container that has no shell', async () => {
    const words = ['lock', 'fifteen', '--', 'etcdctl', 'put', 'without', 'sh'];
    expect(await place.bare(...words)).toEqual({ code: 0, out: 'OK\n', err: '' });
  });

  it('16. make-mirror continues from where it was interrupted', async () => {
    await ok('etcdctl put mirror/a 1; etcdctl put mirror/b 1');
    const mirror = 'etcdctl make-mirror --once --checkpoint=done --prefix=mirror/ --dest-prefix=copy/ $EP2';
    expect(await ok(mirror)).toBe('2\n');
    await ok('etcdctl put mirror/c 1; etcdctl del mirror/a');
    expect(await ok(mirror)).toBe('2\n');
    expect(await ok('etcdctl get copy/ --prefix --keys-only')).toBe('copy/b\n\ncopy/c\n\n');
  });

  it('17. keys can be exported, and imported under another prefix', async () => {
    await ok('etcdctl put export/a "two\nlines"');
    expect(await ok('etcdctl export export/ | etcdctl import --from-prefix=export/ --to-prefix=import/')).toBe(
      '+ 1 ~ 0 = 0\n',
    );
    expect(await ok('etcdctl get import/a')).toBe('import/a\ntwo\nlines\n');
  });

  it('18. tables fit the width of the terminal', async () => {
    const { out } = await typed(asTyped('etcdctl endpoint status --cluster -w table'));
    const lines = out.split('\r\n');
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
    expect(out).toContain('ROLE');
    expect(await ok('etcdctl endpoint status --columns name,leader -w table')).toMatch(/│ NAME │ IS LEADER │/);
  });

  it('19. get --must-exist distinguishes a missing key from an empty value', async () => {
    await ok('etcdctl put empty ""; etcdctl get empty --must-exist');
    expect((await fails('etcdctl get missing --must-exist', 8)).err).toBe('Error: no such key\n');
    expect(await ok('etcdctl get missing')).toBe('');
  });

  it('20. every command can print a table', async () => {
    await ok('etcdctl put table 1');
    const heads = {
      'put table 1': 'REVISION',
      'get table': 'VALUE',
      'lease list': 'LEASE',
      'alarm list': 'ALARM',
      'member list': 'NAME',
      'endpoint status': 'RAFT TERM',
      'endpoint health': 'HEALTH',
      'endpoint hashkv': 'HASH',
      du: 'PREFIX',
      top: 'KEY',
      'context ls': 'NAME',
      'doctor --only=leader': 'CHECK',
    };
    for (const [command, head] of Object.entries(heads)) {
      expect(await ok(`etcdctl ${command} -w table`)).toMatch(new RegExp(`^┌.*\\n│.* ${head} .*\\n`));
    }
  });

  it('21. get reads a range that is larger than the maximum response size', async () => {
    await ok(`awk 'BEGIN { for (n = 0; n < 1500; n++) printf "{\\"key\\":\\"huge/%d\\",\\"value\\":\\"%02000d\\"}\\n", n, n }' >lines
      (echo '{"etcdctl":1,"cluster_id":"1","revision":1,"keys":1500}'; cat lines; echo '{"end":1500}') | etcdctl import 2>&1`);
    const limited = 'etcdctl get huge/ --prefix --max-recv-bytes=2500000';
    expect(await ok(`${limited} --print-value-only | wc -l`)).toMatch(/^ *1500\n$/);
  });

  it('22. commands accept member names in place of IDs', async () => {
    await ok('etcdctl move-leader m1');
    expect(await ok('etcdctl move-leader m2 && etcdctl move-leader m1')).toMatch(
      /^Leadership transferred.*\nLeadership transferred.*\n$/,
    );
    // Members refuse membership changes during their first five seconds.
    const add = 'etcdctl member add m4 --learner --peer-urls=http://127.0.0.1:9';
    const added = await vi.waitFor(() => ok(add), { timeout: 40_000, interval: 500 });
    expect(added).toContain('ETCD_NAME="m4"');
    expect((await fails('etcdctl member promote http://127.0.0.1:9 --wait=1s')).err).toContain('was never started');
    await ok('etcdctl member remove http://127.0.0.1:9');
  });

  describe('23. smaller usability fixes', () => {
    it('put without a value says on a terminal that it is reading the value', async () => {
      const said = await typed(asTyped('etcdctl put read'), { waitFor: 'Ctrl-D' }, { send: 'typed\n\x04' });
      expect(said).toMatchObject({ code: 0, out: expect.stringContaining('reading the value from the terminal') });
      expect(await ok('etcdctl get read --print-value-only')).toBe('typed\n\n');
    });

    it('watch reports that its server is gone, and continues when the server is back', async () => {
      await cluster.kill(2);
      await ok('etcdctl put gone "but not lost"');
      const { err } = await place.sh('exec etcdctl watch gone --rev=1 --endpoints=$EP3', {
        steps: [
          { waitFor: 'still trying', in: 'stderr' },
          { shell: 'start the member again' },
          { waitFor: 'but not lost' },
          { signal: 'SIGINT' },
        ],
        shell: () => cluster.restart(2),
      });
      expect(err).toContain('connection refused');
    });

    it('watch --from-key watches all keys from the given key on', async () => {
      await ok('etcdctl put trap/a 1; etcdctl put trap/b 2; etcdctl put trap/c 3');
      const steps: Step[] = [{ waitFor: 'trap/c' }, { signal: 'SIGINT' }];
      const { out } = await place.sh('exec etcdctl watch --from-key trap/b --rev=1', { steps });
      expect(out).toContain('PUT\ntrap/b\n2\nPUT\ntrap/c\n3\n');
    });

    it('txn accepts multi-line values', async () => {
      const txn = String.raw`printf '\nput lines "a\nb"\n\n\n' | etcdctl txn`;
      expect(await ok(`${txn}; etcdctl get lines`)).toBe('SUCCESS\n\nOK\nlines\na\nb\n');
    });

    it('completion offers commands and their flags', async () => {
      const complete = (...words: string[]): Promise<string> =>
        ok(`bash -c '. <(etcdctl completion bash); COMP_WORDS=(etcdctl ${words.join(' ')}) COMP_CWORD=${words.length}
          __etcdctl_complete; echo "\${COMPREPLY[@]}"'`);
      expect(await complete('snap')).toBe('snapshot\n');
      expect(await complete('get', '--pre')).toBe('--prefix\n');
    });
  });
});
