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

const BEATS_PER_TERM = 20;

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

/** Removes a member and adds it again, and gives it the flags with which it would join. */
async function addAgain(site: Site, machine: Machine): Promise<boolean> {
  const { host } = machine;
  const other = await unlist(site, machine);
  const { members } = (await other?.ask('cluster/member/add', { peerURLs: [host.peerUrl] })) ?? {};
  if (members === undefined) return false;
  const listed = site.machines.filter((each) => members.some(({ peerURLs }) => peerURLs.includes(each.host.peerUrl)));
  const list = initialCluster(listed.map((each) => each.host));
  host.flags = { ...host.flags, 'initial-cluster': list, 'initial-cluster-state': 'existing' };
  return true;
}

const kill = onFiles(() => undefined);
const wipe = onFiles(({ memberDir }) => remove(memberDir));

const putOlderCopyBack = onFiles((machine, site) => {
  remove(machine.memberDir);
  copyFiles(site.olderCopyOf(machine), machine.memberDir);
});

const force = onFiles(async (machine, site) => {
  machine.start({ 'force-new-cluster': 'true' });
  await site.serving();
  await machine.host.process.stop();
  machine.host.flags = { ...machine.host.flags, 'force-new-cluster': undefined };
});

/** etcd writes its commit index only with the next entry, so the log does not show that the last write was committed. */
async function killAfterWrite(site: Site, machines: readonly Machine[]): Promise<void> {
  const writer = (await site.serving()).find((each) => machines.includes(each));
  if (writer) await site.writeKey(writer);
  await kill(site, machines);
}

/** A deployment loads the settings again. */
async function rewriteKeys(site: Site): Promise<void> {
  for (const machine of await site.serving()) {
    const keys = await machine.keysAmong(site.keys);
    if (!(await machine.ask('kv/deleterange', { key: base64('/'), range_end: base64('0') }))) continue;
    // An election can interrupt a write, and a member with other data than its leader can exit.
    for (const key of keys)
      if (!(await machine.put(key)) && (await site.serving()).includes(machine)) await machine.put(key);
  }
}

/** Lets two members pass the term, index and revision of the third. They create no key that would give them away. */
async function outrun(site: Site, machines: readonly Machine[]): Promise<void> {
  for (const machine of machines) machine.start();
  await site.serving();
  for (const machine of [...machines, ...machines, ...machines]) {
    const { header } = (await machine.ask('kv/range', { key: base64('probe') })) ?? {};
    if (header === undefined) return;
    for (const leader of machines) await leader.ask('maintenance/transfer-leadership', { targetID: header.member_id });
    for (let count = 0; count < BEATS_PER_TERM; count++) await site.beat(machine);
  }
}

const OPERATIONS = {
  async stop(site, machines) {
    for (const [at, { host }] of machines.entries()) {
      // A leader hands over when it stops. doctor cannot see an election without a later write (docs/reference/node.md).
      if (at > 0) await site.write();
      await host.process.stop();
    }
  },
  kill,
  'kill directly after a write': killAfterWrite,
  wipe,
  'put an older copy back': putOlderCopyBack,
  async 'put older copies back on two hosts'(site, machines) {
    await kill(site, site.machines);
    await putOlderCopyBack(site, machines);
    await outrun(site, machines);
  },
  'delete all keys and write them again': rewriteKeys,
  async 'found the cluster anew, delete its keys and write them again'(site, machines) {
    await kill(site, site.machines);
    await wipe(site, machines);
    for (const machine of machines) machine.start();
    await site.write();
    await outrun(site, machines);
    await rewriteKeys(site);
  },
  'restore with the old IDs': onFiles((machine, site) => restore(machine, site, site.machines)),
  'restore without the others': onFiles(restore),
  'force a new cluster': force,
  async 'force a member that has missed the last write'(site, machines) {
    await kill(site, machines);
    const others = site.machines.filter((each) => !machines.includes(each));
    await killAfterWrite(site, others);
    await force(site, machines);
  },
  remove: async (site, [machine]) => void (await unlist(site, machine!)),
  async add(site, [machine]) {
    if (await addAgain(site, machine!)) await machine!.host.wipe();
  },
  'add again with the old data': async (site, [machine]) => void (await addAgain(site, machine!)),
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
const STOPS: readonly Kind[] = ['stop', 'kill', 'kill directly after a write'];
const REMOVE: readonly Kind[] = ['remove', 'add', 'add again with the old data'];
const NEED_A_QUORUM: readonly Kind[] = [...REMOVE, 'compact', 'delete all keys and write them again'];
const EVERYDAY: readonly Kind[] = [...STOPS, ...NEED_A_QUORUM, 'wipe'];
const FORCE: readonly Kind[] = ['force a new cluster', 'force a member that has missed the last write'];
const ON_TWO_MEMBERS: readonly Kind[] = [
  'put older copies back on two hosts',
  'found the cluster anew, delete its keys and write them again',
];
const DAMAGE: readonly Kind[] = ["lose the database's last writes", 'delete the log'];
const LOSE_DATA: readonly Kind[] = ['wipe', ...DAMAGE];
/** What these operations do to the keys is hidden only by a compaction. */
const BEFORE_A_COMPACTION: readonly Kind[] = [
  ...ON_TWO_MEMBERS,
  'add again with the old data',
  'delete all keys and write them again',
];

/** Whether the history has a compaction or damage, after which some writes cannot be compared. */
export const mayHideWrites = ({ operations }: History): boolean =>
  operations.some(({ kind }) => kind === 'compact' || DAMAGE.includes(kind));

function memberCountOf(kind: Kind, isEveryday: boolean, random: Random): number {
  if (STOPS.includes(kind)) return random.pick([1, 1, 1, 2, 3]);
  if (ON_TWO_MEMBERS.includes(kind)) return 2;
  return isEveryday || NEED_A_QUORUM.includes(kind) || FORCE.includes(kind) ? 1 : random.pick([1, 2]);
}

/** A third of the histories have only everyday operations, which chance alone would seldom give. */
export function historyOf(seed: number): History {
  const random = new Random(seed);
  const isEveryday = random.below(3) === 0;
  const operations = Array.from({ length: 1 + random.below(5) }, (): Operation[] => {
    const kind = random.pick(isEveryday ? EVERYDAY : KINDS);
    const isStop = STOPS.includes(kind);
    const first = random.below(3);
    const operation = {
      kind,
      on: Array.from({ length: memberCountOf(kind, isEveryday, random) }, (_, at) => 1 + ((first + at) % 3)),
      afterPowerCut: !isEveryday && !isStop && !NEED_A_QUORUM.includes(kind) && random.below(3) === 0,
      starts: random.below(3) < (isStop ? 1 : 2),
    };
    const compacts = BEFORE_A_COMPACTION.includes(kind) && random.below(3) > 0;
    return compacts ? [operation, { kind: 'compact', on: [1] }] : [operation];
  });
  return {
    seed,
    supervisor: random.pick(['systemd', 'kubelet']),
    snapshotsOften: random.below(2) === 0,
    hasLeases: random.below(2) === 0,
    hasLargeValue: random.below(2) === 0,
    hasAuth: random.below(5) === 0,
    operations: operations.flat(),
  };
}

/** Applies a history, and notes the machines that it has disturbed. */
export async function live(site: Site, history: History): Promise<void> {
  await site.begin();
  const withoutData = new Set<Machine>();
  for (const { kind, on, afterPowerCut, starts } of history.operations) {
    const machines = on.map((number) => site.machines[number - 1]!);
    if (afterPowerCut) await kill(site, site.machines);
    await OPERATIONS[kind](site, machines);
    const isHarmless = LOSE_DATA.includes(kind)
      ? (await site.write()).some((each) => !machines.includes(each))
      : EVERYDAY.includes(kind);
    for (const machine of isHarmless ? [] : machines) site.disturbed.add(machine);
    for (const machine of starts ? machines : []) machine.start();
    const hasQuorum = (await site.write()).length > 0;
    for (const machine of LOSE_DATA.includes(kind) ? machines : []) withoutData.add(machine);
    // The removal of a sound member can make the quorum depend on a member whose data was lost before.
    if (REMOVE.includes(kind) && !hasQuorum)
      for (const machine of withoutData.difference(new Set(machines))) site.disturbed.add(machine);
  }
}
