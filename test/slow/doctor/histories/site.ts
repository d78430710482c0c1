/** Three machines, the writes that their members have acknowledged, and the backups of an earlier day. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Flags, initialCluster, Scene } from '../../../integration/operations/doctor/incidents/scene.ts';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { until } from '../../../support/until.ts';
import { base64, copyFiles, Machine, type Supervisor } from './machine.ts';

export interface SetUp {
  readonly supervisor: Supervisor;
  /** With frequent Raft snapshots, etcd does not start on a database that has lost its last writes. */
  readonly snapshotsOften: boolean;
  /** As with kubeadm, the members join in turn. The first member's `--initial-cluster` then names only that member. */
  readonly joinsInTurn?: boolean;
}

const SETTLE_MS = 5000;
const KEYS_PER_ROUND = 3;

export class Site {
  readonly scene: Scene;
  readonly machines: readonly Machine[];
  /** The keys whose writes were acknowledged. No operation deletes them. */
  readonly keys: string[] = [];
  #writeCount = 0;

  constructor(release: EtcdRelease, { supervisor }: SetUp) {
    this.scene = new Scene(release);
    this.machines = [1, 2, 3].map((number) => new Machine(this.scene, number, supervisor));
  }

  get backup(): string {
    return join(this.scene.directory, 'backup.db');
  }

  /** The copy of a machine's folder `member` from the time of the backup. */
  olderCopyOf({ name }: Machine): string {
    return join(this.scene.directory, `${name}.older`);
  }

  async begin({ snapshotsOften, joinsInTurn }: SetUp): Promise<void> {
    const flags = {
      'initial-cluster': initialCluster(this.machines.map(({ host }) => host)),
      'heartbeat-interval': '100',
      'election-timeout': '700',
      // Otherwise etcd refuses a change of the member list for five seconds after each start.
      'strict-reconfig-check': 'false',
      ...(snapshotsOften && { 'snapshot-count': '10' }),
      ...(this.scene.release.series !== '3.3' && { 'log-level': 'info' }),
    };
    for (const machine of this.machines) machine.start({ ...flags, ...(joinsInTurn && (await this.#admit(machine))) });
    await until(async () => (await this.serving()).length === 3);
    await until(async () => (await this.write()).length === 3);
    await this.machines[0]!.host.go('snapshot', 'save', this.backup);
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
    for (let count = 0; count < KEYS_PER_ROUND; count++) {
      const key = `/kept/${this.#writeCount++}/end`;
      if (!(await machine.ask('kv/put', { key: base64(key), value: base64('value') }))) return false;
      this.keys.push(key);
    }
    await machine.ask('kv/deleterange', { key: base64('/heartbeat') });
    return this.beat(machine);
  }

  /** Writes a key that every side keeps writing, as Kubernetes does. Returns whether the write was acknowledged. */
  async beat(machine: Machine): Promise<boolean> {
    return (await machine.ask('kv/put', { key: base64('/heartbeat'), value: base64('alive') })) !== undefined;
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
