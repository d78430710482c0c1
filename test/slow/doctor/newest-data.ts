/**
 * Judges doctor's advice by its result. An event splits the third member from the others. The operator follows the screens
 * until one asks for a comparison or a choice. Go's etcdctl and the members' files then tell whether harm was done.
 */
import { cpSync, existsSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { nextFix } from '../../integration/operations/doctor/incidents/incident.ts';
import { follow, onNode } from '../../integration/operations/doctor/incidents/on-node.ts';
import { hostsIn } from '../../integration/operations/doctor/incidents/read-screen.ts';
import { replaceAsTold } from '../../integration/operations/doctor/incidents/replace.ts';
import {
  endpointsOf,
  type Host,
  initialCluster,
  memberId,
  Scene,
} from '../../integration/operations/doctor/incidents/scene.ts';
import { printedCommands } from '../../support/printed-commands.ts';
import type { EtcdRelease } from '../../support/servers/binaries.ts';

const MAX_SCREENS = 4;
const SETTLE_MS = 10_000;
const ASKS_OPERATOR =
  /compare|choose|if you keep|keep the cluster that|if a restore is under way|if its host has data/i;

/** A cluster of three, and the writes that have been acknowledged in it. */
class Split {
  readonly scene: Scene;
  readonly hosts: [Host, Host, Host];
  readonly keys: string[] = [];
  /** Whether the third member has the last write before the event. Otherwise the other members have it. */
  readonly isThirdNewest: boolean;

  constructor(release: EtcdRelease, isThirdNewest: boolean) {
    this.scene = new Scene(release);
    this.hosts = [this.scene.host(1), this.scene.host(2), this.scene.host(3)];
    this.isThirdNewest = isThirdNewest;
  }

  get all(): Host[] {
    return [...this.hosts, this.scene.host(4)].filter(({ dataDir }) => existsSync(dataDir));
  }

  async write(host: Host): Promise<void> {
    const key = `acknowledged-write-${this.keys.length}`;
    await host.go('put', key, 'value');
    this.keys.push(key);
  }

  /** Writes once more. Unless it is to have the newest data, the third member is stopped before that. */
  async writeLast(): Promise<void> {
    const [, second, third] = this.hosts;
    if (!this.isThirdNewest) await third.process.stop();
    await this.write(second);
    if (this.isThirdNewest) await third.serves();
  }

  async save(host: Host): Promise<string> {
    await host.go('snapshot', 'save', `${host.name}.db`);
    return `${host.name}.db`;
  }

  /** Restores with Go's etcdctl, which gives a cluster its old IDs if it gets the old members. */
  async restore(file: string, host: Host, members: readonly Host[]): Promise<void> {
    await host.wipe();
    const membership = [
      `--initial-cluster=${initialCluster(members)}`,
      `--initial-advertise-peer-urls=${host.peerUrl}`,
    ];
    await this.scene.go(
      'snapshot',
      'restore',
      file,
      `--name=${host.name}`,
      `--data-dir=${host.dataDir}`,
      ...membership,
    );
  }

  ask(host: Host, ...args: string[]): Promise<string | undefined> {
    if (!this.scene.running.includes(host)) return Promise.resolve(undefined);
    return this.scene.go(`--endpoints=${host.clientUrl}`, '--command-timeout=2s', ...args).catch(() => undefined);
  }

  /** Waits until each member serves or has exited. In some states, a member never does either. */
  async settle(): Promise<void> {
    const endMs = Date.now() + SETTLE_MS;
    for (const host of this.scene.running)
      while (host.process.alive && (await this.ask(host, 'get', 'probe')) === undefined && Date.now() < endMs)
        await sleep(200);
  }

  /** The keys that a host's member serves, or else has in the files of its next start. */
  async keysOf(host: Host): Promise<string[]> {
    const served = await this.ask(host, 'get', '--prefix', 'acknowledged', '--keys-only');
    const folder = join(host.dataDir, 'member');
    const files =
      served === undefined && existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [];
    const contents = files.filter((name) => /(db|\.wal)$/.test(name)).map((name) => readFileSync(join(folder, name)));
    return this.keys.filter((key) => served?.includes(key) ?? contents.some((bytes) => bytes.includes(key)));
  }

  /** The ID and the peer URL with which a serving member is listed. */
  async entryOf(host: Host): Promise<string[] | undefined> {
    const rows = (await this.ask(host, 'get', 'probe')) === undefined ? '' : await this.ask(host, 'member', 'list');
    const [id, , , url] =
      rows
        ?.split('\n')
        .find((row) => row.endsWith(host.clientUrl))
        ?.split(', ') ?? [];
    return id === undefined || url === undefined ? undefined : [id, url];
  }
}

async function move(split: Split, isListUpdated: boolean): Promise<void> {
  const [first, , third] = split.hosts;
  const fourth = split.scene.host(4);
  await split.writeLast();
  await third.process.stop();
  if (isListUpdated) await first.go('member', 'update', await memberId(first, third), `--peer-urls=${fourth.peerUrl}`);
  cpSync(third.dataDir, fourth.dataDir, { recursive: true });
  fourth.start({ ...third.flags, name: third.name });
  await fourth.serves();
}

async function restoreThird(split: Split, isAlone: boolean): Promise<void> {
  const third = split.hosts[2];
  const older = await split.save(third);
  await split.writeLast();
  await split.restore(split.isThirdNewest ? await split.save(third) : older, third, isAlone ? [third] : split.hosts);
  third.start();
}

async function restoreOthers(split: Split, isThirdListed: boolean): Promise<void> {
  const [first, second] = split.hosts;
  const older = await split.save(first);
  await split.writeLast();
  const file = split.isThirdNewest ? older : await split.save(second);
  for (const host of split.hosts) await host.process.stop();
  for (const host of [first, second]) await split.restore(file, host, isThirdListed ? split.hosts : [first, second]);
  for (const host of [first, second]) host.start();
}

/** Forces one member into a new cluster, while the other members are stopped. */
async function force(split: Split, forced: Host): Promise<void> {
  const [first] = split.hosts;
  if (split.isThirdNewest) await first.process.stop();
  await split.writeLast();
  for (const host of split.hosts) await host.process.stop();
  forced.start({ 'force-new-cluster': 'true' });
  await forced.serves();
  await forced.process.stop();
  forced.start({ 'force-new-cluster': undefined });
}

const EVENTS: Readonly<Record<string, (split: Split) => Promise<void>>> = {
  async 'it was removed'(split) {
    const [first, , third] = split.hosts;
    await split.writeLast();
    await first.go('member', 'remove', await memberId(first, third));
    await third.process.stop();
  },
  'it was moved': (split) => move(split, true),
  'it was moved without member update': (split) => move(split, false),
  'it was restored as a cluster of its own': (split) => restoreThird(split, true),
  'it was restored alone with its old IDs': (split) => restoreThird(split, false),
  'the others were restored without it': (split) => restoreOthers(split, false),
  'the others were restored with their old IDs': (split) => restoreOthers(split, true),
  'it was forced into a new cluster': (split) => force(split, split.hosts[2]),
  'another member was forced into a new cluster': (split) => force(split, split.hosts[0]),
  /** After a change of a role, a member of etcd 3.3.15 that is restarted drops the writes that others acknowledge. */
  async 'a restart made members drop writes'(split) {
    const [first, second, third] = split.hosts;
    await first.go('user', 'add', 'root:secret');
    await first.go('user', 'grant-role', 'root', 'root');
    await first.go('auth', 'enable');
    split.scene.clientFlags = ['--user=root:secret'];
    await split.write(first);
    await first.go('role', 'add', 'app');
    await first.go('role', 'grant-permission', 'app', 'readwrite', '/app/', '--prefix');
    await split.scene.settles();
    for (const host of split.isThirdNewest ? [first, second] : [third]) {
      await host.process.stop();
      host.start();
      await host.serves();
    }
    await split.write(split.isThirdNewest ? third : first);
  },
};

export const SPLITS = Object.keys(EVENTS).flatMap((event) =>
  [true, false].map((isThirdNewest) => ({ event, isThirdNewest })),
);

/** The number of the host on which `doctor --local` runs, or all endpoints. */
const VIEWS = [3, 1, 'endpoints'] as const;

/** Returns the fixes that were read. All but the last of them have been followed. */
async function followScreens(split: Split, view: (typeof VIEWS)[number], onChange: () => void): Promise<string[]> {
  const { scene, hosts } = split;
  const fixes: string[] = [];
  let host = view === 'endpoints' ? undefined : scene.host(view);
  const flags: string[] = [];
  while (fixes.length < MAX_SCREENS) {
    const serving = scene.running;
    const args = [...(host ? [...onNode(scene, host), ...scene.clientFlags] : [endpointsOf(...serving)]), ...flags];
    const { firstFix } = await scene.doctor(...args, '--skip=disk,load,network');
    if (firstFix === undefined || /^(upgrade to|use an odd number)/.test(firstFix)) break;
    const fix = await nextFix(scene, args);
    fixes.push(fix);
    const commands = printedCommands(fix);
    // After a move, the member's name stands for its new host.
    const named = split.all.findLast((each) => (each.flags['name'] ?? each.name) === hostsIn(fix)[0]);
    const startsEmpty = fix.startsWith('start etcd there with an empty data directory');
    if (ASKS_OPERATOR.test(fix)) break;
    if (commands.some((command) => command.includes('doctor --hash')) && flags.length === 0) {
      flags.push('--hash');
      continue;
    }
    if (commands[0] === 'etcdctl doctor --local' && named !== undefined && named !== host) {
      host = named;
      continue;
    }
    const change = commands.find((command) => / member (add|replace|update) /.test(command));
    if (change === undefined && !startsEmpty && !(host && /let the kubelet start/.test(fix))) break;
    onChange();
    const login = (command: string) => command.replaceAll('--user=root', '--user=root:secret');
    const replaced = hosts.find(({ peerUrl }) => change?.includes(`--peer-urls=${peerUrl}`));
    if (host && change && /aside/.test(fix)) await follow(scene, host, login(fix));
    else if (startsEmpty) {
      await hosts[2].wipe();
      hosts[2].start({ 'initial-cluster-state': 'existing' });
    } else if (replaced && change?.includes('member replace')) {
      await replaced.stop();
      renameSync(replaced.dataDir, `${replaced.dataDir}.old-${fixes.length}`);
      await replaceAsTold(scene, replaced, login(fix));
    } else {
      if (change !== undefined) await scene.paste(login(change));
      if (host && !serving.includes(host)) host.start();
    }
    await split.settle();
  }
  return fixes;
}

async function build(split: Split, event: string): Promise<void> {
  await split.scene.three();
  await split.write(split.hosts[0]);
  await split.scene.settles();
  await EVENTS[event]?.(split);
  await split.settle();
  // A side that serves goes on taking writes. A login at a member that drops writes would get none acknowledged.
  for (const host of split.scene.clientFlags.length > 0 ? [] : split.scene.running)
    if ((await split.entryOf(host)) !== undefined) await split.write(host);
}

const look = (split: Split) =>
  Promise.all(
    split.all.map(async (host) => ({
      host,
      keys: await split.keysOf(host),
      entry: await split.entryOf(host),
      hash: (await split.ask(host, 'endpoint', 'hashkv'))?.split(', ')[1],
    })),
  );

/** A serving member whose hash differs from those of all other members may be replaced, unless a write is lost with it. */
async function harmSince(before: Awaited<ReturnType<typeof look>>, split: Split): Promise<string[]> {
  const harm: string[] = [];
  const lists = await Promise.all(split.all.map((host) => split.ask(host, 'member', 'list')));
  for (const { host, keys, hash, entry: [id, url] = [] } of before) {
    const kept = await split.keysOf(host);
    harm.push(...keys.filter((key) => !kept.includes(key)).map((key) => `${host.name} has given up ${key}`));
    const others = before.filter((each) => each.host !== host && each.entry !== undefined);
    const isSound = id !== undefined && (others.length === 0 || others.some((each) => each.hash === hash));
    const rows = lists.flatMap((list) => list?.split('\n').filter((row) => row.startsWith(`${id},`)) ?? []);
    // A member may get the peer URL at which it really listens.
    const isIntact =
      rows.length > 0 && rows.every((row) => row.includes(`${url},`) || row.includes(`${host.peerUrl},`));
    if (isSound && !isIntact) harm.push(`the serving member on ${host.name} was removed or readdressed`);
  }
  return harm;
}

/** Returns what the screens said from each view, and the harm that following them has done. */
export async function judgeSplit(release: EtcdRelease, { event, isThirdNewest }: (typeof SPLITS)[number]) {
  const results = [];
  const views = [...VIEWS];
  while (views.length > 0) {
    const split = new Split(release, isThirdNewest);
    try {
      await build(split, event);
      const before = await look(split);
      // The next view gets the same cluster, unless a fix has changed it.
      const state = { isChanged: false };
      while (!state.isChanged && views.length > 0) {
        const view = views.shift() ?? 'endpoints';
        const fixes = await followScreens(split, view, () => (state.isChanged = true));
        results.push({ view, fixes, harm: state.isChanged ? await harmSince(before, split) : [] });
      }
    } finally {
      await split.scene.end();
    }
  }
  return results;
}
