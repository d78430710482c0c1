/** How the engine merges and orders the findings of real causes. */
import { describe, expect, it } from 'vitest';
import { catalogue } from '../../../../src/operations/doctor/catalogue.ts';
import type { FindingCode } from '../../../../src/operations/doctor/codes.ts';
import { diagnose, examine } from '../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import type { Volume } from '../../../../src/host/machine/facts/local-node.ts';
import { type Found, merge } from '../../../../src/operations/doctor/ranking.ts';
import { type CheckName, hasPassed } from '../../../../src/operations/doctor/report.ts';
import {
  etcdOf,
  noPeerAnswers,
  peerUrl,
  ports,
  servingNode,
  silentNode,
  stoppedNode,
  withoutService,
} from './causes/scenes.ts';
import { factsOf, memberOf, up } from './facts.ts';
import { dataOf, nodeOf, settingsOf } from './node-facts.ts';

/** The findings in the order of the report, without the findings that only say that no endpoint answers. */
const linesOf = async (facts: Facts, ...checks: CheckName[]): Promise<string[]> =>
  (await examine(facts, checks)).findings
    .filter(({ code }) => code !== 'no-answer')
    .map(({ level, code, member = 'cluster' }) => `${level} ${code} ${member}`);

describe('a cause that two checks find', () => {
  it('a cause appears once, in the more exact check, with the worse of the two levels', async () => {
    const members = [memberOf(1, { peerURLs: ['http://10.0.0.1:2380'] })];
    const data = dataOf(0n, { readList: () => ({ kind: 'list', members, isRemoved: false, isBlank: false }) });
    const settings = settingsOf({ 'initial-cluster': undefined });
    const facts = {
      ...withoutService({ [peerUrl(1)]: etcdOf(0n, members) })(),
      node: nodeOf({ settings, process: settings, data }),
    };
    expect(await linesOf(facts, 'node')).toEqual(['warn peer-url-differs m1']);
    expect(await linesOf(facts, 'members')).toEqual(['fail peer-url-differs m1']);
    const { findings } = await examine(facts, ['members', 'node']);
    expect(findings.filter(({ code }) => code === 'peer-url-differs')).toMatchObject([
      { check: 'node', level: 'fail' },
    ]);
  });

  it.each([
    ['fail', 'warn', 'fail'],
    ['unknown', 'warn', 'unknown'],
    ['warn', 'unknown', 'unknown'],
    ['fail', 'unknown', 'fail'],
  ] as const)('the levels %s and %s of one cause merge into %s', (exact, other, merged) => {
    const found = { code: 'data-differ', subject: memberOf(1), text: '' };
    const findings = [
      { ...found, check: 'hash', level: exact },
      { ...found, check: 'lag', level: other },
    ] as Found[];
    expect(merge(findings)).toMatchObject([{ check: 'hash', level: merged }]);
  });

  it('a check does not count as passed if another check reports its finding', async () => {
    const facts = factsOf([up(1), up(2), up(3, { header: { member_id: 3n, revision: 499n } })]);
    const { findings, results } = await examine(facts, ['lag', 'hash']);
    expect(findings).toMatchObject([{ check: 'hash', code: 'data-differ', member: 'm3' }]);
    expect(results[0]).toMatchObject({ findings: [], skipped: [{ code: 'reported-elsewhere' }], measured: [] });
    expect(results.filter(hasPassed)).toEqual([]);
  });

  it('a cause that two checks find in different members appears for each member', async () => {
    const states = [up(1, {}, { peerURLs: [peerUrl(9)] }), up(2), up(3, {}, { peerURLs: ['https://localhost:2380'] })];
    const facts = { ...servingNode({}, states)(), ...ports({ [peerUrl(3)]: etcdOf(0n) }) };
    expect(await linesOf(facts, 'members', 'node')).toEqual(['fail peer-url-differs m1', 'fail peer-url-differs m3']);
  });
});

const stoppedWithFree = (freeBytes: number): Facts => {
  const volume: Volume = {
    path: '/var/lib/etcd',
    totalBytes: 1e10,
    freeBytes,
    hasFreeInodes: true,
    isInMemory: false,
    databaseBytes: 1e6,
    walBytes: 0,
    spaceUsers: () => [],
  };
  return stoppedNode({ data: dataOf(0n, { volumes: () => [volume] }) })();
};

describe('the order of findings', () => {
  const sized = (id: number, megabytes: bigint, inUse: bigint) =>
    up(id, { dbSize: megabytes * 1_000_000n, dbSizeInUse: inUse * 1_000_000n });

  it('a warning that is a cause comes before a failure that is its symptom', async () => {
    expect(await linesOf(factsOf([sized(1, 1950n, 100n)]), 'quota', 'space')).toEqual([
      'warn space-reclaimable m1',
      'fail quota-nearly-full m1',
    ]);
  });

  it('a cause in one member does not come before a failure of another member', async () => {
    expect(await linesOf(factsOf([sized(1, 1000n, 100n), sized(2, 1950n, 1950n)]), 'space', 'quota')).toEqual([
      'fail quota-nearly-full m2',
      'warn space-reclaimable m1',
    ]);
  });

  it('the mild form of a cause neither replaces a failure nor comes before it', async () => {
    expect(await linesOf(stoppedWithFree(4e8), 'node')).toEqual(['fail member-stopped m1', 'warn disk-nearly-full m1']);
  });
});

describe('a symptom that is a last resort', () => {
  const foundOnNode = (code: FindingCode, id: number): Found => ({
    check: 'node',
    code,
    level: 'fail',
    text: code,
    subject: memberOf(id),
    cause: catalogue.find((cause) => cause.code === code)!,
  });
  const codesAfterMerge = (...found: Found[]) => merge(found).map(({ code }) => code);

  it("a last resort is left out if the member's node shows a failure that explains it", async () => {
    expect(await linesOf(stoppedWithFree(0), 'node')).toEqual(['fail disk-nearly-full m1']);
  });

  it('a last resort stays if the failure on its node does not explain it', () => {
    expect(codesAfterMerge(foundOnNode('peers-behind-proxy', 1), foundOnNode('member-stopped', 1))).toHaveLength(2);
  });

  // A run examines only one node, so this test gives the findings of two members to the merge itself.
  it('a last resort is left out only for a failure in the same member', () => {
    const stopped = foundOnNode('member-stopped', 1);
    expect(codesAfterMerge(foundOnNode('port-in-use', 1), stopped)).toEqual(['port-in-use']);
    expect(codesAfterMerge(foundOnNode('port-in-use', 2), stopped)).toEqual(['port-in-use', 'member-stopped']);
    expect(codesAfterMerge({ ...foundOnNode('port-in-use', 1), subject: undefined }, stopped)).toHaveLength(2);
  });

  it('a last resort stays if only a remote check explains it', async () => {
    const facts = {
      ...silentNode({ ...noPeerAnswers, process: settingsOf() })(),
      leaderGauges: async () => new Map([['m1', false]]),
    };
    expect(await linesOf(facts, 'members', 'node')).toEqual(['fail no-leader m1', 'fail peers-unreachable m1']);
  });
});

it('a detector that throws makes its check unknown, fails the run, and hides no other finding', async () => {
  const facts = factsOf([up(1), up(2, { version: '3.6.18' })], {
    peer: async () => etcdOf(0n),
    peerClock: () => Promise.reject(new Error('broken')),
  });
  expect(await diagnose(facts, { checks: ['members', 'versions'] }, 0)).toMatchObject({
    isOk: false,
    findings: [
      { check: 'versions', level: 'warn', code: 'versions-differ' },
      { check: 'members', level: 'warn', code: 'even-voters' },
      { check: 'members', level: 'unknown', code: 'not-checked', text: 'broken' },
    ],
  });
});
