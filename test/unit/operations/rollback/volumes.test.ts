import { expect, it } from 'vitest';
import { applyRollback, planRollback, type RollbackOptions } from '../../../../src/operations/rollback/index.ts';
import { ownerKeys } from '../../../../src/operations/object-guards/registry.ts';
import type { Init, RangeRequest } from '../../../../src/protocol/wire/index.ts';
import { denied } from '../../../support/fakes/key-store.ts';
import { ALL, text } from '../history/fake-store.ts';
import { WatchedStore } from './store.ts';
import { printedAs, warningOf } from '../../../support/advice.ts';

const PV = '/registry/persistentvolumes/v';
const PVC = '/registry/persistentvolumeclaims/n/c';
const SET = '/registry/statefulsets/n/s';
const NS = '/registry/namespaces/n';
const object = (key: string, metadata: object, more = {}) =>
  `${key}=${JSON.stringify({ apiVersion: 'v1', kind: 'K', metadata, ...more })}`;
const volume = (policy = 'Delete', uid = 'c1', phase = 'Bound') =>
  object(
    PV,
    {},
    {
      spec: { persistentVolumeReclaimPolicy: policy, claimRef: { namespace: 'n', name: 'c', uid } },
      status: { phase },
    },
  );
const claim = (more = {}) => object(PVC, { uid: 'c1', ...more });
const owned = { ownerReferences: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 's', uid: 's1' }] };
const set = object(SET, { uid: 's1', ...owned });
const terminating = { deletionTimestamp: 'now' };
const encrypted = `${PV}=k8s:enc:secretbox:v1:key:data`;
const lost = (key: string) =>
  `it depends on ${key.slice('/registry/'.length)}, which would be missing, terminating or unreadable`;

/** Plans to undo the changes in `since`. */
function plan(before: readonly string[], since: readonly string[], allowVolumeDeletion = false) {
  const store = new WatchedStore().write(...before, since.join(' '));
  const target = { kind: 'undo', revisions: [{ from: store.revision, to: store.revision }] } as const;
  return planRollback(
    { access: store.access() },
    {
      range: ALL,
      target,
      dropExpiredLeases: false,
      allowVolumeDeletion,
      allowTerminating: true,
      encryption: undefined,
    },
  );
}

it('within each phase, rollback writes objects before it deletes objects', async () => {
  const [copy, otherClaim] = ['/registry/pods/n/a', '/registry/persistentvolumeclaims/n/a'];
  const moved = [SET, PVC, object(copy, {}), object(otherClaim, {})];
  const { changes } = await plan([set, claim()], moved);
  expect(Array.from(changes, ({ key }) => text(key))).toEqual([SET, copy, PVC, otherClaim]);
});

it.each([
  ['a volume without its claim', [volume()], [PV], lost(PVC)],
  ['a recycled volume whose claim has another UID', [volume('Recycle'), claim({ uid: 'c2' })], [PV], lost(PVC)],
  ['the deletion of a bound claim', [volume()], [claim()], lost(PVC)],
  ['a terminating claim', [volume(), claim(terminating)], [PV, PVC], lost(PVC)],
  ['a claim without its owner', [volume(), claim(owned)], [PVC], lost(SET)],
  [
    'a claim without its second owner',
    [volume(), set, claim({ ownerReferences: [...owned.ownerReferences, { kind: 'Pod', name: 'p', uid: 'p1' }] })],
    [PVC],
    lost('/registry/pods/n/p'),
  ],
  ['the deletion of an owner', [volume(), claim(owned)], [set], lost(SET)],
  ['a released volume', [volume('Delete', 'c1', 'Released'), claim()], [PV], 'it would be Released'],
  [
    'a rebound volume',
    [volume(), claim()],
    [volume('Delete', 'c2'), claim({ uid: 'c2' })],
    'it is bound to another claim now',
  ],
  [
    'a terminating namespace',
    [volume(), claim(), object(NS, terminating)],
    [PVC],
    'the namespace n of its claim would be terminating',
  ],
  ['an encrypted volume', [encrypted], [PV], 'it cannot be decoded (see --encryption-config)'],
  ['a claim beside an encrypted volume', [encrypted], [claim()], 'it cannot be decoded (see --encryption-config)'],
])('to protect volumes, rollback refuses %s', async (_what, before, since, risk) => {
  await expect(plan(before, since)).rejects.toMatchObject({
    reason: 'unsafe-volumes',
    message: 'Kubernetes could delete the data of volumes: nothing was changed',
    details: printedAs([`${PV}: ${risk}`, expect.stringContaining('--allow-volume-deletion')]),
  });
  expect((await plan(before, since, true)).warnings).toContainEqual(warningOf(`${PV}: ${risk}`));
});

it('rollback finds volumes under a prefix other than /registry/', async () => {
  const moved = (line: string) => line.replace('/registry/', '/kubernetes.io/');
  await expect(plan([moved(volume())], [moved(PV)])).rejects.toThrow('could delete');
  await expect(plan([moved(volume())], [moved(claim())])).rejects.toThrow('could delete');
});

it.each([
  [
    'objects by age, then claims, then volumes',
    [volume(), claim(owned), set, '/registry/pods/n/p=1'],
    [PV, PVC, SET, '/registry/pods/n/p'],
    [SET, '/registry/pods/n/p', PVC, PV],
  ],
  ['the deletion of a volume before that of its claim', [], [volume(), claim()], [PV, PVC]],
  ['Retain before the deletion of the claim', [volume('Retain')], [volume(), claim()], [PV, PVC]],
  ['Delete after the claim', [volume(), claim()], [volume('Retain'), PVC], [PVC, PV]],
  ['a retained volume after its claim', [volume('Retain'), claim()], [PV, PVC], [PVC, PV]],
  ['an unbound volume', [volume('Delete', '')], [PV], [PV]],
  ['a value that is no object', [`${PV}=text`], [PV], [PV]],
  ['keys unrelated to a released volume', [volume('Delete', 'c1', 'Released'), object(NS, terminating)], [set], [SET]],
  ['keys unrelated to an encrypted volume', [encrypted, claim()], [set], [SET]],
])('rollback writes %s', async (_what, before, since, order) => {
  const { changes, warnings } = await plan(before, since);
  expect([...changes].map(({ key }) => text(key))).toEqual(order);
  expect(warnings).toEqual(
    order.length > 1 ? [warningOf(expect.stringContaining('stop kube-controller-manager'))] : [],
  );
});

it.each([
  ['Policy', 'policies'],
  ['Gateway', 'gateways'],
  ['Prometheus', 'prometheuses'],
  ['System', 'systems'],
])('ownerKeys returns the possible keys of an owner of kind %s', (kind, plural) => {
  expect(ownerKeys({ apiVersion: 'g/v1', kind, name: 'o' }, 'n')).toEqual([
    `${plural}/n/o`,
    `${plural}/o`,
    `g/${plural}/n/o`,
    `g/${plural}/o`,
  ]);
});

const toRevision2 = (store: WatchedStore, more: Partial<RollbackOptions> = {}, access = store.access()) => {
  const options = { range: ALL, dropExpiredLeases: false, allowVolumeDeletion: false, encryption: undefined };
  return planRollback({ access }, { ...options, target: { kind: 'revision', revision: 2n }, ...more });
};

/** Returns cluster access for a user who may not read volumes. */
async function restricted(store: WatchedStore) {
  const access = store.access();
  const whole = await access.client();
  const guarded =
    <Response>(read: (request: Init<RangeRequest>) => Promise<Response>) =>
    (request: Init<RangeRequest>) =>
      text(request.key).includes('persistentvolumes') ? Promise.reject(denied()) : read(request);
  const kv = { ...whole.kv, range: guarded(whole.kv.range), packedRange: guarded(whole.kv.packedRange) };
  const client = { ...whole, kv };
  return { ...access, connect: async () => client };
}

it('rollback needs no permission to read volumes if the keys under /registry/ are not Kubernetes objects', async () => {
  const store = new WatchedStore().write('/registry/services/a=1 /registry/services/b={}', '/registry/services/a=2');
  expect(await toRevision2(store, {}, await restricted(store))).toMatchObject({ changes: { length: 1 }, warnings: [] });
});

it('rollback refuses to change an object without permission to read volumes, unless the risk is accepted', async () => {
  const store = new WatchedStore().write('a=1', set);
  const unchecked = 'volumes were not checked: this user may not read all objects under /registry/';
  await expect(toRevision2(store, {}, await restricted(store))).rejects.toMatchObject({
    details: printedAs([unchecked, expect.stringContaining('--allow-volume-deletion')]),
  });
  expect((await toRevision2(store, { allowVolumeDeletion: true }, await restricted(store))).warnings).toEqual([
    warningOf(unchecked),
  ]);
});

it("rollback does not restore a PersistentVolume if it had to skip the volume's claim", async () => {
  const store = new WatchedStore().write(`${volume()} ${claim()}`, `${PV} ${PVC}`);
  const planned = await toRevision2(store, { skipConflicts: true });
  const { state } = store.write(claim({ uid: 'c2' }));
  expect((await applyRollback(planned)).stop?.error).toMatchObject({ reason: 'unsafe-volumes' });
  expect(store.state).toBe(state);
});
