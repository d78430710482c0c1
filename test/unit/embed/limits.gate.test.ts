import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { firstKeys } from '../../../src/embed/data/first-keys.ts';
import { startCluster } from '../../../src/embed/index.ts';
import { Channel } from '../../../src/protocol/grpc/index.ts';
import { ResponseStream } from '../../../src/protocol/grpc/server/responses.ts';
import type { Init, TxnRequest } from '../../../src/protocol/wire/index.ts';
import { kv } from '../../../src/protocol/wire/services/kv.ts';
import { watch } from '../../../src/protocol/wire/services/watch.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

describe('the file of the option data', () => {
  const directory = temporaryFolder('limits-');
  const path = join(directory, 'data');

  it("a text file for startCluster's data option may be up to 64 MiB", async () => {
    // Not UTF-8, so that it is refused right after it has been read.
    writeFileSync(path, Buffer.from('a: \xff', 'latin1'));
    truncateSync(path, 64 * 1024 * 1024);
    await expect(firstKeys(path)).rejects.toThrow('is not UTF-8');
    truncateSync(path, 64 * 1024 * 1024 + 1);
    await expect(firstKeys(path)).rejects.toThrow('the file is larger than 64 MiB');
  });

  it("startCluster's data option refuses an endless file after reading only its first bytes", async () => {
    await expect(firstKeys('/dev/zero')).rejects.toThrow('does not start with a valid meta page');
  });

  it("startCluster's data option refuses a YAML file whose aliases expand beyond the size limit", async () => {
    const levels = Array.from({ length: 40 }, (_, at) => `k${at + 1}: &a${at + 1} [*a${at}, *a${at}]`);
    writeFileSync(path, ['k0: &a0 [x]', ...levels].join('\n'));
    await expect(firstKeys(path)).rejects.toThrow('with its aliases expanded is larger than 64 MiB');
  });
});

it('transactions may be nested as deeply as --max-txn-ops allows', async () => {
  const cluster = await startCluster();
  const { hostname: host, port } = new URL(cluster.endpoints[0]!);
  const channel = new Channel({ kind: 'tcp', host, port: Number(port) }, {});
  onTestFinished(async () => {
    channel.close();
    await cluster.stop();
  });
  const nested = (depth: number): Init<TxnRequest> => ({
    success: [depth === 1 ? { request_put: { key: Buffer.from('deep') } } : { request_txn: nested(depth - 1) }],
  });
  expect(await channel.unary(kv.txn, nested(128))).toMatchObject({ succeeded: true });
  expect(await channel.unary(kv.range, { key: Buffer.from('deep') })).toMatchObject({ count: 1n });
  await expect(channel.unary(kv.txn, nested(129))).rejects.toThrow('too many operations');
  await expect(channel.unary(kv.txn, nested(600))).rejects.toThrow('recursion limit');
});

it('watchers count towards the memory limit of their stream', async () => {
  const cluster = await startCluster();
  const { hostname: host, port } = new URL(cluster.endpoints[0]!);
  const channel = new Channel({ kind: 'tcp', host, port: Number(port) }, {});
  const report = vi.spyOn(ResponseStream.prototype, 'reportMemory');
  onTestFinished(async () => {
    report.mockRestore();
    channel.close();
    await cluster.stop();
  });
  const call = channel.open(watch.watch);
  await call.write({ create_request: { key: Buffer.alloc(100_000, 'k') } });
  await vi.waitFor(() => expect(report.mock.calls.at(-1)?.[0]()).toBeGreaterThan(100_000), 20_000);
});
