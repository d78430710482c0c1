import { readFileSync } from 'node:fs';
import { beforeAll, expect, it } from 'vitest';
import { describeOnNode } from '../support/real-node/index.ts';

describeOnNode('the Dockerfile', { kind: 'docker' }, (node) => {
  beforeAll(async () => {
    await node.write('/root/image/Dockerfile', readFileSync('Dockerfile'));
    // Docker recognizes an archive by its content, so the test can save the time of the compression.
    await node.must(`mkdir /root/image/release
      tar -cf /root/image/release/etcdctl-0-linux-x64.tar.xz -C /opt/package/dist/standalone etcdctl`);
  });

  it.each([
    ['the classic builder', 0],
    ['BuildKit', 1],
  ])('in the image that %s makes, the user can write temporary files', async (_, buildKit) => {
    await node.must(`DOCKER_BUILDKIT=${buildKit} docker build --tag=image:${buildKit} /root/image`);
    // A sandbox keeps its certificates in a temporary folder.
    const result = await node.run(`docker run --rm --network=host image:${buildKit} sandbox --tls -- etcdctl put a 1`);
    expect(result, result.err).toMatchObject({ code: 0, out: 'OK\n' });
  });
});
