/** The three questions before a fix gives up data. test/slow/doctor/newest-data.ts follows such fixes on real etcd. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { StoredList } from '../../../../src/host/machine/facts/index.ts';
import { examine } from '../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import { HashKVResponse } from '../../../../src/protocol/wire/gen/rpc/maintenance.ts';
import { finish } from '../cluster/finish.ts';
import { etcdOf, failing, peersList, peerUrl, ports, stoppedNode, withThird } from './causes/scenes.ts';
import { memberOf, statusOf, up } from './facts.ts';
import { dataOf, three } from './node-facts.ts';

beforeEach(() => vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => vi.useRealTimers());

async function firstOf(facts: Facts) {
  const [first] = (await finish(examine(facts, ['hash', 'members', 'node']))).findings;
  const [before = '', ...changes] = first?.fix?.split(/data directory away|`mv /) ?? [];
  expect(changes, first?.fix).not.toEqual([]);
  return { text: first?.text, compares: before.includes('snapshot diff') };
}

const differing = (revision: bigint, changes: Partial<Facts> = {}): Facts =>
  withThird(up(3, { header: { member_id: 3n, revision } }), {
    hashes: async () =>
      [7, 7, 8].map((hash, at) => ({
        member: memberOf(at + 1),
        value: HashKVResponse.fromPartial({ hash, header: { revision: at === 2 ? revision : 500n } }),
      })),
    ...changes,
  })();

it('a member that differs and is ahead of the majority is called newer, and is compared first', async () => {
  expect(await firstOf(differing(503n))).toEqual({
    text: expect.stringContaining('m3 has newer data'),
    compares: true,
  });
});

it.each([499n, 500n])(
  'a member that differs at revision %s of 500 is replaced without a comparison',
  async (revision) => {
    expect(await firstOf(differing(revision))).toMatchObject({ compares: false });
  },
);

it('a member that differs is compared first if constant writes hide whether it is ahead', async () => {
  let revision = 500n;
  const facts = differing(500n, { statusOf: async () => statusOf(1, { header: { revision: revision++ } }) });
  expect(await firstOf(facts)).toEqual({
    text: expect.stringContaining('unknown which data is newer'),
    compares: true,
  });
});

const logged = (changes: Partial<StoredList>, restoredAt?: Date) =>
  dataOf(0n, {
    read: () => ({ kind: 'member', memberId: 1n, clusterId: 0n, restoredAt }),
    readList: () => ({ kind: 'list', members: three, isRemoved: false, isBlank: false, lastIndex: 5n, ...changes }),
  });

it.each([true, false])(
  'a member that the list lacks is compared unless its log holds its removal: %s',
  async (holdsRemoval) => {
    const facts = stoppedNode({ ...peersList(three.slice(1)), data: logged({ holdsRemoval }) })();
    expect(await firstOf(facts)).toMatchObject({ compares: !holdsRemoval });
  },
);

it.each([undefined, new Date(0)])(
  'a shorter log proves older data unless a restore has begun it: %s',
  async (restoredAt) => {
    const facts = { ...stoppedNode({ data: logged({}, restoredAt) })(), acknowledged: async () => 9n };
    expect(await firstOf(facts)).toMatchObject({ compares: restoredAt !== undefined });
  },
);

it.each([
  ['founded', 'm', false],
  ['restored', '', true],
])('another cluster that has never formed has data only after a restore: %s', async (_, name, compares) => {
  const members = three.map((member) => ({ ...member, name, clientURLs: [] }));
  expect(await firstOf(withThird(failing(3), ports({ [peerUrl(3)]: etcdOf(8n, members) }))())).toMatchObject({
    compares,
  });
});
