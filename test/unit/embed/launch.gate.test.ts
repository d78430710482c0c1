import fs from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startCluster } from '../../../src/embed/index.ts';
import { MemberNetwork } from '../../../src/embed/network/index.ts';
import { Member } from '../../../src/server/member/index.ts';
import { message } from '../../../src/server/raft/index.ts';

/** Makes both followers campaign, this many turns of the event loop after all members have published their names. */
function interruptStart(turns: number): () => void {
  const joins = vi.spyOn(MemberNetwork.prototype, 'join');
  const starts = vi.spyOn(Member, 'start');
  onTestFinished(() => void vi.restoreAllMocks());
  let published = 0;
  const campaign = (): void => {
    for (const [at, [{ id }, receiver]] of joins.mock.calls.entries()) {
      const member: Member = starts.mock.settledResults[at]!.value;
      if (member.leaderId !== member.id) receiver.message(message('MsgTimeoutNow', { to: id, from: id }));
    }
  };
  const after = (left: number): void => (left === 0 ? campaign() : void setImmediate(after, left - 1));
  return () => (++published === 3 ? queueMicrotask(() => after(turns)) : undefined);
}

it.each([0, 1, 2, 3])(
  'a cluster gets its auth and data if an election begins %i turns into its set-up',
  async (turns) => {
    const published = interruptStart(turns);
    await using cluster = await startCluster({
      size: 3,
      listen: false,
      heartbeatMs: 10,
      electionTimeoutMs: 100,
      startTimeoutMs: 50_000,
      auth: true,
      data: { color: 'green' },
      log: (event) => (event.message.startsWith('published local member') ? published() : undefined),
    });
    expect(cluster.credentials?.username).toBe('root');
    expect(await cluster.dump()).toEqual({ color: 'green' });
  },
);

it('a cluster on a virtual clock needs only one campaign, even if its disk stalls during that campaign', async () => {
  let stallEndMs = 0;
  let campaigns = 0;
  // A stalled call keeps a file operation pending, as a slow disk does.
  const afterStall = (go: () => void): void =>
    performance.now() < stallEndMs ? fs.stat('.', () => afterStall(go)) : go();
  for (const name of ['write', 'fdatasync'] as const) {
    const original = fs[name];
    const stalled = (...args: unknown[]): void => afterStall(() => Reflect.apply(original, fs, args));
    vi.spyOn(fs, name).mockImplementation(stalled);
  }
  onTestFinished(() => void vi.restoreAllMocks());
  await using cluster = await startCluster({
    size: 3,
    clock: 'virtual',
    storage: 'disk',
    listen: false,
    log: ({ message: text }) => {
      if (text.includes('became candidate') && ++campaigns === 1) stallEndMs = performance.now() + 700;
    },
  });
  expect([campaigns, cluster.leader?.name]).toEqual([1, 'm1']);
});
