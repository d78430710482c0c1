// @also mutation
import { expect, it } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { printedCommands } from '../../../support/printed-commands.ts';
import { WatchedStore } from '../../operations/rollback/store.ts';

const NAMESPACE = '/registry/namespaces/shop';
const MAP = '/registry/configmaps/shop/c';
const POD = '/registry/pods/web/p';
const put = (key: string, metadata = {}): string =>
  `${key}=${JSON.stringify({ apiVersion: 'v1', kind: 'K', metadata })}`;
const ending = (key: string, step = 1): string => put(key, { deletionTimestamp: '2025-01-01T00:00:00Z', step });

/** Revision 3 is the last intact revision. The ConfigMap is deleted at revision 5, and the namespace at revision 7. */
const deletedNamespace = (): WatchedStore =>
  new WatchedStore().write(put(NAMESPACE), put(MAP), ending(NAMESPACE), MAP, ending(NAMESPACE, 2), NAMESPACE);

async function rollback(store: WatchedStore, line: string) {
  const client = await store.access().client();
  return runCli(['rollback', '--yes', ...line.split(' ')], () => client);
}

const restoreOfShop = [
  'etcdctl get --namespace=shop --rev=3 --manifest | { kubectl create namespace shop --dry-run=server && kubectl apply --server-side --force-conflicts --field-manager=etcdctl-restore -f -; }',
  'etcdctl get --namespace=shop --rev=3 --field-managers | sh',
];

it.each([
  '--undo-rev=7',
  '--undo-rev=7 --dry-run',
  '--undo-rev=5',
  '--undo-rev=5-7',
  '/ --prefix --to-rev=4',
  `${NAMESPACE} --to-rev=6`,
])(
  'rollback %s refuses to restore a namespace that Kubernetes deleted, and prints commands that recreate it',
  async (line) => {
    const store = deletedNamespace();
    const { code, err } = await rollback(store, line);
    expect([code, store.state]).toEqual([1, '']);
    expect(printedCommands(err).slice(0, 2)).toEqual(restoreOfShop);
    expect(err).toContain('compacts this history within five to ten minutes');
  },
);

it('rollback says to wait for a namespace that is still terminating', async () => {
  const store = new WatchedStore().write(put(NAMESPACE), put(MAP), ending(NAMESPACE), MAP);
  const { code, err } = await rollback(store, '--undo-rev=5');
  expect([code, err]).toEqual([
    1,
    expect.stringContaining('wait until it is gone, and then restore it from revision 3'),
  ]);
});

it('rollback suggests kubectl create for a Pod that was deleted with a grace period', async () => {
  const { code, err } = await rollback(new WatchedStore().write(put(POD), 'x=1', ending(POD), POD), '--undo-rev=5');
  expect([code, printedCommands(err)[0]]).toEqual([
    1,
    `etcdctl get ${POD} --rev=3 --manifest | kubectl create --field-manager=etcdctl-restore -f -`,
  ]);
});

it('rollback suggests reading a namespace from a backup if the revision before its deletion is compacted', async () => {
  const store = Object.assign(deletedNamespace(), { compacted: 5n });
  const { code, err } = await rollback(store, '--undo-rev=7');
  expect([code, printedCommands(err)[0]]).toEqual([
    1,
    expect.stringMatching(/^etcdutl snapshot get BACKUP --namespace=shop --manifest /),
  ]);
});

it('rollback adds --encryption-config to the commands if the namespace had encrypted Secrets', async () => {
  const secret = '/registry/secrets/shop/s';
  const store = new WatchedStore().write(
    put(NAMESPACE),
    `${secret}=k8s:enc:aescbc:v1:k:x`,
    ending(NAMESPACE),
    secret,
    NAMESPACE,
  );
  expect(printedCommands((await rollback(store, '--undo-rev=6')).err)[0]).toContain('--rev=3 --encryption-config=FILE');
});

it.each(['--undo-rev=4-7', '/ --prefix --to-rev=3'])(
  'rollback %s restores a deleted namespace and its objects without a warning',
  async (line) => {
    const store = deletedNamespace();
    expect(await rollback(store, line)).toMatchObject({ code: 0, err: expect.not.stringContaining('manifest') });
    expect(store.state).toBe(`${put(MAP)} ${put(NAMESPACE)}`);
  },
);

it.each([
  [NAMESPACE, 'is restored without any object in it'],
  [MAP, 'no longer exists'],
])(
  'rolling back only the key %s of a deleted namespace succeeds, and prints commands that restore the rest',
  async (key, warning) => {
    const { code, err } = await rollback(deletedNamespace(), `${key} --to-rev=3`);
    expect([code, err]).toEqual([0, expect.stringContaining(`Warning: ${NAMESPACE} ${warning}`)]);
    const guard = '! kubectl get pvc --namespace=shop --output=name | grep .';
    expect(printedCommands(err).slice(0, 2)).toEqual(
      restoreOfShop.map((command) => command.replace('kubectl create namespace shop --dry-run=server', guard)),
    );
  },
);

it.each(['--undo-rev=4', '/ --prefix --to-rev=3'])(
  'rollback %s restores keys that were deleted directly in etcd, and warns about a Pod that was already terminating',
  async (line) => {
    const store = new WatchedStore().write(
      `${put(NAMESPACE)} ${put(MAP)} ${put(POD)}`,
      ending(POD),
      `${NAMESPACE} ${MAP} ${POD}`,
    );
    const { state } = new WatchedStore().write(`${put(NAMESPACE)} ${put(MAP)} ${ending(POD)}`);
    expect(await rollback(store, line)).toMatchObject({
      code: 0,
      err: expect.stringContaining(`Warning: ${POD} was already being deleted`),
    });
    expect(store.state).toBe(state);
  },
);

it('rollback never puts a recreated namespace back into the terminating state, even as part of a larger range', async () => {
  const store = new WatchedStore().write(
    put(NAMESPACE),
    `${ending(NAMESPACE)} ${put(POD)}`,
    `${put(NAMESPACE, { uid: 'new' })} ${POD}`,
  );
  const { state } = store;
  expect(await rollback(store, '/ --prefix --to-rev=3')).toMatchObject({ code: 1 });
  expect(store.state).toBe(state);
});

it('rollback repairs a damaged object even if that object was already terminating', async () => {
  const store = new WatchedStore().write(ending(NAMESPACE), ending(MAP), `${MAP}=damaged`);
  expect(await rollback(store, `${MAP} --to-rev=3`)).toMatchObject({ code: 0, err: '' });
});

it('rollback --allow-terminating restores an object in its terminating state', async () => {
  const store = deletedNamespace();
  expect(await rollback(store, '--undo-rev=7 --allow-terminating')).toMatchObject({ code: 0 });
  expect(store.state).toBe(ending(NAMESPACE, 2));
});
