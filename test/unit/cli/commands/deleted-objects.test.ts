// @also mutation
import { describe, expect, it } from 'vitest';
import { runCli, runOffline } from '../../../support/cli.ts';
import { stream } from '../../../support/fakes/fake-client.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { printedArguments, printedCommands } from '../../../support/printed-commands.ts';
import { History } from '../../../support/offline/history.ts';
import { WatchedStore } from '../../operations/rollback/store.ts';
import { databaseOf, withDigest } from '../../../support/offline/scratch.ts';

const NAMESPACE = '/registry/namespaces/shop';
const MAP = '/registry/configmaps/shop/settings';
const SECRET = '/registry/secrets/shop/login';
const CLAIM = '/registry/persistentvolumeclaims/shop/data';
const kinds: Record<string, string> = {
  namespaces: 'Namespace',
  configmaps: 'ConfigMap',
  secrets: 'Secret',
  pods: 'Pod',
  events: 'Event',
  persistentvolumeclaims: 'PersistentVolumeClaim',
};

/** A write in the notation of FakeStore, in which a key without a value is a deletion. */
function put(key: string, more = {}, rest = {}): string {
  const [, , resource = '', ...names] = key.split('/');
  const metadata = { name: names.at(-1), ...(names.length > 1 && { namespace: names[0] }), ...more };
  return `${key}=${JSON.stringify({ apiVersion: 'v1', kind: kinds[resource], metadata, ...rest })}`;
}
const ending = (key: string): string => put(key, { deletionTimestamp: '2025-01-01T00:00:00Z' });
const deletion = [ending(NAMESPACE), NAMESPACE];
const claim = put(CLAIM, { uid: 'u1' }, { spec: { volumeName: 'v' } });

async function onCluster(store: WatchedStore, args: readonly string[]) {
  const client = await store.access().client();
  return runCli([...args], () => client);
}

function snapshotOf(writes: readonly string[]): string {
  const history = new History();
  for (const [key = '', value] of writes.map((write) => write.split('='))) history.commit([[key, value]]);
  return new NodeRoot().put('/s.db', withDigest(databaseOf(history)));
}

/** The first write has revision 2. */
const readers = {
  get: (writes: readonly string[], ...args: string[]) =>
    onCluster(new WatchedStore().write(...writes), ['get', ...args]),
  'snapshot get': (writes: readonly string[], ...args: string[]) =>
    runOffline('etcdutl', ['snapshot', 'get', snapshotOf(writes), ...args]),
};

const rollback = (store: WatchedStore, ...args: string[]) =>
  onCluster(store, ['rollback', '--yes', `--undo-rev=${store.revision}`, ...args]);

/** Revision 4 has all objects, and revision 6 is the last before the namespace's deletion. */
const oneByOne = [put(NAMESPACE), put(MAP), put(SECRET), MAP, SECRET, ...deletion];
const BOTH =
  'revision 6 lacks objects that were deleted shortly before their namespace: secrets/login (last in revision 5), configmaps/settings (last in revision 4)';

describe('objects that were deleted shortly before their namespace', () => {
  it.each([0n, 4n])('rollback names them, and the revision that has them (compacted at %s)', async (compacted) => {
    const { err } = await rollback(Object.assign(new WatchedStore().write(...oneByOne), { compacted }));
    expect(err).toContain(BOTH);
    expect(err).toContain('to restore them too, use --rev=4 instead of --rev=6');
  });

  it('rollback --from finds them in the history of the snapshot', async () => {
    const { err } = await rollback(new WatchedStore().write(...oneByOne), `--from=${snapshotOf(oneByOne)}`);
    expect(err).toContain(BOTH);
    expect(err).toContain('kubectl get pv');
  });

  it('rollback gives the revision before the finalizers of such an object began to run', async () => {
    const { err } = await rollback(new WatchedStore().write(put(NAMESPACE), claim, ending(CLAIM), CLAIM, ...deletion));
    expect(err).toContain('use --rev=3 instead of --rev=5');
  });

  it('rollback does not suggest a revision that lacks a newer object', async () => {
    const writes = [put(NAMESPACE), put(MAP), MAP, put(SECRET)];
    const kept = await rollback(new WatchedStore().write(...writes, ...deletion));
    expect(kept.err).toContain('configmaps/settings (last in revision 3)');
    expect(kept.err).not.toContain('instead of --rev');
    const deleted = await rollback(new WatchedStore().write(...writes, SECRET, ...deletion));
    expect(deleted.err).toContain('to restore the first 1 too, use --rev=5 instead of --rev=6');
  });

  const POD = '/registry/pods/shop/web-1';
  const EVENT = '/registry/events/shop/e';
  const OTHER = '/registry/secrets/other/login';
  it.each([
    ['Pod of a controller', [put(POD, { ownerReferences: [{ controller: true, kind: 'ReplicaSet' }] }), POD]],
    ['event', [put(EVENT), EVENT]],
    ['object of another namespace', [put(OTHER), OTHER]],
    ['object that was created again', [put(MAP), MAP, put(MAP)]],
    ['object of an earlier namespace of that name', [put(MAP), ending(NAMESPACE), MAP, NAMESPACE, put(NAMESPACE)]],
  ])('rollback does not warn about a deleted %s', async (_kind, writes) => {
    const { err } = await rollback(new WatchedStore().write(put(NAMESPACE), ...writes, ...deletion));
    expect(err).toContain('--manifest');
    expect(err).not.toMatch(/shortly|could not read/);
  });

  it('get --manifest prints the manifests, and says so if it cannot read the history', async () => {
    const store = new WatchedStore().write(...oneByOne);
    const client = await store
      .access({ watch: { watch: () => stream([{ events: [], canceled: true, cancelReason: 'no' }]) } })
      .client();
    const { code, out, err } = await runCli(['get', '--namespace=shop', '--manifest', '--rev=6'], () => client);
    expect([code, out, err]).toEqual([
      0,
      expect.stringContaining('kind: Namespace'),
      expect.stringContaining('could not read the history'),
    ]);
  });
});

describe.each(Object.entries(readers))('the history in %s --manifest', (name, read) => {
  const whole = ['--namespace=shop', '--manifest'];

  it(`${name} warns only at a revision that lacks the objects that were deleted before the namespace`, async () => {
    expect(await read(oneByOne, ...whole, '--rev=6')).toMatchObject({ code: 0, err: expect.stringContaining(BOTH) });
    expect(await read(oneByOne, ...whole, '--rev=4')).toMatchObject({ code: 0, err: '' });
  });

  it(`${name} does not warn about deletions in a namespace that still exists`, async () => {
    const writes = [...oneByOne.slice(0, -2), put(NAMESPACE, { labels: {} })];
    expect(await read(writes, ...whole, '--rev=6')).toMatchObject({ code: 0, err: '' });
  });

  it.each([
    ['gone', oneByOne],
    ['terminating', oneByOne.slice(0, -1)],
  ])(`${name} names the --rev of a namespace that is %s`, async (_state, writes) => {
    const { code, out, err } = await read(writes, ...whole);
    expect([code, out, err]).toEqual([1, '', expect.stringContaining(BOTH)]);
    expect(printedCommands(err)).toEqual([expect.stringMatching(/ --namespace=shop --rev=6 --manifest$/)]);
  });

  it(`${name} names the --rev of the deleted objects of a kind`, async () => {
    const { err } = await read(oneByOne, ...whole, '--kind=secret');
    expect(printedCommands(err)).toEqual([expect.stringMatching(/ --kind=secret --rev=5 --manifest$/)]);
  });

  it(`${name} names no --rev for a namespace that never existed`, async () => {
    expect((await read(oneByOne, '--namespace=other', '--manifest')).err).not.toMatch(/--rev=\d/);
  });

  it(`${name} gives the command that frees the retained volume of a claim`, async () => {
    expect((await read([claim], CLAIM, '--manifest')).err).toContain(`\n  ${REBIND}\n`);
  });
});

const REBIND = `kubectl patch pv v --type=json '--patch=[{"op":"test","path":"/status/phase","value":"Released"},{"op":"test","path":"/spec/claimRef/uid","value":"u1"},{"op":"remove","path":"/spec/claimRef/uid"}]'`;

it('rollback of a deleted claim gives the command that frees its retained volume', async () => {
  const { err } = await rollback(new WatchedStore().write(put(NAMESPACE), claim, ending(CLAIM), CLAIM));
  expect(err).toContain(`  ${REBIND}\n`);
});

it("snapshot get prints a command that reads a deleted key from the snapshot's history", async () => {
  const { code, err } = await readers['snapshot get'](oneByOne, MAP, '--manifest');
  const again = await runOffline('etcdutl', printedArguments(printedCommands(err)[0] ?? ''));
  expect([code, again.code, again.out]).toEqual([1, 0, expect.stringContaining('name: settings')]);
});

it('snapshot get names no --rev that the snapshot has compacted', async () => {
  const history = new History();
  for (const [key = '', value] of oneByOne.map((write) => write.split('='))) history.commit([[key, value]]);
  history.compact(7n);
  const file = new NodeRoot().put('/s.db', withDigest(databaseOf(history)));
  const { err } = await runOffline('etcdutl', ['snapshot', 'get', file, '--namespace=shop', '--manifest']);
  expect(err).toContain('use an earlier snapshot');
});
