/** The two commands before a reboot. test/integration/cli/health judges the check on real etcd. */
import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../../src/client/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient, type Stubs } from '../../../../support/fakes/fake-client.ts';
import { clients, down, healthyAs, refused, voters } from './health-stubs.ts';

const status = (id: bigint, leader = 1n, raftAppliedIndex = 9n) => ({
  header: { member_id: id },
  version: '3.6.0',
  leader,
  raftAppliedIndex,
});

describe('endpoint health --quorum --without', () => {
  const check = (member: string, stubs: Record<string, Stubs>, names = ['m1', 'm2', 'm3']) => {
    const sound = Object.fromEntries(names.map((name) => [name, healthyAs(BigInt(name.slice(1)))]));
    const first = {
      ...healthyAs(1n),
      ...voters(...names),
      maintenance: { ...healthyAs(1n).maintenance, status: status(1n) },
    };
    const argv = [
      'endpoint',
      'health',
      '--quorum',
      ...member.split(' ').map((each) => `--without=${each}`),
      '--endpoints=m1',
    ];
    return runCli(argv, clients({ ...sound, m1: first, ...stubs }));
  };

  it.each([
    ['m1', {}, 0],
    ['3', { m3: down }, 0],
    ['m1', { m3: down }, 1],
    ['m1', { m3: healthyAs(2n) }, 1],
    // `--quorum` alone passes here, because the read at m1 proves a quorum.
    ['m1', { m2: down, m3: down }, 1],
  ])('the check without %s needs proof for both other members: case %#', async (member, stubs, code) => {
    expect(await check(member, stubs)).toMatchObject({ code });
  });

  const FIVE = ['m1', 'm2', 'm3', 'm4', 'm5'];
  const withStatus = (id: bigint) => ({
    ...healthyAs(id),
    maintenance: { ...healthyAs(id).maintenance, status: status(id) },
  });

  it.each([
    ['m2', {}, undefined, 0, 'm2 may stop: the other members keep the quorum'],
    ['m2 2', {}, undefined, 0, 'm2 may stop: the other members keep the quorum'],
    ['m1', {}, undefined, 0, 'm1 may stop if the other members reach each other'],
    ['m2', { m3: down }, undefined, 1, 'm2 must not stop'],
    ['m2 m3', {}, undefined, 1, 'm2 and m3 must not stop together'],
    ['m2 m3', {}, FIVE, 0, 'm2 and m3 may stop: the other members keep the quorum'],
    ['m2 m3', { m5: down }, FIVE, 1, 'm2 and m3 must not stop together'],
    ['m3 m2', { m5: down }, FIVE, 1, 'm3 and m2 must not stop together'],
  ])('the last line says whether %s may stop: case %#', async (member, stubs, names, code, line) => {
    const others = Object.fromEntries(FIVE.slice(1).map((name) => [name, withStatus(BigInt(name.slice(1)))]));
    const run = await check(member, { ...others, ...stubs }, names);
    expect([run.code, (code === 0 ? run.out : run.err).trim().split('\n').at(-1)?.trim()]).toEqual([code, line]);
  });

  it.each([[['m1']], [['m1', 'm2']]])('the cluster %j never passes, and the error says why', async (names) => {
    expect(await check('m1', {}, names)).toMatchObject({
      code: 1,
      err: expect.stringContaining('needs every voting member'),
    });
  });

  it.each(['m9', 'abc'])('the unknown member %s is an error that lists the members', async (member) => {
    expect(await check(member, {})).toMatchObject({ code: 1, err: expect.stringMatching(/no member has[^]*3 m3/) });
  });

  it.each([[['--without=m1']], [['--quorum', '--without=']], [['--quorum', '--without=', '--without=m1']]])(
    'the flags %j are refused',
    async (flags) => {
      const { code, err } = await runCli(['endpoint', 'health', ...flags], fakeClient({}));
      expect(code).not.toBe(0);
      expect(err).toContain('--without');
    },
  );
});

describe('move-leader --from', () => {
  const member = (id: bigint, applied = 9n, range: object = {}): Stubs => ({
    kv: { range },
    maintenance: { status: status(id, 1n, applied) },
  });
  const gone: Stubs = { maintenance: { status: refused } };

  async function move(from: string, m2: Stubs, m3: Stubs, leader = 1n) {
    const first = fakeClient({
      ...voters('m1', 'm2', 'm3'),
      maintenance: { status: status(1n, leader), moveLeader: {} },
    });
    const others = clients({ m2, m3 });
    const { code } = await runCli(['move-leader', `--from=${from}`, '--endpoints=m1'], (config) =>
      config.endpoints[0] === 'm1' ? first : others(config),
    );
    return { code, moves: first.requests('maintenance.moveLeader') };
  }

  it('a second, different member is refused before any connection', async () => {
    const { code, err } = await runCli(['move-leader', '--from=m1', '--from=m2'], undefined);
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining('takes only one value') });
  });

  it('a member that does not lead needs no move, and no other member is asked', async () => {
    expect(await move('m2', {}, {})).toEqual({ code: 0, moves: [] });
  });

  it.each([
    ['is least behind', member(2n, 8n), member(3n)],
    ['answers', gone, member(3n, 1n)],
    ['serves a read', member(2n, 9n, new ClientError('rpc', 'etcdserver: permission for nothing')), member(3n, 1n)],
  ])('the leader hands over to the voter that %s', async (_, m2, m3) => {
    expect(await move('m1', m2, m3)).toEqual({ code: 0, moves: [{ targetID: 3n }] });
  });

  it('the command fails for an unknown member, without a successor, and without a leader', async () => {
    const runs = [move('abc', {}, {}), move('m1', gone, gone), move('m2', {}, {}, 0n)];
    for (const run of runs) expect(await run).toEqual({ code: 1, moves: [] });
  });
});
