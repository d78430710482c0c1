import { randomBytes, randomInt } from 'node:crypto';
import { messageOf, nextTurn, workError } from '../base/index.ts';
import { List } from '../base/collections/list.ts';
import { withTimeLimit } from '../base/waiting/time-limit.ts';
import { DEFAULT_MAX_REQUEST_BYTES } from '../server/member/index.ts';
import type { EtcdPki } from '../server/pki/index.ts';
import { message } from '../server/raft/index.ts';
import { ClusterEnvironment } from './cluster-environment.ts';
import { openClusterStorage } from './cluster-storage.ts';
import { clusterTls } from './cluster-tls.ts';
import { EmbeddedCluster, type OpenEtcd3 } from './cluster.ts';
import type { KeyAndValue } from './data/key-space.ts';
import type { Beginning, MemberProcess } from './member-process.ts';
import type { ClusterNode } from './node.ts';
import { type ClusterOptions, StartError } from './options.ts';
import { type Settings, settingsOf } from './settings.ts';

/**
 * How long a member may take to win the first election before the next member campaigns. Both TURNS idle event
 * loop iterations and WAIT_MS must have passed, because on a busy machine one limit alone can be reached too early.
 */
const TURNS = 100;
const WAIT_MS = 300;

/**
 * Makes one member campaign immediately, as in a leadership transfer, instead of waiting for an election timeout. If it
 * does not win because another member's log is newer, each of the others campaigns once. Resolves when all members
 * follow one leader.
 */
async function electFirst(
  nodes: readonly ClusterNode[],
  { network, clock }: ClusterEnvironment,
  isOver: () => boolean,
): Promise<void> {
  const waiting = [...nodes];
  for (let turns = 0, sinceMs = Number.NEGATIVE_INFINITY; !isOver() && !isSettled(nodes); turns++) {
    const [next] = waiting;
    // A campaign that waits for a slow disk has not failed. A rival could split the vote, which on a virtual clock is final.
    if (!clock.isQuiet) turns = 0;
    const isOverdue = turns > TURNS && performance.now() - sinceMs > WAIT_MS;
    if (next !== undefined && mayCampaign(next, nodes) && (waiting.length === nodes.length || isOverdue)) {
      waiting.shift();
      turns = 0;
      sinceMs = performance.now();
      network.at(next.id)?.receiver.message(message('MsgTimeoutNow', { to: next.id, from: next.id }));
    }
    await nextTurn();
  }
}

/**
 * The log of a new cluster starts with one entry per member. Raft does not campaign until these entries are applied.
 */
const mayCampaign = ({ running }: ClusterNode, initialMembers: readonly ClusterNode[]): boolean =>
  running !== undefined && running.leaderId === 0n && running.appliedIndex >= BigInt(initialMembers.length);

function isSettled(nodes: readonly ClusterNode[]): boolean {
  const leaders = new Set(nodes.map(({ running }) => running?.leaderId ?? 0n));
  return leaders.size === 1 && !leaders.has(0n);
}

const SEEDS = 2 ** 47;
const PASSWORD_BYTES = 18;

/** Dependencies that are passed by other modules of this project, never by users. */
export interface LaunchDeps {
  readonly openEtcd3: OpenEtcd3;
  /** Certificates to use instead of generating them. */
  readonly pki?: EtcdPki;
  /** The data directory belongs to the only member, instead of containing one directory per member. */
  readonly isSingleMember?: boolean;
  /** The keys to start with, for a caller that has read its data already. */
  readonly firstKeys?: List<KeyAndValue> | undefined;
  /** See `MemberOptions.unsavedPassword`. */
  readonly unsavedPassword?: string | undefined;
  /** Ends the reading and the writing of `data`, which can take long. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Starts a cluster. Releases all resources if that fails.
 * @throws StartError
 */
export async function launch(options: ClusterOptions, deps: LaunchDeps): Promise<EmbeddedCluster> {
  const { signal } = deps;
  const given = settingsOf(options, randomInt(SEEDS));
  const entries = deps.firstKeys ?? (await keysOfData(options, signal));
  const settings = { ...withRoomFor(entries, given), unsavedPassword: deps.unsavedPassword };
  const tls = await clusterTls(options.tls, async () => deps.pki ?? newPki(settings));
  const { isSingleMember = false } = deps;
  const environment = new ClusterEnvironment(settings, await openClusterStorage(settings, isSingleMember), {
    tls: tls?.server,
    isSingleMember,
  });
  const initialMembers = (): Beginning => ({
    initialCluster: new Map(nodes.map(({ name, peerUrl }) => [name, [peerUrl]])),
    initialClusterState: 'new',
  });
  const nodes = Array.from({ length: settings.size }, () => environment.newNode(undefined, initialMembers));
  const { openEtcd3 } = deps;
  const cluster = new EmbeddedCluster({ environment, nodes, tls: tls?.client, openEtcd3, firstKeys: entries });
  const obstacle = (): string =>
    cluster.leader !== undefined && entries.length > 0 ? 'the keys of data are not yet written' : 'there is no leader';
  const { startTimeoutMs } = settings;
  const timeout = (): StartError => new StartError(`${obstacle()} after ${startTimeoutMs} ms`);
  let isOver = false;
  try {
    await withTimeLimit(startTimeoutMs, timeout, () =>
      bringUp(cluster, { environment, nodes, settings, signal, isOver: () => isOver }),
    );
    return cluster;
  } catch (error) {
    const text = `the cluster did not start: ${messageOf(error)}`;
    // A timeout error has no cause, so attach the members' log, which may explain it.
    const cause = error instanceof StartError ? (error.cause ?? environment.log.asCause()) : workError(error);
    isOver = true;
    await cluster.stop().catch(() => undefined);
    throw new StartError(text, { cause });
  }
}

/** More than the header of a put's entry in the log. */
const REQUEST_HEADER_BYTES = 1024;

/** The cluster that the keys are from may have had a higher limit on its requests than the default. */
function withRoomFor(entries: List<KeyAndValue>, settings: Settings): Settings {
  let largest = 0;
  for (const { key, value } of entries) largest = Math.max(largest, key.length + value.length);
  const { maxRequestBytes = Math.max(DEFAULT_MAX_REQUEST_BYTES, largest + REQUEST_HEADER_BYTES) } = settings.limits;
  return { ...settings, limits: { ...settings.limits, maxRequestBytes } };
}

interface Start {
  readonly environment: ClusterEnvironment;
  readonly nodes: readonly ClusterNode[];
  readonly settings: Settings;
  readonly signal: AbortSignal | undefined;
  readonly isOver: () => boolean;
}

async function bringUp(cluster: EmbeddedCluster, start: Start): Promise<void> {
  const { environment, nodes, settings, signal, isOver } = start;
  const processes = await listenAll(nodes);
  await Promise.all(processes.map(([node, process]) => node.begin(process)));
  await electFirst(nodes, environment, isOver);
  await Promise.all(nodes.flatMap(({ running }) => running?.whenReady ?? []));
  // On a busy machine, an election can interrupt the start.
  while (!isOver() && cluster.leader === undefined) await nextTurn();
  await untilAllApplied(nodes, cluster.leader?.running?.appliedIndex ?? 0n, isOver);
  const { rootPassword } = settings;
  const password = rootPassword === '' ? randomBytes(PASSWORD_BYTES).toString('base64url') : rootPassword;
  await cluster.populate(password, signal);
}

/**
 * Waits until every member has applied the log up to `index`. A member's own "ready" state is not enough, because it
 * only means that the member has applied the entry with its name and URLs.
 */
async function untilAllApplied(nodes: readonly ClusterNode[], index: bigint, isOver: () => boolean): Promise<void> {
  const isBehind = ({ running }: ClusterNode): boolean => running !== undefined && running.appliedIndex < index;
  while (!isOver() && nodes.some(isBehind)) await nextTurn();
}

/** Opens all listeners, or none if one fails. */
async function listenAll(nodes: readonly ClusterNode[]): Promise<(readonly [ClusterNode, MemberProcess])[]> {
  const results = await Promise.allSettled(nodes.map(async (node) => [node, await node.listen()] as const));
  const listening = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  const failure = results.find((result) => result.status === 'rejected');
  if (failure === undefined) return listening;
  await Promise.all(listening.map(([, process]) => process.kill()));
  throw failure.reason;
}

async function newPki({ listen }: Settings): Promise<EtcdPki> {
  const { issueEtcdPki } = await import('../server/pki/index.ts');
  return issueEtcdPki({ hosts: listen ? [listen.host] : [], nowMs: Date.now() });
}

async function keysOfData(options: ClusterOptions, signal: AbortSignal | undefined) {
  if (options.data === undefined) return List.of<KeyAndValue>([]);
  const { firstKeys } = await import('./data/first-keys.ts');
  return (await firstKeys(options.data, { ...options, signal })).entries;
}
