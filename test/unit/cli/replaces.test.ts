import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { etcdctl } from '../../../src/base/index.ts';
import { withChoiceOfApi } from '../../../src/cli/dispatch.ts';
import { etcdctlTree } from '../../../src/cli/etcdctl-tree.ts';
import { readReplacedRelease } from '../../../src/cli/io/replaced-release.ts';
import { withImitation } from '../../../src/cli/program/imitation.ts';
import { type Endpoint, readEndpoints } from '../../../src/client/endpoints/endpoints.ts';
import { chooseProxy } from '../../../src/client/endpoints/node-maker.ts';
import { ClientError } from '../../../src/client/index.ts';
import { runCli } from '../../support/cli.ts';
import { fakeIo } from '../../support/fakes/fake-io.ts';
import { Home } from '../../support/home.ts';

const home = new Home();
const replacesFile = join(home.path, 'replaces');

function onHost(content: string | Buffer, line: string, env = {}) {
  writeFileSync(replacesFile, content);
  return runCli(line.split(' '), undefined, { io: { ...fakeIo({ env }), replacesFile } });
}

describe('the release that we replace', () => {
  it.each(['3.3', 'v3.3.15\r\n', '\ufeff# managed\n3.3 \n', Buffer.from('\ufeff3.3\r\n', 'utf16le')])(
    'the file %j sets the version, and version --build names the file',
    async (content) => {
      const { out } = await onHost(content, 'version --build');
      expect(out).toContain('etcdctl version: 3.3.15\nAPI version: 3.3\n');
      expect(out).toContain(`Replaces: 3.3.15 (from ${replacesFile})\n`);
    },
  );

  it.each([
    ['3.4.3', 'Replaces: 3.4.3 (from ETCDCTL_REPLACES)'],
    ['', 'etcdctl version: 3.7'],
  ])('the variable %j overrides the file', async (value, text) => {
    expect((await onHost('3.3', 'version --build', { ETCDCTL_REPLACES: value })).out).toContain(text);
  });

  it.each(['3.2', '3,3', '3.3\n3.4', Buffer.of(0xc3, 0x28)])('the file %j stops a get', async (content) => {
    expect(await onHost(content, 'get k')).toMatchObject({ code: 4, err: expect.stringContaining(replacesFile) });
  });

  it('an invalid file does not silence cluster-health', async () => {
    expect((await onHost('x', '-C http://127.0.0.1:1 cluster-health')).out).toContain('unhealthy');
  });

  it.each([
    ['3.3', 'etcdctl -w simple'],
    ['3.4', 'etcdctl'],
  ])('where we replace %s, a printed command that both APIs have begins with "%s"', async (release, start) => {
    const env = { ETCDCTL_REPLACES: release, ETCDCTL_API: '3' };
    const printed: string[] = [];
    const commands = [etcdctl`member list`, etcdctl`get ${'-k'}`, etcdctl`get k --raw`];
    await withChoiceOfApi(async ({ adviser }) => printed.push(...commands.map(adviser.text)))(
      etcdctlTree,
      ['doctor'],
      fakeIo({ env }),
    );
    expect(printed).toEqual([`${start} member list`, `${start} get -- -k`, 'etcdctl get k --raw']);
    expect((await onHost('', 'user list --help', env)).out).toContain(`  ${start} user list\n`);
  });
});

it.each([
  ['bumpRevision', ['3.4.27', '3.5.10', '3.5.13', '3.5.14']],
  ['markCompacted', ['3.4.27', '3.5.10', '3.5.13', '3.5.14']],
  ['initialMemoryMapSize', ['3.5.14']],
])('a restore with %s imitates only the releases that have this flag', (flag, expected) => {
  const matched = ['3.3.27', '3.4.26', '3.4.27', '3.5.9', '3.5.10', '3.5.13', '3.5.14'].filter((release) => {
    const replaces = readReplacedRelease({ env: { ETCDCTL_REPLACES: release } });
    const line = {
      io: fakeIo(),
      replaces,
      selected: { fullName: 'snapshot restore' },
      flags: {},
      typed: new Map([[flag, true]]),
    };
    return withImitation(line as never).matchedRelease;
  });
  expect(matched).toEqual(expected);
});

it.each([
  ['3.3.15', 'endpoint health --cluster', true],
  ['3.4.27', 'put k v', true],
  ['3.4.28', 'put k v', false],
  ['3.5.0', 'put k v', false],
  ['', 'put k v', false],
  ['3.3.15', 'endpoint health --quorum', false],
])('in place of the release %j, "%s" ignores HTTPS_PROXY: %s', async (release, line, expected) => {
  const { configs } = await onHost(release, line, { HTTPS_PROXY: '127.0.0.1:1' });
  const endpoint = readEndpoints(['etcd.invalid:2379'], false)[0] as Endpoint;
  const proxy = (await chooseProxy([endpoint], configs[0]!))?.(endpoint);
  expect(proxy).toEqual(expected ? undefined : { host: '127.0.0.1', port: 1 });
});

it.each([
  ['3.3.0', true],
  ['3.3.13', true],
  ['3.3.14', false],
  ['3.4.0', false],
])('in place of the release %s, --dial-timeout limits the first connection: %s', async (release, isLimited) => {
  const env = { ETCDCTL_API: '3', ETCDCTL_REPLACES: release };
  const noConnection = () => Promise.reject(new ClientError('construction', 'context deadline exceeded'));
  const save = await runCli(['snapshot', 'save', join(home.path, 'backup.db')], noConnection, { env });
  const health = await runCli(['endpoint', 'health'], noConnection, { env });
  const limits = [save, health].map(({ configs }) => configs[0]!.connectsAtOnce === true);
  expect([save.code, health.code, limits]).toEqual([isLimited ? 2 : 5, 1, [isLimited, isLimited]]);
  expect(readdirSync(home.path).filter((name) => name.startsWith('backup'))).toEqual([]);
});
