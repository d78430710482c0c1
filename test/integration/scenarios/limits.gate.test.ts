/** The size limits of requests and responses. */
import { expect, it } from 'vitest';
import { openClient } from '../../../src/client/index.ts';
import { runPatiently } from '../../support/cli.ts';
import { refusal } from './harness/kit.ts';
import { describeTogether, type Scene } from './harness/scenario.ts';
import { op } from './harness/text.ts';

const MAX_REQUEST_BYTES = 1.5 * 1024 * 1024;
/** The bytes that a put of a short key adds to the size of its value. */
const OVERHEAD_BYTES = 64;

describeTogether('limits', {}, (scene: Scene) => {
  it('a request of 1.5 MiB is accepted, and a larger request is refused', async () => {
    const client = await scene.client();
    const fits = 'v'.repeat(MAX_REQUEST_BYTES - OVERHEAD_BYTES);
    await client.put('big', fits);
    expect(await client.value('big')).toHaveLength(fits.length);
    const before = await client.revision();
    const tooLarge = [3, 'etcdserver: request is too large'] as const;
    expect(await refusal(client.put('big', 'v'.repeat(MAX_REQUEST_BYTES)))).toEqual(tooLarge);
    const half = 'v'.repeat(MAX_REQUEST_BYTES / 2);
    expect(await refusal(client.txn({ success: [op.put('a', half), op.put('b', half)] }))).toEqual(tooLarge);
    expect(await client.revision()).toBe(before);
  });

  it('a request more than half a MiB above the size limit is rejected by gRPC without being read', async () => {
    const client = await scene.client();
    const [code, message] = await refusal(client.put('huge', 'v'.repeat(MAX_REQUEST_BYTES + 600 * 1024)));
    expect(code).toBe(8);
    expect(message).toMatch(/received message larger than max \(\d+ vs\. 2097152\)$/);
  });

  it('a response may be much larger than the request size limit', async () => {
    const client = await scene.client();
    const value = 'v'.repeat(1024 * 1024);
    for (let index = 0; index < 6; index++) await client.put(`large/${index}`, value);
    const { kvs } = await client.get('large/', { prefix: true });
    expect(kvs.map((each) => each.value.length)).toEqual(Array.from({ length: 6 }, () => value.length));
    await client.del('large/', { prefix: true });
  });

  it('etcdctl get prints a range that exceeds the size limit of a single response', async () => {
    const client = await scene.client();
    const name = (n: number): string => `range/${String(n).padStart(4, '0')}`;
    for (let from = 0; from < 1200; from += 60) {
      const puts = Array.from({ length: 60 }, (_, n) => op.put(name(from + n), String(n % 10).repeat(5000)));
      await client.txn({ success: puts });
    }
    const get = (...flags: string[]) =>
      runPatiently(['get', 'range/', '--prefix', `--endpoints=${scene.cluster.endpoints[0]}`, ...flags], openClient);
    for (const [format, limit] of [
      ['--write-out=simple', 2_500_000],
      ['--write-out=json', 5_500_000],
    ]) {
      const { code, out } = await get(`${format}`, `--max-recv-bytes=${limit}`);
      const whole = await get(`${format}`, '--limit=1200');
      expect(code).toBe(0);
      expect(out.length).toBeGreaterThan(6_000_000);
      expect(out === whole.out).toBe(true);
    }
    await client.del('range/', { prefix: true });
  });
});
