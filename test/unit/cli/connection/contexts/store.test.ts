import { mkdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { tryLockFile } from '../../../../../src/base/files/file-lock.ts';
import { nodeFiles } from '../../../../../src/base/files/node-files.ts';
import type { FileSystem } from '../../../../../src/base/index.ts';
import { readEntry } from '../../../../../src/cli/connection/contexts/entry.ts';
import { ContextStore } from '../../../../../src/cli/connection/contexts/store.ts';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient } from '../../../../support/fakes/fake-client.ts';
import { Home } from '../../../../support/home.ts';
import { itWith } from '../../../../support/skipped.ts';
import { LOCKS } from '../../../../support/system.ts';

let home: Home;
beforeEach(() => {
  home = new Home();
});
afterEach(() => {
  vi.restoreAllMocks();
});

const open = (files?: FileSystem) => new ContextStore({ env: home.env, userId: undefined }, files);
const add = (...argv: string[]) => runCli(['context', 'add', 'prod', ...argv], undefined, home);
const connection = { endpoints: ['127.0.0.1:1'] };

it('a context file of format 1 is read, and written back with the same bytes', async () => {
  const bytes = readFileSync(new URL('format-1/prod.json.txt', import.meta.url));
  const path = home.write('prod', bytes);
  const stored = {
    endpoints: ['https://127.0.0.1:12001', '127.0.0.2:12001'],
    cacert: '/pki/ca.crt',
    cert: '/pki/c.crt',
    key: '/pki/c.key',
    user: 'root',
    password: 'example',
    insecureTransport: false,
  };
  expect(open().read('prod')).toEqual({
    context: { name: 'prod', isProtected: true, connection: stored },
    warnings: [],
  });
  await open().write('prod', { connection: stored }, undefined);
  expect(readFileSync(path)).toEqual(bytes);
});

it.each([
  ['{"protected":true}', [], true],
  ['{"protected" : true, "password": "readable"}', [], true],
  ['{"protected": true, damaged', [], true],
  ['{"protected":true}', ['--protected=false'], false],
  ['{"protected":  false}', [], false],
  ['{"protected":null}', [], false],
  ['{}', [], false],
  ['{}', ['--protected'], true],
])(
  'when context add replaces %s and is given the flags %j, the new context\'s "protected" setting is %s',
  async (content, flags, isProtected) => {
    home.write('prod', content, 0o644);
    expect(await add('--endpoints=127.0.0.1:1', ...flags)).toMatchObject({ code: 0 });
    expect(home.read('prod')).toEqual({ version: 1, ...connection, ...(isProtected && { protected: true }) });
  },
);

it('context add with only --protected keeps the connection', async () => {
  home.write('prod', connection);
  await add('--protected');
  expect(home.read('prod')).toEqual({ version: 1, ...connection, protected: true });
});

itWith(LOCKS)('the context store holds its lock until the file is replaced', async () => {
  const folder = `${home.path}/.config/etcdctl/contexts`;
  const isFree = (): boolean => {
    const lock = tryLockFile(folder, 'shared');
    lock?.release();
    return lock !== undefined;
  };
  const rename = vi.fn<() => boolean>(isFree);
  await open({ ...nodeFiles, rename }).write('prod', { connection }, undefined);
  expect([rename.mock.results[0]?.value, isFree()]).toEqual([false, true]);
});

it('the context store syncs the directory after each change', async () => {
  home.write('other', connection);
  const synced: string[] = [];
  const syncDirectory = (path: string): void =>
    void synced.push(`${basename(path)}: ${nodeFiles.list(path).join(' ')}`);
  const store = open({ ...nodeFiles, syncDirectory });
  expect(await store.write('prod', { connection }, undefined)).toBe(false);
  store.use('');
  store.use('prod');
  store.remove('other');
  store.remove('prod');
  expect(synced).toEqual([
    'contexts: other.json prod.json',
    'etcdctl: context contexts',
    'contexts: prod.json',
    'contexts: ',
    'etcdctl: contexts',
  ]);
  expect(() => store.remove('prod')).toThrow('there is no context prod');
});

it('the context store lists only context files', () => {
  expect(open().names()).toEqual([]);
  home.write('.hidden', connection);
  mkdirSync(`${home.write('_a.b-1', connection)}.partial`);
  expect(open().names()).toEqual(['_a.b-1']);
  expect(() => open().has('-a')).toThrow(
    'invalid context name "-a": use ASCII letters, digits, "_", "-" and ".", and do not start with "-" or "."',
  );
});

it('a command does not fall back to the default endpoint if the name of the current context cannot be read', async () => {
  mkdirSync(`${home.path}/.config/etcdctl/context`, { recursive: true });
  const client = fakeClient({ kv: { put: {} } });
  const err = expect.stringContaining(`Error: open ${home.path}/.config/etcdctl/context: is a directory\n  hint: `);
  expect(await runCli(['put', 'a', 'b'], client, home)).toMatchObject({ code: 1, configs: [], err });
  expect(await runCli(['put', 'a', 'b', '--user=a:b'], client, home)).toMatchObject({ code: 0 });
});

it('context add reads pasted text that contains an empty line, and lists the parts that it does not store', async () => {
  const stdin = 'U=127.0.0.1:1\n\nssh localhost etcdctl --endpoints=$U --hex\n\n';
  const env = { ...home.env, ETCDCTL_USER: 'a:b' };
  const { err } = await runCli(['context', 'add', 'prod', '-', '--yes', '--direct'], undefined, {
    env,
    tty: true,
    stdin,
  });
  expect(home.read('prod')).toEqual({ version: 1, ...connection });
  expect(err.match(/(?<=Not stored in the context: )[\w-]+/g)).toEqual(['ssh', '--hex', 'ETCDCTL_USER']);
});

it('context add --discover applies the timeouts, and prefers URLs that other machines can use', async () => {
  const clientURLs = ['http://localhost:1', 'http://127.0.0.1:1', 'http://[::1]:1', 'http://a:1'];
  const members = [{ clientURLs }, { clientURLs: ['http://[::1]:2'] }, { clientURLs, isLearner: true }, {}];
  const client = fakeClient({ cluster: { memberList: { members } }, maintenance: { status: {} } });
  const argv = ['context', 'add', 'prod', '--endpoints=127.0.0.1:1', '--discover', '--dial-timeout=9s'];
  expect((await runCli(argv, client, home)).configs[0]).toMatchObject({ ...connection, dialTimeoutMs: 9000 });
  expect(client.requests('cluster.memberList')[0]).toEqual({ linearizable: true });
  expect(home.read('prod')).toMatchObject({ endpoints: ['http://a:1', 'http://[::1]:2'] });
});

it('context show masks tokens and passwords, and accepts --context', async () => {
  home.write('prod', { user: 'root:secret', 'auth-jwt-token': 'secret' });
  const { out } = await runCli(['context', 'show', '--context=prod'], undefined, home);
  expect(out).toBe('name: prod\ncurrent: false\nprotected: false\nuser: root\npassword: ***\nauth-jwt-token: ***\n');
});

it('a context is refused if its list of endpoints contains a value that is not a string', () => {
  home.write('prod', { endpoints: ['127.0.0.1:1', 2] });
  expect(() => open().read('prod')).toThrow('"endpoints" must be a list');
});

it('an unreadable contexts folder is an error, not an empty list', () => {
  const store = new ContextStore({ env: { HOME: home.write('file', connection) }, userId: undefined });
  expect(() => store.names()).toThrow('not a directory');
  expect(() => store.read('prod')).toThrow('prod.json: not a directory');
});

it("a context is printed without its secrets, also if the password is part of the user's name", async () => {
  await open().write(
    'prod',
    { connection: { user: 'root:pass:word', password: 'secret', authJwtToken: 'token' } },
    undefined,
  );
  expect(readEntry(open(), 'prod').connection).toEqual({ user: 'root:***', password: '***', authJwtToken: '***' });
});
