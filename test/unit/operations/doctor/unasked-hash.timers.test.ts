/** When `doctor` compares the members' hashes although nobody has asked for it, and what may name a member. */
import { expect, it } from 'vitest';
import { sleep } from '../../../../src/base/index.ts';
import { type DoctorOptions, optionalChecks, runDoctor } from '../../../../src/operations/doctor/index.ts';
import { warning } from '../../../../src/operations/doctor/cause.ts';
import { dataDiffer } from '../../../../src/operations/doctor/causes/divergence.ts';
import { denied, finish, SimulatedCluster } from '../cluster/simulated-cluster.ts';

const roomy = (size = 3) => new SimulatedCluster(size).set({ status: { dbSizeQuota: 2_000_000_000n } });

async function hashCheck(cluster: SimulatedCluster, options: DoctorOptions = {}) {
  let [requests, running, mostAtOnce] = [0, 0, 0];
  for (const member of cluster.members) {
    const { hashKV } = member.before;
    member.before = {
      async hashKV(request) {
        requests++;
        mostAtOnce = Math.max(mostAtOnce, ++running);
        await sleep(10);
        running--;
        return hashKV?.(request);
      },
    };
  }
  const { isOk, results } = await finish(runDoctor(cluster.dependencies(), options));
  const { findings = [], skipped = [] } = results.find(({ check }) => check === 'hash') ?? {};
  const codes = [...new Set([...findings, ...skipped].map(({ code }) => code))];
  return { isOk, requests, mostAtOnce, codes, text: skipped[0]?.text, fix: findings[0]?.fix };
}

it('plain doctor asks one member at a time for its hash, and passes equal hashes', async () => {
  expect(await hashCheck(roomy())).toMatchObject({ isOk: true, requests: 3, mostAtOnce: 1, codes: [] });
});

it('plain doctor names the member whose hash differs twice, and replaces it through the other members', async () => {
  expect(await hashCheck(roomy().set({ hash: 2 }, 1))).toMatchObject({
    isOk: false,
    requests: 6,
    codes: ['data-differ'],
    fix: expect.stringMatching(/member replace 1 .*--only-endpoints=c2,c3$/),
  });
});

it('a difference that the second comparison does not repeat names no member', async () => {
  const cluster = roomy();
  const hashes = [2];
  cluster.m(3).before = { hashKV: () => (cluster.m(3).hash = hashes.shift() ?? 1) };
  expect(await hashCheck(cluster, { hash: true })).toMatchObject({ isOk: true, codes: [] });
});

it.each<[string, () => SimulatedCluster, DoctorOptions?]>([
  ['a large database', () => roomy().set({ size: 40_000_000n }, 2)],
  [
    'a failure of another check',
    () =>
      roomy()
        .with({ alarms: [{ memberID: 2n, alarm: 1 }] })
        .set({ state: 'down' }, 3),
  ],
  [
    'a lagging member',
    () => roomy().set({ revision: 49n, status: { raftAppliedIndex: 7000n, dbSizeQuota: 2_000_000_000n } }, 3),
  ],
  ['a run on a schedule', roomy, { isScheduled: true }],
  ['one tunnel', () => roomy().tunnel({ 2: 1, 3: 1 })],
])('with %s, plain doctor asks for no hash, and names the flag that does', async (_, cluster, options) => {
  expect(await hashCheck(cluster(), options)).toMatchObject({
    requests: 0,
    codes: ['not-compared'],
    text: expect.stringContaining('--hash'),
  });
  expect((await hashCheck(cluster(), { ...options, hash: true })).requests).toBeGreaterThan(0);
});

it('--skip=hash asks for no hash', async () => {
  const result = await hashCheck(roomy().set({ hash: 2 }, 3), { skip: ['hash'] });
  expect(result).toMatchObject({ isOk: true, requests: 0, codes: ['skip-requested'] });
});

it.each([false, true])('the voters are compared without the learner, and --hash is %s', async (hash) => {
  const result = await hashCheck(roomy(4).set({ isLearner: true }, 4), { hash });
  expect(result).toMatchObject({ isOk: true, requests: 3, codes: [] });
});

it('a mere warning about the disk does not turn the comparison off', async () => {
  const causes = [dataDiffer, warning('slow-wal-fsync', { summary: '', disk: () => ({ text: 'slow' }) })];
  expect(await hashCheck(roomy().set({ hash: 2 }, 1), { causes })).toMatchObject({ codes: ['data-differ'] });
});

it('the comparison that a missing permission prevents fails --strict only if it was demanded', async () => {
  const cluster = () => roomy().set({ before: { hashKV: denied } });
  const strict = { isStrict: true, skip: optionalChecks.filter((check) => check !== 'hash') };
  expect(await hashCheck(cluster(), strict)).toMatchObject({ isOk: true, codes: ['not-compared'] });
  expect(await hashCheck(cluster(), { ...strict, hash: true })).toMatchObject({ isOk: false });
});
