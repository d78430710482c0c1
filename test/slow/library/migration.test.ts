/** Runs each feature of etcd3 and each recipe of docs/reference/from-etcd3.md with both clients, and compares the effects. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import * as etcd3 from 'etcd3';
import { describe, expect, it, onTestFinished } from 'vitest';
import * as library from '../../../src/library/index.ts';
import { all, open, setUp } from '../../support/library.ts';
import { until } from '../../support/until.ts';
import { features, variants } from './etcd3-features.ts';

const page = readFileSync('docs/reference/from-etcd3.md', 'utf8');
const recipes = [...page.matchAll(/^```js\n\/\/ etcd3\n([^]*?)^\/\/ here\n([^]*?)^```$/gm)].map(
  ([, old = '', ours = '']) => [ours, old] as const,
);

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

/** Starts the cluster on which every program begins, and returns the names that the program can use. */
async function prepare(code: string) {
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
  return { etcd, before, names };
}

const evaluate = (body: string, names: object): Promise<unknown> =>
  runInThisContext(`async (names) => { with (names) { ${body} } }`)(names);

async function run(code: string) {
  const { etcd, before, names } = await prepare(code);
  // The program's result is the value of its last top-level statement.
  const statements = code.split(/; (?![^{]*\})/);
  const body = [...statements.slice(0, -1), `return ${statements.at(-1)}`].join(';');
  const result = await evaluate(body, names);
  return { result: plain(result), before, after: await stateOf(etcd) };
}

function plain(value: unknown): unknown {
  if (Array.isArray(value) || value instanceof Uint8Array) return Array.from(value, plain);
  return typeof value === 'bigint' ? Number(value) : value;
}

it.each(features.map(([old, ours, result]) => [ours, old, result] as const))('%s', async (ours, old, result) => {
  const [theirs, own] = await Promise.all([run(old), run(ours)]);
  expect(own.after).toEqual(theirs.after);
  if (result === undefined) expect(own.after).not.toEqual(own.before);
  else expect([theirs.result, own.result]).toEqual(runInThisContext(`[${result}, ${result}]`));
});

async function runRecipe(code: string) {
  const { etcd, before, names } = await prepare(code);
  const printed: unknown[] = [];
  const log = (...words: unknown[]): void => void printed.push(plain(words));
  if (code.includes('primary')) await etcd.put('election/primary/1', 'host-7');
  const work = async (): Promise<void> => log('worked');
  const ended = evaluate(code, { ...names, console: { log }, process: { exit: log }, migrate: work, schedule: work });
  if (!code.includes('.watch(')) {
    await ended;
    return { printed, before, after: await stateOf(etcd) };
  }
  // There is no way to know when the watch has started, so write the key until a change is seen.
  await until(async () => (await etcd.put('config/a', 'new')) > 0n && printed.length > 0);
  await names.etcd.close();
  await ended;
  return { printed: printed.slice(0, 1), before, after: before };
}

describe('the recipes of docs/reference/from-etcd3.md', () => {
  it('the test finds every recipe in docs/reference/from-etcd3.md', () => {
    expect(recipes).toHaveLength(page.match(/^```js$/gm)!.length);
  });

  it.each(recipes)('migration recipe %$ has the same effect with etcd3 and with our client', async (ours, old) => {
    const [theirs, own] = await Promise.all([runRecipe(old), runRecipe(ours)]);
    expect([own.printed, own.after]).toEqual([theirs.printed, theirs.after]);
    if (own.printed.length === 0) expect(own.after).not.toEqual(own.before);
  });
});

it('the migration table covers every public method and event of etcd3', () => {
  const files = ['index', 'namespace', 'builder', 'lease', 'lock', 'watch', 'stm', 'auth', 'range', 'election'];
  const declarations = files.map((name) => readFileSync(`node_modules/etcd3/lib/${name}.d.ts`, 'utf8')).join('');
  const names = [...declarations.matchAll(/^ {4}(?:on\(event: '(\w+)|(?:static |get )?(\w+)[(<])/gm)].map(
    ([, event, method]) => event ?? method,
  );
  const used = [...features.map(([old]) => old), ...variants.map((name) => `.${name}`)].join('\n');
  const missing = [...new Set(names)].filter((name) => !new RegExp(`[.']${name}\\b`).test(used));
  // These are internal.
  expect(missing).toEqual(['constructor', 'mapOperations', 'attach', 'detach']);
});

it('our client has every RPC of etcd3 under the same name', async () => {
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
