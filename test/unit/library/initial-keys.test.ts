/** A watch with `initial` reads most of the existing keys after it has resolved, so those reads must outlast faults too. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { runOffline } from '../../support/cli.ts';
import type { Link } from '../../support/servers/link.ts';
import { lastingPorts } from '../../support/servers/ports.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { linkTo, open, setUp } from '../../support/library.ts';

const TIMEOUT_MS = 1000;
/** More keys than the first page has. */
const KEYS = Array.from({ length: 30 }, (_, index) => `k${10 + index}`);

/** Starts a watch behind a proxy. The watch reads only its first page until the test begins to iterate. */
async function startWatch() {
  const { cluster, etcd: direct } = await setUp({ seed: 1 });
  for (const key of KEYS) await direct.put(key, '');
  const [port] = await lastingPorts(1);
  const { link, endpoints } = await linkTo(cluster, port);
  const etcd = await open({ endpoints, timeoutMs: TIMEOUT_MS });
  const stop = new AbortController();
  const start = () => etcd.watch({ prefix: 'k' }, { initial: true, signal: stop.signal });
  // A busy machine may need more than one attempt to start the watch within the short timeout.
  const changes = await vi.waitFor(start, { timeout: 60_000 });
  const keysUpTo = async (last: string): Promise<string[]> => {
    const keys: string[] = [];
    for await (const { key } of changes) {
      keys.push(key);
      if (key === last) break;
    }
    return keys;
  };
  return { cluster, direct, etcd, link, port, stop, keysUpTo };
}

it.each([
  ['sends nothing', (link: Link) => link.silence(() => true)],
  ['refuses connections', (link: Link) => link.close()],
])('a watch delivers all existing keys although the server %s for longer than the timeout', async (_, fail) => {
  const { cluster, direct, link, port, keysUpTo } = await startWatch();
  fail(link);
  const keys = keysUpTo('k99').catch(String);
  await direct.put('k99', '');
  await sleep(1.5 * TIMEOUT_MS);
  link.close();
  await linkTo(cluster, port);
  expect(await keys).toEqual([...KEYS, 'k99']);
});

it('a watch ends as compacted if the revision of its existing keys is compacted during an outage', async () => {
  const { cluster, direct, link, port, keysUpTo } = await startWatch();
  link.close();
  const failure = keysUpTo('k99').catch((error: unknown) => error);
  await direct.rpc.kv.compact({ revision: await direct.put('other', '') });
  await linkTo(cluster, port);
  expect(await failure).toMatchObject({ reason: 'compacted' });
});

it('a watch ends as compacted if the cluster is restored to a revision before its existing keys', async () => {
  const { link, port, keysUpTo } = await startWatch();
  link.close();
  const failure = keysUpTo('k99').catch((error: unknown) => error);
  await linkTo((await setUp({ seed: 1 })).cluster, port);
  expect(await failure).toMatchObject({ reason: 'compacted' });
});

it('a watch ends as compacted if a restore with --bump-revision has passed the revision of its existing keys', async () => {
  const { cluster, link, port, keysUpTo } = await startWatch();
  const dataDir = temporaryFolder('initial-keys-');
  const snapshot = join(dataDir, 'backup.db');
  writeFileSync(snapshot, await cluster.snapshot());
  link.close();
  const failure = keysUpTo('k99').catch((error: unknown) => error);
  const peerUrl = 'http://m1.invalid:2380';
  const member = ['--name=m1', `--initial-cluster=m1=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`];
  const flags = [...member, `--data-dir=${dataDir}/m1`, '--bump-revision=1000', '--mark-compacted'];
  expect(await runOffline('etcdutl', ['snapshot', 'restore', snapshot, ...flags])).toMatchObject({ code: 0 });
  const restored = await setUp({ storage: 'disk', dataDir });
  expect(await restored.etcd.put('k99', '')).toBeGreaterThan(1000n);
  await linkTo(restored.cluster, port);
  expect(await failure).toMatchObject({ reason: 'compacted' });
});

it.each(['signal', 'close'])('a watch that waits for more of its existing keys is ended by %s', async (how) => {
  const { etcd, link, stop, keysUpTo } = await startWatch();
  link.silence(() => true);
  const keys = keysUpTo('k99').catch(String);
  await sleep(50);
  if (how === 'signal') stop.abort();
  else await etcd.close();
  expect(await keys).toEqual(KEYS.slice(0, 8));
});
