import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type ClusterOptions, startCluster, startMember } from '../../../src/embed/index.ts';
import { startSandbox } from '../../../src/embed/sandbox/index.ts';
import { connect, EtcdError, json } from '../../../src/library/index.ts';
import { issueAuthority, writePair } from '../../support/pki.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

async function started(options: ClusterOptions) {
  const cluster = await startCluster(options);
  onTestFinished(() => cluster.stop());
  return cluster;
}

async function ownCertificates(hosts: readonly string[]) {
  const directory = temporaryFolder('own-tls-');
  const authority = await issueAuthority('own');
  const ca = (await writePair(directory, 'ca', authority)).cert;
  const server = await writePair(directory, 'server', await authority.issue({ commonName: 'server', hosts }));
  const client = await writePair(directory, 'client', await authority.issue({ commonName: 'client' }));
  return { ca, ...server, client };
}

describe('cluster.connect', () => {
  it.each<ClusterOptions>([
    { tls: true, auth: true },
    { listen: false, auth: true, size: 3 },
  ])(
    'cluster.connect returns a client that has the right certificates and user, and closes when the cluster stops: %j',
    async (options) => {
      const cluster = await started(options);
      const etcd = await cluster.connect({ values: json<number[]>() });
      await etcd.put('a', [1]);
      if (cluster.members.length > 1) await cluster.members.find(({ isLeader }) => !isLeader)!.kill();
      expect([(await etcd.get('a'))?.value, await cluster.dump()]).toEqual([[1], { a: '[1]' }]);
      await cluster.stop();
      await expect(etcd.get('a')).rejects.toThrow('the client is closed');
    },
  );

  it('a member from startMember also has connect()', async () => {
    await using member = await startMember();
    expect(await (await member.connect()).put('a', '')).toBe(2n);
  });
});

describe('the option tls', () => {
  const withCaAlone = async ({ endpoints, tls }: Awaited<ReturnType<typeof started>>, timeoutMs = 30_000) => {
    await using etcd = await connect({ endpoints, tls: { ca: tls!.ca }, timeoutMs });
    return await etcd.count('a');
  };

  it('`tls: { client: false }` lets clients connect without a certificate', async () => {
    expect(await withCaAlone(await started({ tls: { client: false } }))).toBe(0n);
  });

  it("a cluster uses the caller's certificates, and requires client certificates only if tls.client is given", async () => {
    const { client, ...own } = await ownCertificates(['localhost', '127.0.0.1']);
    expect(await withCaAlone(await started({ tls: { ...own, key: readFileSync(own.key) } }))).toBe(0n);
    const mutual = await started({ tls: { ...own, client } });
    await expect(withCaAlone(mutual, 2000)).rejects.toBeInstanceOf(EtcdError);
    expect(await (await mutual.connect()).count('a')).toBe(0n);
  });

  it('cluster.connect works with a server certificate for another host name', async () => {
    const cluster = await started({ tls: await ownCertificates(['etcd.local']) });
    expect(await (await cluster.connect()).count('a')).toBe(0n);
  });

  it('an invalid tls option is reported without showing the private key', async () => {
    const { client, ...own } = await ownCertificates(['localhost']);
    await expect(startCluster({ tls: { ...own, key: client.key } })).rejects.toThrow('not the private key of tls.cert');
    await expect(startCluster({ tls: { cert: own.cert } })).rejects.toThrow('tls.ca is missing');
    await expect(startCluster({ tls: { keys: 'SECRET' } as never })).rejects.toThrow(/^(?!.*SECRET)tls must be/);
  });
});

it.each(['generated', 'no client certificate', 'own'])(
  'connect() works with the environment variables that a sandbox provides: %s',
  async (tls) => {
    const sandbox = await startSandbox({
      size: 1,
      port: 0,
      dataDir: undefined,
      auth: true,
      tmpDir: tmpdir(),
      tls: true,
      clientCertAuth: tls !== 'no client certificate',
      ...(tls === 'own' && { certificates: await ownCertificates(['127.0.0.1']) }),
    });
    onTestFinished(() => sandbox.stop());
    expect(sandbox.env['ETCDCTL_CERT'] === undefined).toBe(tls === 'no client certificate');
    await using etcd = await connect({ env: sandbox.env, tls: { serverName: '127.0.0.1' }, timeoutMs: 30_000 });
    expect(await etcd.put('a', '')).toBe(2n);
  },
);
