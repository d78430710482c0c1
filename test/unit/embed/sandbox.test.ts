import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { TemporarySpace } from '../../../src/base/files/temporary-space.ts';
import { openClient } from '../../../src/client/index.ts';
import { type SandboxOptions, startSandbox } from '../../../src/embed/sandbox/index.ts';
import { startCluster, StartError } from '../../../src/embed/index.ts';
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
});
