/** What a person at a shell sees on 80 columns, and what a script behind the same terminal still gets. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ClientError, openClient } from '../../../../src/client/index.ts';
import { runCli, runOffline, runPatiently } from '../../../support/cli.ts';
import { fakeClient, type Stubs } from '../../../support/fakes/fake-client.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { setUp } from '../../../support/library.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { wordsOf } from '../../../support/words.ts';
import { objectOf } from './stored-objects.ts';

const terminal = (isShellJob: boolean) => ({
  io: { ...fakeIo({ tty: true, columns: 80, env: { NO_COLOR: '1' } }), isShellJob: () => isShellJob },
});
const screen = (line: string, stubs: Stubs, isShellJob: boolean) =>
  runCli(line.split(' '), fakeClient(stubs), terminal(isShellJob));
const count = (text: string, part: string): number => text.split(part).length - 1;

describe('tables', () => {
  const member = {
    ID: 0xfedcba9876543211n,
    name: 'control-plane-1',
    peerURLs: ['https://192.0.2.10:2380'],
    clientURLs: ['https://192.0.2.10:2379'],
  };
  const kv = { key: Buffer.from('/shop/settings/database/host'), value: Buffer.from('db1.internal.example.test') };
  const listing = (changes: object): Stubs => ({ cluster: { memberList: { members: [{ ...member, ...changes }] } } });
  const reading = (changes: object): Stubs => ({ kv: { range: { kvs: [{ ...kv, ...changes }], count: 1n } } });

  it.each([
    ['member list', listing({}), ['fedcba9876543211', 'control-plane-1', ...member.peerURLs, ...member.clientURLs]],
    ['member list', listing({ isLearner: true }), ['fedcba9876543211', 'LEARNER', 'true']],
    ['get k', reading({}), ['VERSION']],
    ['get k', reading({ lease: 0x1234567890abcdefn }), ['1234567890abcdef']],
  ])('%s is one table for a person, and two tables for a script: case %#', async (line, stubs, parts) => {
    const { out } = await screen(`${line} -w table`, stubs, true);
    expect(count(out, '┌')).toBe(1);
    expect(out.split('\n').filter(({ length }) => length > 80)).toEqual([]);
    for (const part of parts) expect(out).toContain(part);
    expect(count((await screen(`${line} -w table`, stubs, false)).out, '┌')).toBe(2);
  });

  it.each([{}, { isLearner: true }, { name: 'ip-192-0-2-100.eu-central-1.compute.internal' }])(
    'member list keeps each URL on one line, also with %j',
    async (changes) => {
      const clientURLs = ['https://control-plane-1.example.test:2379', 'https://198.51.100.10:2379'];
      for (const isShellJob of [true, false]) {
        const { out } = await screen('member list -w table', listing({ ...changes, clientURLs }), isShellJob);
        for (const url of [...member.peerURLs, ...clientURLs]) expect(out).toContain(url);
        expect(out.split('\n').filter(({ length }) => length > 80)).toEqual([]);
      }
    },
  );
});

it.each([
  ['endpoint status', 3],
  ['endpoint hashkv', 4],
  ['defrag', 3],
])(
  'if %s fails at three endpoints, a person gets the hint once, and a script gets it with each failure',
  async (line, failures) => {
    const failure = new ClientError('rpc', 'context deadline exceeded', {
      explanations: [{ cause: 'a cause', hint: 'a fix' }],
    });
    const stubs = { maintenance: { status: failure, hashKV: failure, defragment: failure } };
    const counts = async (isShellJob: boolean) => {
      const { err } = await screen(`${line} --endpoints=a,b,c`, stubs, isShellJob);
      return [count(err, 'a cause'), count(err, 'hint: a fix')];
    };
    expect([await counts(true), await counts(false)]).toEqual([
      [failures, 1],
      [failures, failures],
    ]);
  },
);

describe('a refused connection', () => {
  const status = (flags: string, isShellJob: boolean) =>
    runCli(
      `endpoint status -w table --endpoints=127.0.0.1:1 ${flags}`.split(' '),
      (config) => openClient(config),
      terminal(isShellJob),
    );

  it('the short table shows the member as down without waiting for the timeout', async () => {
    const { code, out, err } = await status('--command-timeout=1h', true);
    expect({ code, out }).toEqual({ code: 1, out: expect.stringContaining(' down ') });
    expect(err).toContain('127.0.0.1:1: connection refused');
  });

  it('with --cluster, the short table fails without waiting for the timeout', async () => {
    expect((await status('--command-timeout=1h --cluster', true)).err).toContain('127.0.0.1:1: connection refused');
  });

  it("a script still waits for the member, and gets Go's error", async () => {
    expect((await status('--command-timeout=200ms', false)).err).toContain('(context deadline exceeded)');
  });
});

describe('on a cluster with a Kubernetes object', () => {
  async function start() {
    const { cluster } = await setUp({ data: { '/registry/pods/shop/web': objectOf('Pod') } });
    const endpoints = `--endpoints=${cluster.endpoints.join().replaceAll('http://', '')}`;
    return (line: string, isShellJob = true) =>
      runPatiently([endpoints, ...wordsOf(line)], openClient, terminal(isShellJob));
  }

  it('du of a folder without its slash tells a person about the slash', async () => {
    const etcdctl = await start();
    const file = join(temporaryFolder('screens-'), 'backup.db');
    await etcdctl(`snapshot save ${file}`);
    for (const du of ['du', `snapshot du ${file}`]) {
      expect((await etcdctl(`${du} /registry`)).err).toContain('use /registry/\n');
      expect((await etcdctl(`${du} /registry`, false)).err).not.toContain('hint');
      expect((await etcdctl(`${du} /registry/pods/shop/`)).err).not.toContain('hint');
    }
  });

  it('history decodes the object for a person, but not for a script', async () => {
    const etcdctl = await start();
    const line = 'history /registry/pods/shop/web';
    expect(await etcdctl(line)).toMatchObject({
      out: expect.stringContaining('kind: Pod'),
      err: expect.not.stringContaining('hint'),
    });
    expect((await etcdctl(line, false)).out).not.toContain('kind: Pod');
    expect((await etcdctl(`${line} --decode=false`)).out).not.toContain('kind: Pod');
  });

  it('the hint for a plain etcd names only the flag that has selected TLS', async () => {
    const { err } = await (await start())('get a --insecure-skip-tls-verify --command-timeout=2s');
    expect(err).toMatch(/drop --insecure-skip-tls-verify/);
    expect(err).not.toMatch(/--cacert|--cert|--key/);
  });
});

it.each([
  [
    '--endpoints=127.0.0.1:1 --cacert=ca.crt --user=me:secret',
    '--only-endpoints=127.0.0.1:1 --cacert=ca.crt --user=me',
  ],
  ['--only-endpoints=127.0.0.1:1', '--only-endpoints=127.0.0.1:1'],
  ['--context=prod', '--context=prod'],
  ['--local', '--local'],
])('the hint of snapshot diff with one file repeats %s', async (flags, printed) => {
  const { err } = await runOffline('etcdctl', [...flags.split(' '), 'snapshot', 'diff', 'old.db']);
  expect(err).toContain(`etcdctl snapshot save - ${printed} | `);
});

it.each(['backup', 'help backup'])('%s names snapshot save first, unless v2 is the API', async (line) => {
  const firstLine = async (env: Record<string, string>) => {
    const { out, err } = await runOffline('etcdctl', line.split(' '), { env });
    return (out + err).split('\n')[0];
  };
  expect(await firstLine({})).toContain('snapshot save');
  expect(await firstLine({ ETCDCTL_API: '3', ETCDCTL_REPLACES: '3.3' })).toContain('snapshot save');
  expect(await firstLine({ ETCDCTL_API: '2' })).not.toContain('snapshot save');
  expect(await firstLine({ ETCDCTL_REPLACES: '3.3' })).not.toContain('snapshot save');
});
