/** Input that scripts give by mistake, or that Go's etcdctl tolerates. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { type Cluster, startCluster } from '../../../../src/embed/index.ts';
import { runCli } from '../../../support/cli.ts';
import type { FakeIoOptions } from '../../../support/fakes/fake-io.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

let cluster: Cluster;
beforeAll(async () => void (cluster = await startCluster()));
afterAll(() => cluster.stop());

const folder = temporaryFolder('input-');

/** URL stands for the member, and DIR for a temporary folder. */
function run(line: string, { env, ...options }: FakeIoOptions = {}, url = cluster.endpoints.join()) {
  const words = line.split(' ').map((word) => word.replace('URL', url).replace('DIR', folder));
  const connection = line.includes('endpoints=') ? [] : [`--endpoints=${url}`];
  const patient = { ETCDCTL_COMMAND_TIMEOUT: '60s', ETCDCTL_DIAL_TIMEOUT: '60s' };
  return runCli([...connection, ...words], openClient, { ...options, env: { ...patient, ...env } });
}

const UNSET = expect.stringMatching(/variable .*may be unset/);

describe.each([
  'endpoint health',
  'endpoint health --wait=1h',
  'endpoint status',
  'endpoint hashkv',
  'defrag',
  'defrag --dry-run',
])('%s', (command) => {
  it.each(['--endpoints=,URL', '--only-endpoints=URL,'])(
    'an empty entry in %s fails, and the other endpoint is visited',
    async (flag) => {
      const out = expect.stringContaining(cluster.endpoints.join());
      expect(await run(`${command} ${flag} -w json`)).toMatchObject({ code: 1, out, err: UNSET });
    },
  );

  it.each(['--endpoints=', '--endpoints=,,', '--only-endpoints=,'])('%s has no endpoint, and fails', async (flag) => {
    expect(await run(`${command} ${flag}`)).toMatchObject({ code: 1, err: UNSET });
  });
});

it.each([
  'get k',
  'member list',
  'alarm list',
  'endpoint health --cluster',
  'endpoint health --quorum',
  'defrag --cluster',
])('%s needs only one endpoint, and accepts a trailing comma', async (command) => {
  expect(await run(`${command} --endpoints=URL,`)).toMatchObject({ code: 0, err: '' });
});

it.each(['doctor --only=members --endpoints=URL,', 'endpoint health --endpoints=URL --endpoints='])(
  '%s passes, and warns of the empty part',
  async (line) => {
    expect(await run(line)).toMatchObject({ code: 0, err: UNSET });
  },
);

it.each([
  ['user list --command-timeout=0', {}, 0],
  ['role list --command-timeout=-1s', {}, 0],
  ['lease list --command-timeout=0', {}, 0],
  ['txn --command-timeout=0', {}, 0],
  ['lock l --command-timeout=0 true', {}, 0],
  ['get k', { ETCDCTL_COMMAND_TIMEOUT: '0' }, 0],
  ['snapshot save DIR/old.db --command-timeout=0', { ETCDCTL_REPLACES: '3.3', ETCDCTL_API: '3' }, 0],
  ['snapshot save DIR/new.db --command-timeout=0', {}, 5],
  ['get k --command-timeout=0', {}, 1],
])("%s with the variables %j exits with %d, as Go's etcdctl does", async (line, env, code) => {
  expect(await run(line, { env, stdin: '\n\n\n', runChild: async () => ({ code: 0 }) })).toMatchObject({ code });
});

describe('--count-only', () => {
  beforeAll(async () => {
    await run('import', { stdin: Array.from({ length: 1500 }, (_, at) => `/c/${at}: v`).join('\n') });
    await run('put /c/1 changed');
    await run('put /c/new v');
    await run('snapshot save DIR/count.db');
  });

  it.each(['get', 'snapshot get DIR/count.db'])(
    '%s counts only the keys that pass the filters on revisions',
    async (get) => {
      const last = JSON.parse((await run('get /c/new -w json')).out).kvs[0].mod_revision;
      const count = async (flags: string) => (await run(`${get} /c/ --prefix --count-only ${flags}`)).out;
      expect(await count(`--min-mod-rev=${last - 1} --limit=1`)).toBe('2\n');
      expect(await count(`--max-mod-rev=${last - 2}`)).toBe('1499\n');
      expect(await count(`--max-create-rev=${last - 2}`)).toBe('1500\n');
      expect(await count(`--min-mod-rev=${last - 1} --rev=${last - 1}`)).toBe('1\n');
      expect(await count(`--min-create-rev=${last - 1} -w json`)).toContain('"count":1}');
      expect(await count(`--min-mod-rev=${last} -w fields`)).toContain('"Count" : 1501');
      expect(await run(`${get} /c/1 --count-only --must-exist --min-mod-rev=${last}`)).toMatchObject({
        code: 8,
        out: '0\n',
      });
    },
  );
});

it('prompts trim a password, and a flag keeps its spaces', async () => {
  const own = await startCluster();
  onTestFinished(() => own.stop());
  const codeOf = async (line: string, ...secrets: string[]) =>
    (await run(line, { secrets }, own.endpoints.join())).code;
  expect(await codeOf('user add blank', ' ', ' ')).toBe(128);
  expect(await codeOf('user add root', '  secret', 'secret\t')).toBe(0);
  await codeOf('user add old:\tspaced\t');
  await codeOf('auth enable');
  expect(await codeOf('user list --user=root:secret')).toBe(0);
  expect(await codeOf('user list --user=root', 'secret ')).toBe(0);
  expect(await codeOf('user get old --user=old', '\tspaced\t')).toBe(2);
  expect(await codeOf('user get old --user=old --password=\tspaced\t')).toBe(0);
});
