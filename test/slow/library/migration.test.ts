/** Runs both sides of each row of docs/from-etcd3.md. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import * as etcd3 from 'etcd3';
import { expect, it, onTestFinished } from 'vitest';
import * as library from '../../../src/library/index.ts';
import { all, open, setUp } from '../../unit/library/support.ts';

const page = readFileSync('docs/from-etcd3.md', 'utf8');
const rows = [...page.matchAll(/^\| `(.+?)`[^|]*\| `(.+?)`[^|]*\| (?:`(.+)` )?\|$/gm)];

class Etcd3 extends etcd3.Etcd3 {
  constructor(options: etcd3.IOptions) {
    super(options);
    onTestFinished(() => this.close());
  }
}

const globals = {
  ...etcd3,
  ...library,
  Etcd3,
  all,
  once,
  connect: open,
  startCluster: async () => (await setUp()).cluster,
  first: async (items: AsyncIterator<unknown>) => (await items.next()).value,
  subscribe: (name: string, listener: () => void) => {
    subscribe(name, listener);
    onTestFinished(() => void unsubscribe(name, listener));
  },
};

async function stateOf(etcd: library.Etcd) {
  const { auth } = etcd.rpc;
  const [{ users }, { roles }, { authRevision }] = await Promise.all([
    auth.userList(),
    auth.roleList(),
    auth.authStatus(),
  ]);
  return {
    keys: await all(etcd.withValues(library.bytes).list({ prefix: '' }), (entry) => ({
      ...entry,
      lease: entry.lease !== 0n,
    })),
    users: await Promise.all(users.map(async (name) => [name, (await auth.userGet({ name })).roles])),
    roles: await Promise.all(roles.map(async (role) => [role, (await auth.roleGet({ role })).perm])),
    authRevision,
  };
}

async function run(code: string) {
  const isSecure = code.includes('cert');
  const { cluster, etcd, access } = await setUp({
    tls: isSecure,
    auth: isSecure,
    heartbeatMs: 50,
    electionTimeoutMs: 500,
  });
  const { auth, lease } = etcd.rpc;
  await etcd.put('a', '1');
  await etcd.put('b', '2');
  await lease.leaseGrant({ ID: 7n, TTL: 600n });
  await auth.userAdd({ name: 'ann', password: 'pw' });
  await auth.roleAdd({ name: 'app' });
  await auth.userGrantRole({ user: 'ann', role: 'app' });
  await auth.roleGrantPermission({ name: 'app', perm: library.keyRange('a') });
  const before = await stateOf(etcd);
  const pems = Object.fromEntries(
    Object.entries(cluster.tls ?? {}).map(([name, pem]) => [name, Buffer.from(String(pem))]),
  );
  const names = {
    ...globals,
    ...pems,
    ...cluster.credentials,
    hosts: cluster.endpoints,
    client: new Etcd3({ hosts: [...cluster.endpoints] }),
    etcd: await open(access),
  };
  // The result is that of the last statement outside of braces.
  const statements = code.split(/; (?![^{]*\})/);
  const body = [...statements.slice(0, -1), `return ${statements.at(-1)}`].join(';');
  const result: unknown = await runInThisContext(`async (names) => { with (names) { ${body} } }`)(names);
  return { result: plain(result), before, after: await stateOf(etcd) };
}

function plain(value: unknown): unknown {
  if (Array.isArray(value) || value instanceof Uint8Array) return Array.from(value, plain);
  return typeof value === 'bigint' ? Number(value) : value;
}

it.each(rows.map(([, old = '', ours = '', result]) => [ours, old, result] as const))(
  '%s',
  async (ours, old, result) => {
    const [theirs, own] = await Promise.all([run(old), run(ours)]);
    expect(own.after).toEqual(theirs.after);
    if (result === undefined) expect(own.after).not.toEqual(own.before);
    else expect([theirs.result, own.result]).toEqual(runInThisContext(`[${result}, ${result}]`));
  },
);

it('runs every row, and has one for each public method and event of etcd3', () => {
  expect(rows).toHaveLength(page.match(/^\| `/gm)!.length - page.match(/^\| `.*github\.com/gm)!.length);
  const files = ['index', 'namespace', 'builder', 'lease', 'lock', 'watch', 'stm', 'auth', 'range', 'election'];
  const declarations = files.map((name) => readFileSync(`node_modules/etcd3/lib/${name}.d.ts`, 'utf8')).join('');
  const names = [...declarations.matchAll(/^ {4}(?:on\(event: '(\w+)|(?:static |get )?(\w+)[(<])/gm)].map(
    ([, event, method]) => event ?? method,
  );
  const leftColumn = rows.map(([row]) => row.split('|')[1]).join('\n');
  const missing = [...new Set(names)].filter((name) => !new RegExp(`[.'\`]${name}\\b`).test(leftColumn));
  // These are internal.
  expect(missing).toEqual(['constructor', 'mapOperations', 'attach', 'detach']);
});

it('has every RPC of etcd3 under the same name', async () => {
  const { rpc } = (await setUp()).etcd;
  const services = [
    [etcd3.KVClient, rpc.kv],
    [etcd3.LeaseClient, rpc.lease],
    [etcd3.AuthClient, rpc.auth],
    [etcd3.ClusterClient, rpc.cluster],
    [etcd3.MaintenanceClient, rpc.maintenance],
  ] as const;
  const missing = services.flatMap(([theirs, ours]) =>
    Object.getOwnPropertyNames(theirs.prototype).filter((name) => !(name in ours)),
  );
  expect(new Set(missing)).toEqual(new Set(['constructor', 'snapshot']));
});
