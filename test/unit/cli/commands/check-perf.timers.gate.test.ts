import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient, type Stubs } from '../../../support/fakes/fake-client.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { bytes } from '../../../support/cli-sessions.ts';

const refused = new ClientError('rpc', 'etcdserver: too many requests');
const OWN_KEYS = { key: bytes('/p/'), range_end: bytes('/p0') };

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

async function check(kv: Stubs['kv'], io = fakeIo()) {
  const deleteRange = { header: { revision: 77n } };
  const client = fakeClient({ kv: { range: () => ({}), put: () => ({}), deleteRange, compact: {}, ...kv } });
  const run = { hasEnded: false };
  const result = runCli(['check', 'perf', '--prefix=/p/', '--auto-compact'], client, { io }).finally(
    () => (run.hasEnded = true),
  );
  while (!run.hasEnded) {
    await setImmediate();
    vi.advanceTimersByTime(50);
  }
  return { ...(await result), deleted: client.requests('kv.deleteRange'), compacted: client.requests('kv.compact') };
}

it.each<[string, Stubs['kv'], number, RegExp, bigint[]]>([
  ['the cluster keeps up', {}, 0, /Throughput is 15\d writes[^]*\nPASS\n$/, [77n]],
  ['the puts fail', { put: () => refused }, 1, /too many errors[^]*\nFAIL\n$/, [77n]],
  ['its keys stay behind', { deleteRange: refused }, 1, /Cleanup failed[^]*\nFAIL\n$/, []],
  ['the compaction fails', { compact: refused }, 1, /\nPASS\n$/, [77n]],
])('check perf gives the right verdict and exit code if %s', async (_, kv, code, out, revisions) => {
  expect(await check(kv)).toMatchObject({
    code,
    out: expect.stringMatching(out),
    deleted: [OWN_KEYS],
    compacted: revisions.map((revision) => ({ revision })),
  });
});

it('check perf deletes nothing if its prefix already has keys', async () => {
  expect(await check({ range: { kvs: [{ key: bytes('/p/a') }] } })).toMatchObject({ code: 3, deleted: [] });
});

it('an interrupted check perf deletes its keys, and neither compacts nor gives a verdict', async () => {
  const io = fakeIo();
  const put = (): object => {
    io.interrupt('SIGTERM');
    return {};
  };
  expect(await check({ put }, io)).toMatchObject({ code: 143, out: '', deleted: [OWN_KEYS], compacted: [] });
});
