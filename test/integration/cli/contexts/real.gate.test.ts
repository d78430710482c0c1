import { afterAll, beforeAll, expect, it } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { main } from '../../../../src/cli/main.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { Home } from '../../../support/home.ts';
import { shellQuote } from '../../../support/processes/run.ts';

describeEtcd('contexts of two clusters that require certificates', (release) => {
  const home = new Home();
  const clusters: EtcdCluster[] = [];

  beforeAll(async () => {
    clusters.push(...(await Promise.all([0, 1].map(() => startCluster({ release, transport: 'mtls' })))));
  });
  afterAll(async () => {
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  });

  const etcdctl = async (...argv: string[]): Promise<{ code: number; out: string; err: string }> => {
    const io = fakeIo({ env: { ...home.env, PATH: process.env['PATH'] ?? '' } });
    return { code: await main(etcdctlTree, argv, io), out: io.out(), err: io.err() };
  };

  it('a context that is created from a shell alias connects to the cluster of that alias', async () => {
    for (const [index, { credentials, endpoints }] of clusters.entries()) {
      const { client, caFile } = credentials!;
      const flags = `--key=${shellQuote(client.key)} --cert=${shellQuote(client.cert)} --cacert=${shellQuote(caFile)} --endpoints=${endpoints.join(',')}`;
      const alias = [
        `alias etcdctl="export ETCDCTL_API=3; etcdctl ${flags}"`,
        `alias etcdctl="kubectl exec -it -n kube-system etcd-master-1 -- etcdctl ${flags}"`,
      ][index]!;
      const { code, err } = await etcdctl('context', 'add', `c${index}`, alias);
      expect({ code, err }).toEqual({
        code: 0,
        err: index === 0 ? '' : expect.stringMatching(/^Not stored in the context: kubectl\b.*\n$/),
      });
      expect(await etcdctl('put', 'name', `c${index}`, `--context=c${index}`)).toMatchObject({ code: 0, out: 'OK\n' });
    }
    for (const name of ['c0', 'c1']) {
      await etcdctl('context', 'use', name);
      expect(await etcdctl('get', 'name', '--print-value-only')).toEqual({ code: 0, out: `${name}\n`, err: '' });
      expect(await etcdctl('endpoint', 'health', '--cluster')).toMatchObject({ code: 0 });
    }
  });

  it('a cluster refuses a client that has the certificate of another context', async () => {
    await etcdctl('context', 'use', 'c0');
    const [, other] = clusters;
    const flags = [`--endpoints=https://${other!.endpoints[0]}`, `--cacert=${other!.credentials!.caFile}`];
    const { code, err } = await etcdctl('get', 'name', ...flags, '--command-timeout=2s');
    expect({ code, err }).toEqual({ code: 1, err: expect.stringMatching(/certificate/) });
    expect(err).not.toContain('context c0');
  });
});
