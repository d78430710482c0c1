/** `doctor --local` on a node whose clients fail, although no member can be asked there. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { DockerHost } from '../../../support/host/docker-host.ts';
import { manifest } from '../../../support/host/node-layouts.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { startCluster } from '../../../../src/embed/index.ts';

async function doctor(root: NodeRoot) {
  const { code, out, err } = await runCli(['doctor', '--local', `--local-root=${root.path}`, '-w=json'], undefined);
  const { checks, time }: { checks: { fix?: string }[]; time: string } = JSON.parse(out);
  return { code, err, time, withFix: checks.filter(({ fix }) => fix !== undefined) };
}

/** A node with an API server and no member. The etcd that the API server names accepts connections until `end`. */
async function withExternalEtcd() {
  const server = createServer((socket) => socket.destroy());
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  const url = `http://127.0.0.1:${typeof address === 'object' ? address?.port : ''}`;
  return { root: withApiServer(url), url, end: () => once(server.close(), 'close') };
}

function withApiServer(url: string): NodeRoot {
  const pod = manifest('kube-apiserver', [
    { name: 'kube-apiserver', command: ['kube-apiserver', `--etcd-servers=${url}`] },
  ]);
  return new NodeRoot({ '/etc/kubernetes/manifests/kube-apiserver.yaml': pod });
}

async function urlOfEtcd(): Promise<string> {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  return cluster.endpoints[0]!;
}

it("doctor fails if the API server's URL has another scheme than the etcd that listens there", async () => {
  const { withFix } = await doctor(withApiServer((await urlOfEtcd()).replace('http:', 'https:')));
  expect(withFix).toMatchObject([
    { level: 'fail', code: 'api-server-without-etcd', text: expect.stringContaining('TLS') },
  ]);
});

it("on a node without a member, doctor fails if the API server's external etcd is gone", async () => {
  const { root, url, end } = await withExternalEtcd();
  await end();
  expect(await doctor(root)).toMatchObject({
    code: 1,
    time: expect.any(String),
    withFix: [{ level: 'fail', code: 'api-server-without-etcd', values: { servers: url } }],
  });
});

it("on a node without a member, doctor says how to examine the API server's external etcd if it is there", async () => {
  const url = await urlOfEtcd();
  expect(await doctor(withApiServer(url))).toMatchObject({
    code: 1,
    withFix: [],
    err: expect.stringContaining(`doctor --only-endpoints=${url}`),
  });
});

it('doctor names an etcd that listens only at the loopback address of its container, behind a published port', async () => {
  const host = new DockerHost();
  const url = 'http://127.0.0.1:2379';
  host.container('milvus-etcd', {
    config: { Path: 'etcd', Args: [`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`] },
  });
  expect(await doctor(host)).toMatchObject({
    code: 1,
    withFix: [
      {
        level: 'fail',
        code: 'client-port-local',
        edits: [{ flag: 'listen-client-urls', value: 'http://0.0.0.0:2379' }],
      },
    ],
  });
});
