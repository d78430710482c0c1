/** A command acts on what the user has named, or says that it does not. */
import { generateKeyPairSync } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { main } from '../../../../src/cli/main.ts';
import { fakeIo, type FakeIoOptions } from '../../../support/fakes/fake-io.ts';
import { Home } from '../../../support/home.ts';
import { run } from '../../../support/processes/run.ts';
import { serverSubject } from '../../../support/processes/subject.ts';
import { wordsOf } from '../../../support/words.ts';
import { MANIFEST, node } from '../../../support/host/local-node.ts';
import { nodeOf, type Server, startServers } from './servers.ts';

const DEAD = 'http://127.0.0.1:1';
const home = new Home();
let cluster: Server[];
let other: Server;

beforeAll(async () => {
  [cluster, [other]] = (await Promise.all([startServers(3), startServers(1)])) as [Server[], [Server]];
});

afterAll(async () => {
  await Promise.all([...cluster, other].map((server) => server.stop()));
});

async function etcdctl(line: string | readonly string[], options: FakeIoOptions = {}) {
  const io = fakeIo({ ...options, env: { ...home.env, ETCDCTL_COMMAND_TIMEOUT: '30s', ...options.env } });
  const code = await main(etcdctlTree, typeof line === 'string' ? wordsOf(line) : line, io);
  return { code, out: io.out(), err: io.err() };
}

describe('a health check', () => {
  const forms = {
    'after a space': (live: string) => [[`--endpoints=${live}`, DEAD], {}],
    'after a comma and a space': (live: string) => [[`--endpoints=${live},`, DEAD], {}],
    'after a slash and a space': (live: string) => [[`--endpoints=${live}/ ${DEAD}`], {}],
    'in the second line of the flag': (live: string) => [[`--endpoints=${live}\n${DEAD}`], {}],
    'in the second line of the variable': (live: string) => [[], { ETCDCTL_ENDPOINTS: `${live},\r\n${DEAD}\n` }],
  } satisfies Record<string, (live: string) => [string[], Record<string, string>]>;

  it.each(Object.entries(forms))(
    'an endpoint %s is named, and fails a command line that Go lacks',
    async (name, form) => {
      const [args, env] = form(other.url);
      // In these forms the list ends with a comma, and its empty entry fails Go's commands too.
      const plain = ['after a comma and a space', 'in the second line of the variable'].includes(name) ? 1 : 0;
      const codes = { 'endpoint status': plain, 'endpoint health --wait=30s': 1, doctor: 1 };
      for (const [line, code] of Object.entries(codes)) {
        const err = expect.stringContaining(`not checked: ${DEAD}\n`);
        expect(await etcdctl([...wordsOf(line), ...args], { env })).toMatchObject({ code, err });
      }
    },
  );

  it.each(Object.entries(forms))('endpoint health checks an endpoint %s', async (_, form) => {
    const [args, env] = form(other.url);
    const { code, err } = await etcdctl(['endpoint', 'health', '--command-timeout=2s', ...args], { env });
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining(`${DEAD} is unhealthy`) });
  });

  it('endpoint health passes if the endpoint after a space is healthy too, and ignores a word that is no endpoint', async () => {
    const { code, out } = await etcdctl(`endpoint health --endpoints=${other.url} ${cluster[0]!.url} true`);
    expect([code, out.match(/is healthy/g)?.length]).toEqual([0, 2]);
  });

  it('spaces around the commas, a final line break and a stray word cause no warning', async () => {
    const env = { ETCDCTL_ENDPOINTS: `${cluster.map(({ url }) => url).join(' , ')}\n` };
    expect(await etcdctl('endpoint health --wait=30s --cluster true', { env })).toMatchObject({ code: 0, err: '' });
  });

  it('endpoint health --cluster names a given endpoint that is dead and belongs to no member', async () => {
    const { code, err } = await etcdctl(
      `endpoint health --cluster --command-timeout=3s --endpoints=${other.url},${DEAD}`,
    );
    expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining(`${DEAD} is not in the member list`) });
  });
});

describe('a selection of no keys', () => {
  const file = `${home.path}/keys.db`;
  const onOther = (line: string, tty = false) => etcdctl(line, { tty, env: { ETCDCTL_ENDPOINTS: other.url } });
  beforeAll(async () => {
    await etcdctl(`put /a/b/c 1 --endpoints=${cluster[0]!.url}`);
    for (const line of ['put /a/b/c 1', `snapshot save ${file}`]) await onOther(line);
  });

  it('a comparison fails if it has read no key', async () => {
    for (const line of [
      `export --compare-endpoints=${cluster[0]!.url}`,
      `snapshot diff ${file} ${file} --exit-code --prefix`,
    ]) {
      expect(await onOther(`${line} a/`)).toMatchObject({
        code: 1,
        err: expect.stringContaining('nothing was compared'),
      });
      expect(await onOther(`${line} /a/`)).toMatchObject({ code: 0, err: '' });
    }
  });

  it.each(['get', 'ls', 'del --dry-run', 'snapshot get FILE', 'snapshot ls FILE'])(
    '%s --glob explains the wildcards only to a person, and only if no key matches',
    async (command) => {
      const hint = async (pattern: string, tty: boolean) =>
        (await onOther(`${command.replace('FILE', file)} --glob ${pattern}`, tty)).err.includes(
          '** matches across levels',
        );
      expect([await hint('/a/*', true), await hint('/a/*', false), await hint('/a/**', true)]).toEqual([
        true,
        false,
        false,
      ]);
    },
  );
});

describe('a private key in place of its path', () => {
  const pem = String(
    generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }),
  );
  const body = pem.replaceAll(/-----.*\n/g, '');

  it.each([
    ['PEM', pem],
    ['PEM with escaped line breaks', pem.replaceAll('\n', '\\n')],
    ['base64', btoa(pem)],
    ['the body of a PEM block', body],
  ])('a key as %s is never printed, and the error asks for a path', async (_, key) => {
    const at = '--endpoints=https://127.0.0.1:1';
    const lines = [
      ['get', 'a', at, '--debug', `--cert=${key}`, '--key', key],
      ['get', 'a', at, `--key=${key}`],
      ['doctor', at, '-w', 'json', `--cacert=${key}`],
      ['make-mirror', DEAD, `--endpoints=${other.url}`, `--dest-cert=${key}`, `--dest-key=${key}`],
      ['context', 'add', 'ci', at, `--cert=${key}`, `--key=${key}`],
      ['sandbox', `--tls-ca=${key}`, `--tls-cert=${key}`, `--tls-key=${key}`],
    ];
    const texts = [
      JSON.stringify(await etcdctl(`endpoint health --debug ${at}`, { env: { ETCDCTL_CERT: key, ETCDCTL_KEY: key } })),
    ];
    for (const line of lines) texts.push(JSON.stringify(await etcdctl(line)));
    const urls = [
      '--listen-peer-urls=http://127.0.0.1:0',
      '--listen-client-urls=https://127.0.0.1:0',
      '--advertise-client-urls=https://127.0.0.1:1',
    ];
    const env = { PATH: process.env['PATH']!, ETCD_KEY_FILE: key };
    texts.push(
      String((await run({ argv: [serverSubject(), ...urls, `--cert-file=${key}`], cwd: home.path, env })).stderr),
    );
    for (const text of texts) {
      expect(text).toContain('a path is expected');
      expect(text).not.toContain(key.slice(40, 60));
    }
  });
});

describe('--local with endpoints', () => {
  const all = () => cluster.map(({ url }) => url).join();
  const onNode = (line: string, { withData = false, tty = false } = {}) =>
    etcdctl(`${line} --local --local-root=${nodeOf(cluster[2]!, { withData }).path}`, { tty });
  const file = `${home.path}/local.db`;
  const refusal = {
    code: 1,
    out: '',
    err: expect.stringContaining("is not the cluster of this node's member: nothing was done"),
  };

  it.each(['put a 1', 'compaction 1', 'defrag', 'snapshot save FILE', 'export /', 'endpoint health', 'alarm list'])(
    '%s --local refuses the endpoints of another cluster',
    async (line) => {
      for (const endpoints of [other.url, `${all()},${other.url}`])
        expect(await onNode(`${line.replace('FILE', file)} --endpoints=${endpoints}`)).toEqual(refusal);
      expect([await other.has('a'), existsSync(file)]).toEqual([false, false]);
    },
  );

  it('snapshot save --local does not wait for an unknown endpoint that is down', async () => {
    const err = expect.stringContaining("is not in this node's member list: nothing was done");
    expect(await onNode(`snapshot save ${file} --command-timeout=3s --endpoints=${DEAD}`)).toMatchObject({
      code: 1,
      err,
    });
  });

  it('get --local reads another cluster with a warning', async () => {
    expect(await onNode(`get a --endpoints=${other.url}`)).toMatchObject({
      code: 0,
      err: expect.stringContaining('Warning: --local was given, but'),
    });
  });

  it('doctor --local reports the endpoints of another cluster', async () => {
    const { code, out } = await onNode(`doctor -w json --endpoints=${other.url}`);
    expect([code, JSON.parse(out).ok]).toEqual([1, false]);
    expect(out).toContain('"endpoint-not-a-member"');
  });

  it("--local reads and saves the node's own member, and endpoint status still asks all endpoints", async () => {
    const own = await onNode('get none -w json');
    for (let round = 0; round < 5; round++) expect(await onNode(`get none -w json --endpoints=${all()}`)).toEqual(own);
    const saved = await onNode(`snapshot save ${file} --endpoints=${all()}`, { tty: true });
    expect(saved).toMatchObject({
      code: 0,
      err: expect.stringContaining(`The snapshot is taken from ${cluster[2]!.url}`),
    });
    expect((await onNode(`endpoint status --endpoints=${all()}`)).out.trim().split('\n')).toHaveLength(3);
  });

  it("while a kubeadm node's manifest is away, --local does not doubt the cluster that the user has named", async () => {
    const root = await node('kubeadm');
    rmSync(root.at(MANIFEST));
    const words = ['member', 'list', '--local', `--local-root=${root.path}`, `--only-endpoints=${cluster[0]!.url}`];
    expect(await etcdctl(words, { tty: true })).toMatchObject({ code: 0, err: expect.not.stringContaining('Warning') });
  });

  it("while the node's member is down, its files tell its cluster from another cluster", async () => {
    await cluster[2]!.member.kill();
    const quick = '--dial-timeout=300ms';
    expect(await onNode(`put a 1 ${quick} --endpoints=${other.url}`, { withData: true })).toEqual(refusal);
    expect(await onNode(`put a 1 ${quick} --endpoints=${other.url}`)).toMatchObject({
      code: 1,
      err: expect.stringContaining('does not know this node'),
    });
    expect(await onNode(`put a 1 ${quick} --only-endpoints=${other.url}`)).toMatchObject({ code: 0 });
    expect(await onNode(`endpoint health --wait=30s ${quick} --endpoints=${cluster[0]!.url}`)).toMatchObject({
      code: 0,
    });
    expect(await onNode(`snapshot save ${file} ${quick} --endpoints=${all()}`)).toMatchObject({
      code: 0,
      err: expect.stringContaining('another member is used'),
    });
  });
});
