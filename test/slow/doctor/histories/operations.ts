/** What can happen to a cluster. A history is plain data, so that a failing history can be shrunk and kept. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { initialCluster } from '../../../integration/operations/doctor/incidents/scene.ts';
import { Random } from '../../../support/random.ts';
import { base64, copyFiles, type Machine } from './machine.ts';
import type { SetUp, Site } from './site.ts';

export interface Operation {
  readonly kind: keyof typeof OPERATIONS;
  /** The numbers of the members, from 1. */
  readonly on: readonly number[];
  /** Whether all members are killed first. */
  readonly afterPowerCut?: boolean;
  /** Whether the members of `on` are started afterwards. */
  readonly starts?: boolean;
}

export interface History extends SetUp {
  /** Decides the order in which the operator visits the hosts. */
  readonly seed: number;
  readonly operations: readonly Operation[];
}

type Perform = (site: Site, machines: readonly Machine[]) => Promise<void>;

const remove = (path: string): void => rmSync(path, { recursive: true, force: true });

/** An operation on the files of each member, which is killed first. */
const onFiles =
  (change: (machine: Machine, site: Site, all: readonly Machine[]) => unknown): Perform =>
  async (site, machines) => {
    await Promise.all(machines.map(({ host }) => host.stop()));
    for (const machine of machines) await change(machine, site, machines);
  };

/** Restores with Go's tool, which gives a cluster its old IDs if it gets the old members. */
async function restore({ host }: Machine, site: Site, members: readonly Machine[]): Promise<void> {
  const { release } = site.scene;
  remove(host.dataDir);
  const list = initialCluster(members.map((each) => each.host));
  await site.scene.paste(
    `ETCDCTL_API=3 '${release.etcdutl ?? release.etcdctl}' snapshot restore '${site.backup}' --name=${host.name} --data-dir='${host.dataDir}' --initial-cluster=${list} --initial-advertise-peer-urls=${host.peerUrl}`,
  );
}

/** Removes a member at another member that serves, and returns that other member. */
async function unlist(site: Site, machine: Machine): Promise<Machine | undefined> {
  const other = (await site.serving()).find((each) => each !== machine);
  const { members } = (await other?.ask('cluster/member/list')) ?? {};
  const entry = members?.find(({ peerURLs }) => peerURLs.includes(machine.host.peerUrl));
  if (entry) await other?.ask('cluster/member/remove', { ID: entry.ID });
  return other;
}

const OPERATIONS = {
  async stop(site, machines) {
    for (const [at, { host }] of machines.entries()) {
      // A leader hands over when it stops. doctor cannot see an election without a later write (docs/reference/node.md).
      if (at > 0) await site.write();
      await host.process.stop();
    }
  },
  kill: onFiles(() => undefined),
  wipe: onFiles(({ memberDir }) => remove(memberDir)),
  'put an older copy back': onFiles((machine, site) => {
    remove(machine.memberDir);
    copyFiles(site.olderCopyOf(machine), machine.memberDir);
  }),
  'restore with the old IDs': onFiles((machine, site) => restore(machine, site, site.machines)),
  'restore without the others': onFiles(restore),
  'force a new cluster': onFiles(async (machine, site) => {
    machine.start({ 'force-new-cluster': 'true' });
    await site.serving();
    await machine.host.process.stop();
    machine.host.flags = { ...machine.host.flags, 'force-new-cluster': undefined };
  }),
  remove: async (site, [machine]) => void (await unlist(site, machine!)),
  async add(site, [machine]) {
    const other = await unlist(site, machine!);
    const { members } = (await other?.ask('cluster/member/add', { peerURLs: [machine!.host.peerUrl] })) ?? {};
    if (members === undefined) return;
    const listed = site.machines.filter(({ host }) => members.some(({ peerURLs }) => peerURLs.includes(host.peerUrl)));
    const { host } = machine!;
    await host.wipe();
    const list = initialCluster(listed.map((each) => each.host));
    host.flags = { ...host.flags, 'initial-cluster': list, 'initial-cluster-state': 'existing' };
  },
  async compact(site) {
    for (const machine of await site.serving()) {
      const { header } = (await machine.ask('kv/range', { key: base64('probe') })) ?? {};
      await machine.ask('kv/compaction', { revision: header?.revision, physical: true });
    }
  },
  "lose the database's last writes": onFiles((machine, site) => {
    if (existsSync(join(machine.memberDir, 'snap')))
      copyFiles(join(site.olderCopyOf(machine), 'snap/db'), join(machine.memberDir, 'snap/db'));
  }),
  'delete the log': onFiles(({ memberDir }, site) => site.scene.paste(`rm -f '${memberDir}'/{wal/*.wal,snap/*.snap}`)),
} satisfies Record<string, Perform>;

type Kind = Operation['kind'];

const KINDS = Object.keys(OPERATIONS) as Kind[];
const EVERYDAY: readonly Kind[] = ['stop', 'kill', 'compact', 'wipe', 'remove'];
const ON_ONE_MEMBER: readonly Kind[] = ['force a new cluster', 'remove', 'add', 'compact'];
const NEED_A_QUORUM: readonly Kind[] = ['remove', 'add', 'compact'];
const HIDE_WRITES: readonly Kind[] = ['compact', "lose the database's last writes", 'delete the log'];

/** Whether the history has a compaction or damage, after which some writes cannot be compared. */
export const mayHideWrites = ({ operations }: History): boolean =>
  operations.some(({ kind }) => HIDE_WRITES.includes(kind));

/** A third of the histories have only everyday operations, which chance alone would seldom give. */
export function historyOf(seed: number): History {
  const random = new Random(seed);
  const isEveryday = random.below(3) === 0;
  const operations = Array.from({ length: 1 + random.below(5) }, (): Operation => {
    const kind = random.pick(isEveryday ? EVERYDAY : KINDS);
    const isStop = kind === 'stop' || kind === 'kill';
    const hasOne = ON_ONE_MEMBER.includes(kind) || (isEveryday && !isStop);
    const first = random.below(3);
    const length = hasOne ? 1 : random.pick(isStop ? [1, 1, 1, 2, 3] : [1, 2]);
    return {
      kind,
      on: Array.from({ length }, (_, at) => 1 + ((first + at) % 3)),
      afterPowerCut: !isEveryday && !isStop && !NEED_A_QUORUM.includes(kind) && random.below(3) === 0,
      starts: random.below(3) < (isStop ? 1 : 2),
    };
  });
  return { seed, supervisor: random.pick(['systemd', 'kubelet']), snapshotsOften: random.below(2) === 0, operations };
}

/** Applies a history. Returns whether it had only stops, kills, compactions, and wipes or removals that kept a quorum. */
export async function live(site: Site, history: History): Promise<boolean> {
  let isEveryday = true;
  await site.begin(history);
  for (const { kind, on, afterPowerCut, starts } of history.operations) {
    const machines = on.map((number) => site.machines[number - 1]!);
    if (afterPowerCut) await OPERATIONS.kill(site, site.machines);
    await OPERATIONS[kind](site, machines);
    const mayCostQuorum = kind === 'wipe' || kind === 'remove';
    const keepsQuorum = !mayCostQuorum || (await site.write()).some((each) => !machines.includes(each));
    isEveryday &&= EVERYDAY.includes(kind) && keepsQuorum;
    for (const machine of starts ? machines : []) machine.start();
    await site.write();
  }
  return isEveryday;
}
