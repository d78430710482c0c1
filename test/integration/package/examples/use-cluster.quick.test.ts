// A vitest example: the tests of the file share one cluster, but never see each other's keys.
import { useCluster } from 'etcdctl';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';

const cluster = useCluster({ size: 3, data: { color: 'green' } }, { beforeAll, afterEach, afterAll });

test('a test can change keys and stop members of the shared cluster', async () => {
  await cluster().client().put('color').value('red');
  await cluster().client().put('size').value('large');
  const leader = await cluster().waitForLeader();
  await leader.kill();
  expect(await cluster().dump()).toEqual({ color: 'red', size: 'large' });
});

test('useCluster restores the initial keys and restarts stopped members before the next test', async () => {
  expect(await cluster().dump()).toEqual({ color: 'green' });
  expect(cluster().members.every(({ isRunning }) => isRunning)).toBe(true);
});
