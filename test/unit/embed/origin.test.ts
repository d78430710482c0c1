import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Cluster, startCluster } from '../../../src/embed/index.ts';

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster.stop());

it.each([
  [undefined, 200],
  ['http://localhost:5173', 200],
  ['https://shop.localhost', 200],
  ['http://127.0.0.1:8080', 200],
  ['http://[::1]:3000', 200],
  ['https://shop.example', 403],
  ['http://localhost.example', 403],
  ['http://127.0.0.1.example:80', 403],
  ['null', 403],
])('a test cluster answers a write from the origin %s with the status %i', async (origin, status) => {
  await cluster.clear();
  const body = JSON.stringify({ key: btoa('a'), value: btoa('1') });
  const response = await fetch(`${cluster.endpoints[0]}/v3/kv/put`, {
    method: 'POST',
    body,
    headers: origin ? { origin } : {},
  });
  await response.text();
  expect([response.status, await cluster.dump()]).toEqual([status, status === 200 ? { a: '1' } : {}]);
});
