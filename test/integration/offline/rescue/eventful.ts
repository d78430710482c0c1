/**
 * Short seeded histories on real etcd, in which few entries change a key: logins, changes of users and roles, alarms,
 * denied and failed requests, and restores. Backups are saved between any two of them.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Random } from '../../../support/random.ts';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { ALICE, enableAuth, ROOT } from '../../../support/servers/etcd-auth.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { base64, Gateway } from '../../../support/servers/gateway.ts';
import { BUSY_TIMEOUTS } from '../files/source-cluster.ts';
import { type Model, readModel, readTree, restoreWithGo, type Tree } from './history.ts';

const FLAGS = ['--heartbeat-interval=10', '--election-timeout=50'];
const STEPS = 40;

/** The roles of each user, and the permissions of each role. */
export type Access = Readonly<Record<string, readonly string[]>>;

export interface EventfulHistory {
  readonly tree: Tree;
  readonly model: Model;
  readonly access: Access;
  readonly isAuthEnabled: boolean;
  /** The backup that the cluster was restored from, if it was restored. */
  readonly origin: Buffer | undefined;
  /** The backups that the present log has led to. */
  readonly backups: readonly Buffer[];
  readonly steps: readonly string[];
}

export interface Traits {
  /** Has only steps that every release applies in the same way, and that leave an old index right. */
  readonly isOrdinary: boolean;
  readonly hasAuth: boolean;
  readonly isRestored: boolean;
}

const ORDINARY = ['put', 'put', 'delete', 'default', 'update', 'leased', 'lease', 'login', 'denied', 'backup'] as const;
const AWKWARD = ['grant', 'grant', 'user', 'alarm', 'alarm', 'denied', 'late lease', 'password', 'backup'] as const;
type Step = (typeof ORDINARY)[number] | (typeof AWKWARD)[number];

class Writer {
  readonly backups: Buffer[] = [];
  readonly steps: string[] = [];
  readonly #cluster: EtcdCluster;
  readonly #random: Random;
  readonly #stranger: Gateway;
  #hasAuth = false;
  #hasAlarm = false;
  #lastLease = 100;

  constructor(cluster: EtcdCluster, random: Random) {
    this.#cluster = cluster;
    this.#random = random;
    this.#stranger = new Gateway(cluster.endpoints[0]!);
  }

  async enableAuth(): Promise<void> {
    await enableAuth(this.#cluster.gateway);
    this.#hasAuth = true;
  }

  async write(count: number, { isOrdinary }: Traits): Promise<void> {
    for (let i = 0; i < count; i++) {
      const step = this.#random.pick<Step>(isOrdinary ? ORDINARY : [...ORDINARY, ...AWKWARD]);
      const failure = await this.#take(step).then(
        () => '',
        (error: unknown) => (/HTTP \d+/.test(String(error)) ? ' (failed)' : Promise.reject(error)),
      );
      this.steps.push(step + failure);
    }
    if (this.#hasAlarm) await this.#take('alarm');
  }

  save(): Buffer {
    const { directory, endpoints, options } = this.#cluster;
    const path = join(directory, 'saved.db');
    const env = { ETCDCTL_API: '3', ETCDCTL_USER: this.#hasAuth ? `${ROOT.name}:${ROOT.password}` : '' };
    const argv = [`--endpoints=${endpoints[0]}`, ...BUSY_TIMEOUTS, 'snapshot', 'save', path];
    execFileSync(options.release.etcdctl, argv, { stdio: 'pipe', env });
    return readFileSync(path);
  }

  async restore(backup: Buffer): Promise<void> {
    const cluster = this.#cluster;
    await cluster.members[0]!.kill();
    writeFileSync(join(cluster.directory, 'origin.db'), backup);
    restoreWithGo(cluster, join(cluster.directory, 'origin.db'));
    cluster.gateway.token = this.#stranger.token = undefined;
    cluster.members[0]!.start();
    await cluster.waitHealthy(0);
    if (this.#hasAuth) await cluster.login();
    this.backups.length = 0;
    this.steps.push('restore');
  }

  close(): void {
    this.#stranger.close();
  }

  async #take(step: Step): Promise<unknown> {
    const [{ gateway }, random] = [this.#cluster, this.#random];
    const name = `k${random.below(6)}`;
    const [key, value] = [base64(name), base64(`${random.below(1e6)}`.padStart(6, '0'))];
    const putIf = (compare: object, request_put: object): Promise<unknown> =>
      gateway.call('kv/txn', { compare: [{ key, ...compare }], success: [{ request_put }] });
    if (step === 'put') return gateway.call('kv/put', { key, value });
    if (step === 'delete') return gateway.call('kv/deleterange', { key });
    if (step === 'default') return putIf({ target: 'CREATE', create_revision: 0 }, { key, value: base64('000000') });
    if (step === 'update') return putIf({ target: 'MOD', mod_revision: 2 + random.below(20) }, { key, value });
    if (step === 'leased') return gateway.call('kv/put', { key, value, lease: this.#lastLease });
    if (step === 'lease') return gateway.call('lease/grant', { ID: ++this.#lastLease, TTL: 9000 });
    if (step === 'login') return this.#stranger.login(ALICE);
    if (step === 'denied') return this.#stranger.call('kv/deleterange', { key });
    if (step === 'backup') return this.backups.push(this.save());
    if (step === 'late lease') {
      await gateway.call('kv/put', { key, value, lease: this.#lastLease + 1 }).catch(() => undefined);
      return this.#take('lease');
    }
    if (step === 'grant') return gateway.call('auth/role/grant', { name: 'app', perm: { key: base64(`app${name}`) } });
    if (step === 'user') return gateway.call(`auth/user/${random.pick(['add', 'delete'])}`, { name, password: 'pw' });
    if (step === 'password')
      return gateway.call('auth/user/add', { name, password: 'x'.repeat(random.pick([70, 96])) });
    this.#hasAlarm = !this.#hasAlarm;
    return gateway.call('maintenance/alarm', { action: this.#hasAlarm ? 'ACTIVATE' : 'DEACTIVATE', alarm: 'NOSPACE' });
  }
}

async function readAccess(gateway: Gateway, { users, roles }: Model): Promise<Access> {
  const access: Record<string, string[]> = {};
  for (const name of users)
    access[`user ${name}`] = (await gateway.call<{ roles?: string[] }>('auth/user/get', { name })).roles ?? [];
  for (const role of roles.filter((each) => each !== 'root')) {
    const { perm = [] } = await gateway.call<{ perm?: { key: string }[] }>('auth/role/get', { role });
    access[`role ${role}`] = perm.map(({ key }) => atob(key));
  }
  return access;
}

export async function writeEventful(release: EtcdRelease, seed: number, traits: Traits): Promise<EventfulHistory> {
  const cluster = await startCluster({ release, flags: FLAGS });
  const writer = new Writer(cluster, new Random(seed));
  try {
    if (traits.hasAuth) await writer.enableAuth();
    if (traits.isRestored) await writer.write(STEPS, traits);
    const origin = traits.isRestored ? writer.save() : undefined;
    if (origin) await writer.restore(origin);
    await writer.write(STEPS, traits);
    const model = await readModel(cluster.gateway);
    const access = await readAccess(cluster.gateway, model);
    await cluster.members[0]!.stop();
    const { backups, steps } = writer;
    const tree = readTree(cluster.members[0]!.dataDirectory);
    return { tree, model, access, isAuthEnabled: traits.hasAuth, origin, backups, steps };
  } finally {
    writer.close();
    await cluster.stop();
  }
}
