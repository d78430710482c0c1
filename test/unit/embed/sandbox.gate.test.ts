import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { nodeFiles } from '../../../src/base/files/node-files.ts';
import { TemporarySpace } from '../../../src/base/files/temporary-space.ts';
import { openClient } from '../../../src/client/index.ts';
import { type SandboxOptions, startSandbox } from '../../../src/embed/sandbox/index.ts';
import { startCluster, StartError } from '../../../src/embed/index.ts';
import { withDatabase } from '../../../src/offline/snapshot/index.ts';
import { keysOf } from '../../../src/offline/snapshot/read/small-buckets.ts';
import { runPatiently } from '../../support/cli.ts';
import { History } from '../../support/offline/history.ts';
import { databaseOf, withDigest } from '../../support/offline/scratch.ts';
import { issueAuthority, writePair } from '../../support/pki.ts';
import { itWith } from '../../support/skipped.ts';
import { LOCKS } from '../../support/system.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const scratch = temporaryFolder('sandbox-test-');

const options = { size: 1, port: 0, dataDir: undefined, tls: false, auth: false, tmpDir: scratch };

describe('a sandbox', () => {
  it('a stopped sandbox removes its temporary files', async () => {
    const sandbox = await startSandbox({ ...options, tls: true, auth: true });
    const { ETCDCTL_CACERT: ca = '', ETCDCTL_KEY: key = '' } = sandbox.env;
    expect([ca, key, sandbox.envFile].map((path) => statSync(path).mode & 0o777)).toEqual([0o600, 0o600, 0o600]);
    expect(statSync(dirname(sandbox.envFile)).mode & 0o777).toBe(0o700);
    expect(readFileSync(sandbox.envFile, 'utf8')).toContain(`export ETCDCTL_CACERT='${ca}'\n`);
    await sandbox.stop();
    expect(readdirSync(scratch)).toEqual([]);
  });

  it('a sandbox with TLS is at localhost, because etcd3 on Node.js 26 cannot use TLS with an IP address', async () => {
    const sandbox = await startSandbox({ ...options, tls: true });
    await sandbox.stop();
    expect(sandbox.env['ETCDCTL_ENDPOINTS']).toMatch(/^https:\/\/localhost:\d+$/);
  });

  it.each(['localhost', '127.0.0.1'])('a sandbox whose own certificate is only for %s has that host', async (host) => {
    const folder = mkdtempSync(join(scratch, 'pki-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const authority = await issueAuthority('ca');
    const { cert: ca } = await writePair(folder, 'ca', authority);
    const { cert, key } = await writePair(folder, 'm', await authority.issue({ commonName: 'm', hosts: [host] }));
    const sandbox = await startSandbox({ ...options, tls: true, certificates: { ca, cert, key } });
    await sandbox.stop();
    expect(sandbox.env['ETCDCTL_ENDPOINTS']).toContain(`https://${host}:`);
  });

  itWith(LOCKS)('of two sandboxes that start at once in one data directory, one runs', async () => {
    const shared = { ...options, size: 3, dataDir: temporaryFolder('shared-') };
    const [first, second] = await Promise.allSettled([startSandbox(shared), startSandbox(shared)]);
    const [won, lost] = first.status === 'fulfilled' ? [first, second] : [second, first];
    expect([won.status, lost]).toMatchObject([
      'fulfilled',
      { reason: { message: expect.stringContaining('another sandbox') } },
    ]);
    if (won.status === 'fulfilled') await won.value.stop();
  });

  it('a sandbox takes a value of a snapshot that exceeds the default limit of a request', async () => {
    const history = new History();
    history.commit([['large', 'v'.repeat(1_900_000)]]);
    const data = join(temporaryFolder('large-'), 'snapshot.db');
    writeFileSync(data, withDigest(databaseOf(history)));
    const sandbox = await startSandbox({ ...options, data });
    onTestFinished(() => sandbox.stop());
    const { out } = await runPatiently(
      ['get', 'large', '--print-value-only', `--endpoints=${sandbox.endpoints.join()}`],
      openClient,
    );
    expect(out).toHaveLength(1_900_001);
  });

  it('a sandbox has all keys of a snapshot that is too large to wait in memory, each with its own revision', async () => {
    const history = new History();
    const names = Array.from({ length: 150 }, (_, at) => String(100 + at));
    for (const name of names) history.commit([[`/old/${name}`, name.repeat(25_000)]]);
    const data = join(temporaryFolder('many-'), 'snapshot.db');
    writeFileSync(data, withDigest(databaseOf(history)));
    const createFile = vi.spyOn(TemporarySpace.prototype, 'create');
    onTestFinished(() => createFile.mockRestore());
    const sandbox = await startSandbox({ ...options, data, fromPrefix: '/old/', toPrefix: '/new/' });
    onTestFinished(() => sandbox.stop());
    expect(createFile).toHaveBeenCalledOnce();
    const endpoints = `--endpoints=${sandbox.endpoints.join()}`;
    const { out } = await runPatiently(['get', '--prefix', '/', '-w', 'json', endpoints], openClient);
    expect(JSON.parse(out).kvs).toMatchObject(
      names.map((name, at) => ({ key: btoa(`/new/${name}`), value: btoa(name.repeat(25_000)), mod_revision: 2 + at })),
    );
  });

  it('a sandbox restarted with the same data directory keeps its data, certificates and password', async () => {
    const dataDir = join(scratch, 'kept');
    const kept = { ...options, dataDir, tls: true, auth: true };
    const first = await startSandbox(kept);
    await first.stop();
    const authority = readFileSync(join(dataDir, 'pki/etcd/ca.crt'), 'utf8');
    const second = await startSandbox(kept);
    expect(readFileSync(join(dataDir, 'pki/etcd/ca.crt'), 'utf8')).toBe(authority);
    expect(second.env['ETCDCTL_USER']).toBe(first.env['ETCDCTL_USER']);
    await second.stop();
    expect(existsSync(second.envFile)).toBe(false);
    const other = startSandbox({ ...kept, size: 3 });
    await expect(other).rejects.toThrow(
      `${dataDir} holds a cluster of size 1, not 3: use --size 1 or another --data-dir`,
    );
    await expect(other).rejects.toBeInstanceOf(StartError);
  });

  it('a sandbox whose port is taken names the port, and leaves no files behind', async () => {
    const first = await startSandbox(options);
    const port = Number(new URL(first.endpoints[0] ?? '').port);
    await expect(startSandbox({ ...options, port })).rejects.toThrow(
      new RegExp(`127.0.0.1:${port}.*address already in use`),
    );
    await first.stop();
    expect(readdirSync(scratch).filter((name) => name !== 'kept')).toEqual([]);
  });
});

describe('a sandbox with a data directory and first keys', () => {
  function withData() {
    const folder = temporaryFolder('sandbox-data-');
    const kept = { ...options, dataDir: join(folder, 'kept') };
    const data = join(folder, 'keys.yaml');
    writeFileSync(data, 'key: value\n');
    return { kept, data };
  }
  const startAndStop = async (...given: Parameters<typeof startSandbox>) => (await startSandbox(...given)).stop();

  it('a sandbox refuses a data directory whose first keys were not all written', async () => {
    const { kept, data } = withData();
    // The members' directories appear after the keys are read, and before they are written.
    const signal = Object.assign(new AbortController().signal, {
      throwIfAborted() {
        if (existsSync(join(kept.dataDir, 'm1'))) throw new Error('interrupted');
      },
    });
    await expect(startSandbox({ ...kept, data }, signal)).rejects.toThrow('interrupted');
    for (const again of [kept, { ...kept, data }])
      await expect(startSandbox(again)).rejects.toThrow('holds only a part of the keys of --data');
  });

  it('a sandbox that is interrupted while it reads its first keys starts no member', async () => {
    const { kept, data } = withData();
    await expect(startSandbox({ ...kept, data }, AbortSignal.abort())).rejects.toThrow('aborted');
    expect(readdirSync(kept.dataDir)).not.toContain('m1');
  });

  it('a sandbox starts again on a data directory whose first keys were all written', async () => {
    const { kept, data } = withData();
    await startAndStop({ ...kept, data });
    await expect(startAndStop(kept)).resolves.toBeUndefined();
  });

  it('a sandbox keeps using a data directory after its first keys could not be read', async () => {
    const { kept, data } = withData();
    await expect(startSandbox({ ...kept, data: `${data}.missing` })).rejects.toThrow('ENOENT');
    await startAndStop(kept);
    await expect(startAndStop(kept)).resolves.toBeUndefined();
  });
});

describe('a sandbox with the keys of a snapshot', () => {
  async function snapshotFile(): Promise<string> {
    await using cluster = await startCluster({ listen: false, data: { secret: 'hidden' } });
    const path = join(temporaryFolder('backup-'), 'backup.db');
    writeFileSync(path, await cluster.snapshot());
    return path;
  }

  /** Returns who can read the key: the sandbox's own commands, and a stranger who knows only the endpoint and the CA. */
  async function readersOf(changes: Partial<SandboxOptions>): Promise<string[]> {
    const sandbox = await startSandbox({ ...options, auth: undefined, ...changes });
    const { ETCDCTL_ENDPOINTS, ETCDCTL_CACERT } = sandbox.env;
    const reads = async (env: typeof sandbox.env, flags: string[] = []) =>
      (await runPatiently(['get', 'secret', ...flags], openClient, { env: Object(env) })).out.includes('hidden');
    const own = await reads(sandbox.env);
    // Without a certificate, a client tries to connect until its timeout.
    const flags = sandbox.env['ETCDCTL_CERT'] ? ['--command-timeout=300ms'] : [];
    const stranger = await reads({ ETCDCTL_ENDPOINTS, ETCDCTL_CACERT }, flags);
    await sandbox.stop();
    return [...(own ? ['own'] : []), ...(stranger ? ['stranger'] : []), ...(sandbox.hasDefaultAuth ? ['login'] : [])];
  }

  it.each([
    [{}, ['own', 'login']],
    [{ tls: true, clientCertAuth: false }, ['own', 'login']],
    [{ tls: true }, ['own']],
    [{ auth: false }, ['own', 'stranger']],
  ])('with %j, the keys of a snapshot are served like this: %j', async (changes, readers) => {
    expect(await readersOf({ data: await snapshotFile(), ...changes })).toEqual(readers);
  });

  it('kept keys of a snapshot get authentication if a later start demands no certificates', async () => {
    const dataDir = temporaryFolder('kept-');
    await readersOf({ data: await snapshotFile(), dataDir, tls: true });
    expect(await readersOf({ dataDir })).toEqual(['own', 'login']);
    expect(await readersOf({ dataDir, tls: true })).toEqual(['own', 'login']);
  });

  it('auth: false ends the authentication that an earlier start has given to kept keys', async () => {
    const dataDir = temporaryFolder('kept-');
    await readersOf({ data: await snapshotFile(), dataDir });
    expect(await readersOf({ dataDir, auth: false })).toEqual(['own', 'stranger']);
    expect(await readersOf({ dataDir, tls: true })).toEqual(['own']);
    expect(await readersOf({ dataDir })).toEqual(['own', 'login']);
  });

  it('the keys of a seed file get no authentication', async () => {
    const data = join(temporaryFolder('seed-'), 'seed.yaml');
    writeFileSync(data, 'secret: hidden\n');
    expect(await readersOf({ data })).toEqual(['own', 'stranger']);
  });

  const SECRET_KEY = '/registry/secrets/shop/db';

  it.each([
    [
      'a dump',
      JSON.stringify({
        header: {},
        kvs: [SECRET_KEY, 'secret'].map((key) => ({ key: btoa(key), value: btoa('hidden') })),
        count: 2,
      }),
    ],
    ['an export in YAML', `${SECRET_KEY}: x\nsecret: hidden\n`],
  ])('%s with Secrets gets authentication, unless the prefix leaves them out', async (_, text) => {
    const data = join(temporaryFolder('export-'), 'keys');
    writeFileSync(data, text, { mode: 0o644 });
    expect(await readersOf({ data })).toEqual(['own', 'login']);
    expect(await readersOf({ data, fromPrefix: 'sec' })).toEqual(['own', 'stranger']);
    await using cluster = await startCluster({ listen: false, data });
    expect(cluster.credentials).toBeUndefined();
  });

  /** Runs commands in a sandbox, saves a snapshot there, and returns its switch of authentication, users and roles. */
  async function savedAuth(changes: Partial<SandboxOptions>, ...lines: string[]) {
    const sandbox = await startSandbox({ ...options, auth: undefined, data: await snapshotFile(), ...changes });
    onTestFinished(() => sandbox.stop());
    const env = { ...sandbox.env };
    const path = join(temporaryFolder('saved-'), 'saved.db');
    for (const words of [...lines.map((line) => line.split(' ')), ['snapshot', 'save', path]]) {
      const stdin = 'own\n';
      expect(await runPatiently(words, openClient, { env: Object(env), stdin })).toMatchObject({ code: 0 });
      if (words[1] === 'passwd') env['ETCDCTL_USER'] = 'root:own';
    }
    return withDatabase(nodeFiles, path, (database) => ({
      isEnabled: database.bucket('auth')?.get(Buffer.from('authEnabled'))?.[0] === 1,
      users: keysOf(database, 'authUsers'),
      roles: keysOf(database, 'authRoles'),
    }));
  }

  it.each([undefined, true, false])(
    "with auth: %s, a snapshot has none of the sandbox's made-up login",
    async (auth) => {
      expect(await savedAuth({ auth }, 'user add app:pw')).toEqual({ isEnabled: false, users: ['app'], roles: [] });
    },
  );

  it('a snapshot keeps the authentication after the user has added an administrator', async () => {
    const saved = await savedAuth({}, 'user add admin:pw', 'user grant-role admin root');
    expect(saved).toEqual({ isEnabled: true, users: ['admin', 'root'], roles: ['root'] });
  });

  it("a snapshot keeps the authentication after the user has set root's password", async () => {
    const saved = await savedAuth({}, 'user passwd root --interactive=false');
    expect(saved).toEqual({ isEnabled: true, users: ['root'], roles: ['root'] });
  });
});

it('a sandbox refuses a prefix that doubles a slash, and names the flag that allows it', async () => {
  const data = join(temporaryFolder('seed-'), 'seed.yaml');
  writeFileSync(data, '/app/k: v\n');
  const renaming = { ...options, data, fromPrefix: '/app/', toPrefix: '/new//' };
  await expect(startSandbox({ ...renaming, allowPartialNames: false })).rejects.toThrow('or add --allow-partial-names');
  const sandbox = await startSandbox({ ...renaming, allowPartialNames: true });
  onTestFinished(() => sandbox.stop());
  const { out } = await runPatiently(['get', '/new//k', `--endpoints=${sandbox.endpoints.join()}`], openClient);
  expect(out).toBe('/new//k\nv\n');
});
