import type { Facts } from '../../../../../src/operations/doctor/evidence/facts.ts';
import { HashKVResponse } from '../../../../../src/protocol/wire/gen/rpc/maintenance.ts';
import { denied } from '../../cluster/simulated-cluster.ts';
import { memberOf, up, withoutList } from '../facts.ts';
import { describeCause } from './describe-cause.ts';
import { cluster, failing, fails, grouped, isUnknown, neverStarted, viewOf, withThird } from './scenes.ts';

describeCause('no-answer', {
  checks: ['members', 'quota'],
  reports: { 'endpoints that all refuse connections': [withoutList, { ...fails(), check: 'members' }] },
  ignores: {
    'an endpoint that answers, but denies the request': () => withoutList({ listError: denied() }),
    'a cluster of which only one member answers': cluster([up(1), failing(2), failing(3)]),
  },
});

describeCause('not-checked', {
  checks: ['quota'],
  reports: { 'a member that does not answer': [withThird(failing(3)), isUnknown('m3')] },
  ignores: {
    'a member that was never started': withThird(neverStarted(3)),
    'a member that only this host cannot reach': withThird(failing(3, { connection: { witness: 'm1', isUp: true } })),
  },
});

describeCause('permission-denied', {
  checks: ['members', 'objects'],
  reports: {
    'a member that denies its status': [withThird(failing(3, { problem: 'denied', error: denied() })), isUnknown('m3')],
    'an endpoint that denies the member list': [() => withoutList({ listError: denied() }), isUnknown()],
    'objects that the user may not read': [
      cluster(undefined, { objects: async () => denied() }),
      { ...isUnknown(), check: 'objects' },
    ],
  },
  ignores: { 'a member that does not answer': withThird(failing(3)), 'endpoints that do not answer': withoutList },
});

const withoutMetrics = (isRuledOut: boolean) =>
  cluster(undefined, { metrics: async () => [{ state: up(2), metrics: { error: 'no page', isRuledOut } }] });

describeCause('metrics-unreadable', {
  checks: ['disk'],
  reports: { 'metrics that time out': [withoutMetrics(false), isUnknown('m2')] },
  ignores: { 'a member that is set up to serve its metrics elsewhere': withoutMetrics(true) },
});

const hashOf = (id: number, hash = 7) => ({
  member: memberOf(id),
  value: HashKVResponse.fromPartial({ hash }),
});
const firstTwo = [hashOf(1), hashOf(2)];
const withThirdHash = (third: Awaited<ReturnType<Facts['hashes']>>[number]) =>
  cluster(undefined, { hashes: async () => [...firstTwo, third] });

describeCause('hash-unavailable', {
  checks: ['hash'],
  reports: {
    'a member that fails the request': [
      withThirdHash({ member: memberOf(3), error: 'context deadline exceeded' }),
      isUnknown('m3'),
    ],
    'a member that only this host cannot reach': [
      withThird(failing(3, { connection: { witness: 'm1', isUp: true } }), { hashes: async () => firstTwo }),
      isUnknown('m3'),
    ],
  },
  ignores: { 'a member that was never started': withThird(neverStarted(3), { hashes: async () => firstTwo }) },
});

describeCause('hashes-not-comparable', {
  checks: ['hash'],
  reports: { 'endpoints in two clusters': [grouped([viewOf(1)], [viewOf(2)]), isUnknown()] },
  ignores: { 'different hashes after the same compaction': withThirdHash(hashOf(3, 8)) },
});
