/** Three machines, the writes that their members have acknowledged, and the backups of an earlier day. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Flags, initialCluster, Scene } from '../../../integration/operations/doctor/incidents/scene.ts';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { until } from '../../../support/until.ts';
import { base64, copyFiles, Machine, ROOT, type Supervisor } from './machine.ts';

export interface SetUp {
  readonly supervisor: Supervisor;
  /** With frequent Raft snapshots, etcd does not start on a database that has lost its last writes. */
  readonly snapshotsOften: boolean;
  /** As with kubeadm, the members join in turn. The first member's `--initial-cluster` then names only that member. */
  readonly joinsInTurn?: boolean;
  readonly hasLeases?: boolean;
  /** Whether a value is too large for doctor to fetch. With `hasLeases`, its key has a lease. */
  readonly hasLargeValue?: boolean;
  /** Whether each cluster gets authentication. The operator gives a login only if a screen asks for it. */
  readonly hasAuth?: boolean;
}

export const LOGIN = `--user=${ROOT.name}:${ROOT.password}`;

const SETTLE_MS = 5000;
const KEYS_PER_ROUND = 3;
const LARGE_VALUE = 'x'.repeat(70_000);

export class Site {
  readonly scene: Scene;
  readonly machines: readonly Machine[];
  /** The keys whose writes were acknowledged. An operation that deletes them writes them again. */
  readonly keys: string[] = [];
  /** The machines that have been restored, reverted or forced, or have lost data without a quorum to give it back. */
  readonly disturbed = new Set<Machine>();
  readonly setUp: SetUp;
  #writeCount = 0;

  constructor(release: EtcdRelease, setUp: SetUp) {
    this.setUp = setUp;
    this.scene = new Scene(release);
    this.machines = [1, 2, 3].map((number) => new Machine(this.scene, number, setUp.supervisor));
  }

  get backup(): string {
    return join(this.scene.directory, 'backup.db');
  }

  /** The copy of a machine's folder `member` from the time of the backup. */
  olderCopyOf({ name }: Machine): string {
    return join(this.scene.directory, `${name}.older`);
  }

  async begin(): Promise<void> {
    const { snapshotsOften, joinsInTurn, hasAuth } = this.setUp;
    // A member of etcd 3.3.15 that learns of authentication from a Raft snapshot refuses all tokens until it restarts.
    const refusesTokens = hasAuth && this.scene.release.series === '3.3';
    const flags = {
      'initial-cluster': initialCluster(this.machines.map(({ host }) => host)),
      'heartbeat-interval': '100',
      'election-timeout': '700',
      // Otherwise etcd refuses a change of the member list for five seconds after each start.
      'strict-reconfig-check': 'false',
      ...(snapshotsOften && !refusesTokens && { 'snapshot-count': '10' }),
      ...(this.scene.release.series !== '3.3' && { 'log-level': 'info', 'bcrypt-cost': '4' }),
    };
    for (const machine of this.machines) machine.start({ ...flags, ...(joinsInTurn && (await this.#admit(machine))) });
    await until(async () => (await this.serving()).length === 3);
    await until(async () => (await this.write()).length === 3);
    if (this.setUp.hasLargeValue) await this.#putWithLease(this.machines[0]!, '/large', LARGE_VALUE);
    await this.machines[0]!.host.go('snapshot', 'save', this.backup, ...(hasAuth ? [LOGIN] : []));
    for (const machine of this.machines) {
      // A request for the hash makes etcd commit its database.
      await machine.ask('maintenance/hash');
      copyFiles(machine.memberDir, this.olderCopyOf(machine));
    }
    await this.write();
  }

  /** Adds a member to the members before it, and returns the flags with which it joins them. */
  async #admit(machine: Machine): Promise<Flags> {
    const hosts = this.machines.slice(0, this.machines.indexOf(machine) + 1).map(({ host }) => host);
    if (hosts.length === 1) return { 'initial-cluster': initialCluster(hosts) };
    for (const host of hosts.slice(0, -1)) await host.serves();
    await hosts[0]!.go('member', 'add', machine.name, `--peer-urls=${machine.host.peerUrl}`);
    return { 'initial-cluster': initialCluster(hosts), 'initial-cluster-state': 'existing' };
  }

  /** Waits until each member serves or has exited, and returns the members that serve. Some members never do either. */
  async serving(): Promise<Machine[]> {
    const endMs = Date.now() + SETTLE_MS;
    const serves = async (machine: Machine): Promise<boolean> => {
      for (; machine.isRunning && Date.now() < endMs; await sleep(150)) {
        if (this.scene.running.length === 1 && (await machine.hasPeers())) return false;
        if (await machine.ask('kv/range', { key: base64('probe') })) return true;
      }
      return false;
    };
    const results = await Promise.all(this.machines.map(serves));
    return this.machines.filter((machine, at) => results[at] && machine.isRunning);
  }

  /** Writes at each member that serves, and returns the members that have acknowledged their writes. */
  async write(): Promise<Machine[]> {
    const writing: Machine[] = [];
    for (const machine of await this.serving()) if (await this.#writeAt(machine)) writing.push(machine);
    // After this read, a follower knows that the writes are committed.
    await Promise.all(writing.map((machine) => machine.ask('kv/range', { key: base64('probe') })));
    await Promise.all(writing.map((machine) => this.beat(machine)));
    return writing;
  }

  async #writeAt(machine: Machine): Promise<boolean> {
    if (this.setUp.hasAuth) await this.#enableAuth(machine);
    for (let count = 0; count < KEYS_PER_ROUND; count++) if (!(await this.writeKey(machine))) return false;
    if (this.setUp.hasLeases) await this.#putWithLease(machine, `/leased/${machine.name}`, 'value');
    await machine.ask('kv/deleterange', { key: base64('/heartbeat') });
    return this.beat(machine);
  }

  /** Writes a new key. Returns whether the write was acknowledged. */
  async writeKey(machine: Machine): Promise<boolean> {
    const key = `/kept/${this.#writeCount++}/end`;
    const isWritten = await machine.put(key);
    if (isWritten) this.keys.push(key);
    return isWritten;
  }

  async #putWithLease(machine: Machine, key: string, value: string): Promise<void> {
    const lease = this.setUp.hasLeases ? await machine.ask('lease/grant', { TTL: 3600 }) : undefined;
    await machine.put(key, value, lease?.ID);
  }

  /** The set-up's automation does this in a cluster that was founded anew too. */
  async #enableAuth(machine: Machine): Promise<void> {
    if (!(await machine.ask('kv/range', { key: base64('probe') })) || machine.hasLogin) return;
    await machine.ask('auth/user/add', ROOT);
    await machine.ask('auth/role/add', { name: 'root' });
    await machine.ask('auth/user/grant', { user: ROOT.name, role: 'root' });
    await machine.ask('auth/enable');
  }

  /** Writes a key that every side keeps writing, as Kubernetes does. Returns whether the write was acknowledged. */
  beat(machine: Machine): Promise<boolean> {
    return machine.put('/heartbeat', 'alive');
  }

  /** The acknowledged keys that any machine still has. */
  async survivingKeys(): Promise<Set<string>> {
    return new Set((await Promise.all(this.machines.map((machine) => machine.keysAmong(this.keys)))).flat());
  }

  /** Whether the three members are one cluster that takes writes, and have the same keys. */
  async isHealthy(): Promise<boolean> {
    if ((await this.serving()).length < 3 || !(await this.beat(this.machines[0]!))) return false;
    const views = this.machines.map(async (machine) => {
      const { header, kvs } = (await machine.ask('kv/range', { key: base64('/'), range_end: base64('0') })) ?? {};
      const { members } = (await machine.ask('cluster/member/list')) ?? {};
      return members?.length === 3 && header ? JSON.stringify([header.revision, kvs]) : machine.name;
    });
    return new Set(await Promise.all(views)).size === 1;
  }
}
