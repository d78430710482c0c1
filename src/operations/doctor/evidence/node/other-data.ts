/** Where else this host has a member's data, and whether the member is about to do without that data. */
import { givenValueOf, valueOf } from '../../../../host/machine/facts/index.ts';
import { isRecent } from '../../times.ts';
import { derived, type Facts } from '../facts.ts';
import { histories } from '../histories.ts';
import { hasFormed } from '../../../history/index.ts';
import { ownServers } from '../certificates/roles.ts';
import { replacedData } from './membership.ts';
import { isDataHidden, localSituation, type Situation } from './situation.ts';

export const servesApiServer = ({ node: { apiServer, isIsolated }, settings }: Situation): boolean =>
  apiServer !== undefined && !isIsolated && ownServers(apiServer, settings).length > 0;

/** The list has one item if the member's disk is not where etcd needs it, and no other cause names that state. */
export const diskFaults = derived(async (facts) => {
  const situation = await localSituation(facts);
  const fault = situation?.node.unmountedData ? undefined : await situation?.node.diskFault?.();
  if (situation === undefined || fault === undefined) return [];
  const { node, own, stored, now } = situation;
  // A disk that is mounted only by hand is not meant for a store that has long run without it.
  if (fault.isManual && stored?.kind === 'member' && !isRecent(node.data?.createdAt?.(), now)) return [];
  return own && !fault.mountPoint && replacedData(situation, own).some(({ kind }) => kind !== 'log-gap')
    ? []
    : [{ ...situation, ...fault }];
});

/** The last run in the member's log whose data or log directory differs from the definition. */
export const runElsewhere = derived(async (facts) => {
  const [[history], settings] = [await histories(facts).catch(() => []), facts.node?.settings];
  const runs = history?.records.log?.members.flatMap((member) => member.runs) ?? [];
  const differs = (flag: string, used: string | undefined) => settings && used !== givenValueOf(settings, flag);
  return runs
    .toSorted((a, b) => (a.first.timeMs ?? 0) - (b.first.timeMs ?? 0))
    .map((run) => ({ dataDir: run.dataDirectory, walDir: run.settings.get('wal-dir') }))
    .findLast(({ dataDir, walDir }) => dataDir && (differs('data-dir', dataDir) || differs('wal-dir', walDir)));
});

/** Whether the last run that served before a time has ended because it could not find its own files. */
export async function lostFilesBefore(facts: Facts, time: Date): Promise<boolean> {
  const [history] = await histories(facts).catch(() => []);
  const end = history?.ended.findLast(
    ({ endMs = Infinity, logged }) => endMs <= time.getTime() && logged?.wasReady,
  )?.end;
  return end !== undefined && 'line' in end && /no such file or directory/.test(end.line ?? '');
}

/**
 * The list has one item if there is such data. `hasKeys` is about the present store, and is true if that is unknown.
 * `startsEmpty` means that the next start founds a cluster, or takes up such a cluster that has no keys yet.
 */
export const otherData = derived(async (facts) => {
  const situation = await localSituation(facts);
  if (situation?.node.otherStores === undefined || isDataHidden(situation)) return [];
  const { node, own, other, asked, isRunning } = situation;
  const [first, ...more] = await situation.node.otherStores(await runElsewhere(facts));
  if (first === undefined) return [];
  const hasKeys = (own?.status.header?.revision ?? 0n) > 1n || (await node.data?.hasKeys?.()) !== false;
  const waitsToJoin = valueOf(node.settings, 'initial-cluster-state') === 'existing' && asked.length > 0;
  const isUnused = !isRunning && !hasKeys && node.data?.createdAt?.() !== undefined;
  const isEmpty = isUnused || (node.nextData ?? node.data)?.read().kind === 'empty';
  const startsEmpty = isEmpty && !waitsToJoin && !(other && hasFormed(other));
  return [{ ...situation, stores: [first, ...more] as const, hasKeys, startsEmpty }];
});
