/** `doctor --local` on a real node whose etcd works, and whose clients cannot reach it. */
import { expect, it } from 'vitest';
import { describeOnNode, GO_ETCDCTL } from '../support/real-node/index.ts';

interface Entry {
  readonly code: string;
  readonly edits?: readonly { readonly flag: string; readonly value: string }[];
}

describeOnNode('etcd in a container with a network of its own', { kind: 'docker' }, (node) => {
  const create = (flags: string): Promise<string> =>
    node.must(`docker ps --all --quiet | xargs -r docker rm --force
      docker run --detach --name=etcd --network=none --volume=data:/data etcd:1 etcd --data-dir=/data --advertise-client-urls=http://etcd:2379 ${flags}`);
  /** In the container's network, 127.0.0.2 stands for the address at which other containers would call. */
  const healthAt = (host: string): string =>
    `nsenter --net --target=$(docker inspect --format={{.State.Pid}} etcd) ${GO_ETCDCTL.docker} --endpoints=${host}:2379 --command-timeout=2s endpoint health`;

  it('doctor names a listener at the loopback address, and its edit lets other clients in', async () => {
    await node.install('node');
    await create('--listen-client-urls=http://127.0.0.1:2379');
    await node.until(healthAt('127.0.0.1'));
    expect((await node.run(healthAt('127.0.0.2'))).code).not.toBe(0);
    const { code, out } = await node.run('etcdctl --local doctor --write-out=json');
    const { checks }: { checks: Entry[] } = JSON.parse(out);
    const edits = checks.find((each) => each.code === 'client-port-local')?.edits ?? [];
    expect([code, edits.length], out).toEqual([1, 1]);
    await create(edits.map(({ flag, value }) => `--${flag}=${value}`).join(' '));
    await node.until(healthAt('127.0.0.2'));
  });
});
