/** Why the node's member cannot join: its data directory or its `--initial-*` flags do not fit the member list. */
import { etcdctl } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { followsLeader, majorityOf, memberName } from '../../cluster/index.ts';
import { giveUp, movedAway } from '../advice/give-up.ts';
import { canSnapshot, saveFirst, storesText, useStore } from '../advice/other-data.ts';
import { ownEntryRepair } from '../advice/own-entry.ts';
import { RUN_AGAIN } from '../advice/reach.ts';
import { rejoining, startJoining, stopAndMove } from '../advice/rejoin.ts';
import { restoreOneFile, unlessRestoring } from '../advice/restore.ts';
import { type Detection, failure, forEach, when } from '../cause.ts';
import { type Facts, voterStates } from '../evidence/facts.ts';
import { isSetAside, listOf, type StoredMember, valueOf } from '../../../host/machine/facts/index.ts';
import { hasFormed } from '../../history/index.ts';
import { localHistory } from '../evidence/node/history.ts';
import { membershipFaults } from '../evidence/node/membership.ts';
import { movedMembers } from '../evidence/node/moved.ts';
import { otherData } from '../evidence/node/other-data.ts';
import type { OtherCluster, Situation } from '../evidence/node/situation.ts';
import { type SilentCondition, silentConditions } from '../evidence/silent-cluster.ts';
import { newFileName, timeText } from '../times.ts';
import { bare, type Fix, inline, inTurn, phrase, stop } from '../fix.ts';

const explains = ['member-stopped', 'member-not-serving', 'wrong-cluster'] as const;

const mismatch = ({ node, stored, other }: Situation & { stored: StoredMember; other: OtherCluster }): string =>
  `cluster ID mismatch: ${node.data?.path} has the data of cluster ${formatId(stored.clusterId)}, but ${other.urls[0]} belongs to cluster ${formatId(other.clusterId)}`;

const idsText = (memberId: bigint, clusterId: bigint): string =>
  `member ${formatId(memberId)} of cluster ${formatId(clusterId)}`;

/** A member can be replaced only if the other members have the data and a quorum. */
async function withoutDirectoryFix(
  situation: Situation,
  facts: Facts,
  hasSnapshot = canSnapshot(situation),
): Promise<Fix> {
  const others = (await voterStates(facts)).filter(({ member }) => member.ID !== situation.own?.member.ID);
  if (others.filter(followsLeader).length >= majorityOf(others.length + 1))
    return inTurn(situation.node.advice.stop, RUN_AGAIN);
  if (hasSnapshot) return phrase`restore that snapshot: ${bare(etcdctl`help recovery`)}`;
  return others.length > 0
    ? phrase`restore a backup, as ${inline(etcdctl`help recovery`)} describes, and import the saved keys`
    : phrase`${situation.node.advice.restart}, which leaves it empty, and import the keys: ${bare(etcdctl`import ${'running.jsonl'}`)}`;
}

export const foreignData = failure('foreign-data', {
  summary: "The member's data directory belongs to another cluster, or was replaced while etcd ran.",
  explains,
  node: [
    when(membershipFaults, 'data-replaced', (fault, facts) => {
      const { node, own, stored } = fault;
      return {
        text: `it runs as ${idsText(own.member.ID, own.cluster.clusterId)}, but ${node.data?.path} has the data of ${idsText(stored.memberId, stored.clusterId)}`,
        fix: phrase`${saveFirst(fault, facts)}. If the directory has the data that you want, ${node.advice.restart}`,
      };
    }),
    when(membershipFaults, 'not-restored', (fault, facts) => {
      const text = `the other members were restored from a snapshot, but ${fault.node.data?.path} has the data from before that restore`;
      return rejoining(facts, fault, text, unlessRestoring(''));
    }),
    when(membershipFaults, 'foreign', (fault, facts) => {
      const { restoredAt } = fault.stored;
      const ifRight = 'if that cluster is the right one, ';
      const isFormed = hasFormed(fault.other);
      // A restore that is under way would list this member. A cluster that serves without it has left it out.
      if (fault.entry === undefined && isFormed)
        return rejoining(facts, fault, `${mismatch(fault)}, which does not list this member`, ifRight);
      const restored = restoredAt
        ? `. Its data was restored from a snapshot at ${timeText(restoredAt)}, but that member was not restored from the same file`
        : '';
      const text = mismatch(fault) + restored;
      if (!isFormed && restoredAt) return { text, fix: restoreOneFile() };
      return rejoining(facts, fault, text, unlessRestoring(isFormed ? ifRight : ''));
    }),
  ],
});

export const dataLost = failure('data-lost', {
  summary:
    "The member's data is gone, lacks a file of its log, or was reverted to an earlier state, but the member is still in the member list.",
  // The new member gets the peer URL of this node, and a start with the old data would fail.
  explains: [...explains, 'peer-url-differs'],
  node: [
    when(membershipFaults, 'data-gone', async (fault, facts) => {
      const [found] = await otherData(facts);
      const steps = found && inTurn(fault.node.advice.stop, useStore(found, found.stores[0]), fault.node.advice.start);
      const back = found && phrase` (${storesText(found.stores)}: ${steps})`;
      return {
        text: `it is running, but ${fault.node.data?.path} has no log any more, so it will have no data at its next start`,
        fix: phrase`${saveFirst(fault, facts)}. Then put the directory back${back}, or ${await withoutDirectoryFix(fault, facts)}`,
      };
    }),
    when(membershipFaults, 'log-gap', async (fault, facts) => ({
      text: `it is running, but its write-ahead log lacks ${fault.files.join(', ')}, which its next start needs`,
      fix: phrase`do not restart etcd yet. Save its data with ${inline(etcdctl`snapshot save ${newFileName('running', facts.now)} ${{ endpoints: fault.own?.endpoint }}`)}. If the file was only moved, put it back. Otherwise ${await withoutDirectoryFix(fault, facts, true)}`,
    })),
    when(membershipFaults, 'reverted', async (fault, facts) => ({
      ...(await rejoining(
        facts,
        fault,
        `its log ends at entry ${fault.lastIndex}, but it has acknowledged entry ${fault.acknowledged} to the leader. Its disk was reverted to an earlier state or has lost writes, so starting it again fails with "tocommit is out of range"`,
        'if the disk with its latest data still exists, mount that disk. Otherwise ',
      )),
      values: { last_index: String(fault.lastIndex), acknowledged_index: String(fault.acknowledged) },
    })),
    when(membershipFaults, 'data-lost', async (fault, facts) => {
      const [found] = await otherData(facts);
      const store = found?.stores.find((each) => each.memberId === fault.entry.ID && !isSetAside(each));
      const steps = store && inTurn(fault.node.advice.stop, useStore(fault, store), RUN_AGAIN);
      const moved = store && phrase`${storesText([store])}. If that is this member's latest data, ${steps}. Otherwise `;
      const what = (await localHistory(facts)).answer === 'no-data' ? 'data' : 'log';
      const text = `${fault.node.data?.path} has lost the ${what} of member ${formatId(fault.entry.ID)}. That member is still in the member list, but etcd cannot start again as that member`;
      return rejoining(
        facts,
        fault,
        text,
        phrase`${moved}first check that its disk is mounted. If the disk is mounted, `,
      );
    }),
  ],
});

export const memberRemoved = failure('member-removed', {
  summary: 'The data directory belongs to a member that was removed.',
  explains: [...explains, 'endpoint-unreachable'],
  node: when(membershipFaults, 'removed', (fault, facts) => {
    const { other, stored, storedList, node } = fault;
    const how = storedList?.holdsRemoval
      ? 'was removed from the cluster'
      : 'was removed from the cluster, or dropped by --force-new-cluster';
    const text = `member ${formatId(stored.memberId)}, whose data is in ${node.data?.path}, ${how}, and cannot come back with that data`;
    if (other !== undefined) return rejoining(facts, { ...fault, other }, text);
    const fix = phrase`to add it back, run doctor again with the client URL of another member: ${bare(etcdctl`doctor --only-endpoints=${'URL'}`)}`;
    return { text, fix };
  }),
});

export const memberMoved = failure('member-moved', {
  summary: "The node's member answers on another host, so this host has only an old copy of it.",
  explains,
  node: forEach(movedMembers, (moved) => ({ ...movedAway(moved), retiresHost: true })),
});

export const memberNotAdded = failure('member-not-added', {
  summary: 'The member has no data, and its peer URL is not in the member list.',
  explains,
  node: when(membershipFaults, 'not-added', (fault, facts) => {
    const { node, other } = fault;
    const unused = other.members.filter(({ name }) => name === '').flatMap(({ peerURLs }) => peerURLs);
    const also = unused.length === 0 ? '' : `; a member was added with ${unused.join(', ')}, but has not started`;
    const text = `its peer URL ${valueOf(node.settings, 'initial-advertise-peer-urls')} is not in the member list of the cluster at ${other.urls[0]}${also}`;
    return rejoining(facts, fault, text);
  }),
});

export const clusterStateNew = failure('cluster-state-new', {
  summary: 'The member was added to a cluster, but has or had `--initial-cluster-state=new`.',
  explains,
  node: [
    when(membershipFaults, 'founded-anew', (fault, facts) =>
      rejoining(
        facts,
        fault,
        `it ${valueOf(fault.settings, 'initial-cluster-state') === 'existing' ? 'was once' : 'was'} started with --initial-cluster-state=new, so it created a new cluster instead of joining (${mismatch(fault)})`,
      ),
    ),
    when(membershipFaults, 'would-found-anew', (fault) => ({
      text: 'it was added to a running cluster, but its --initial-cluster-state is new, so it would create a cluster of its own',
      fix: startJoining(fault, fault.other, fault.entry),
    })),
  ],
});

export const initialClusterDiffers = failure('initial-cluster-differs', {
  summary:
    "`--initial-cluster` differs between the members, from the member list, or from the member's own name and peer URL.",
  explains,
  node: [
    when(membershipFaults, 'founded-differently', (fault, facts) =>
      rejoining(
        facts,
        fault,
        `it was first started with another --initial-cluster or --initial-cluster-token than the other members (${mismatch(fault)})`,
      ),
    ),
    when(membershipFaults, 'list-differs', (fault) => {
      const differences = [
        ...fault.lacking.map(({ name, url }) => `it lacks ${name === '' ? url : `${name}=${url}`}`),
        ...fault.extra.map((url) => `${url} is not a member`),
      ];
      const text = `its --initial-cluster differs from the member list: ${differences.join(', ')}`;
      return { text, fix: startJoining(fault, fault.other, fault.entry) };
    }),
    when(membershipFaults, 'name-twice', (fault) => ({
      text: `its --initial-cluster has the name ${fault.name} twice. etcd takes those entries for one member, so each member needs a name of its own`,
      fix: startJoining(fault, fault.other, fault.entry),
    })),
    when(membershipFaults, 'own-entry-differs', (fault) => {
      const { settings, advice } = fault.node;
      const { text, edits, elsewhere } = ownEntryRepair(settings, fault);
      const { name, ownUrls } = fault;
      const advertised = listOf(settings, 'initial-advertise-peer-urls');
      const further = ownUrls.filter((url) => !advertised.includes(url));
      // If only the name's further entries are wrong, a new address of the member itself leaves the same fault.
      const isOwnListed = advertised.every((url) => ownUrls.includes(url));
      const faults = [ownUrls.length === 0 || isOwnListed ? { name, further } : { ownUrls, advertised }];
      const byHand = `nothing shows which setting is wrong. Both --initial-advertise-peer-urls and its entry of --initial-cluster need the URL at which the other members reach it`;
      return { text, fix: inTurn(edits ? advice.change(edits) : byHand, elsewhere, advice.start), faults };
    }),
  ],
  members: when(silentConditions, 'never-formed', neverFormed),
});

/** The peer ports do not show whether the members have data, because a restore also forgets who has served. */
async function neverFormed(
  found: SilentCondition & { readonly kind: 'never-formed' },
  facts: Facts,
): Promise<Detection> {
  const { cluster, peer, theirs } = found;
  const ids = `the cluster has never formed: it has the cluster ID ${formatId(cluster.clusterId)}, and ${memberName(peer)} has ${formatId(theirs.clusterId)}, and etcd logs "cluster ID mismatch"`;
  const stored = facts.node?.data?.read();
  if (stored?.kind === 'member' && stored.restoredAt !== undefined)
    return { text: `${ids}. They were not restored from the same snapshot file`, fix: restoreOneFile() };
  return giveUp(facts, found, {
    text: `${ids}. They were restored from different snapshot files, or first started with different values of --initial-cluster or --initial-cluster-token`,
    steps: (clearance) =>
      phrase`if they were restored, ${restoreOneFile()}. Only if the cluster is new and has never had data: ${stopAndMove(clearance, stop('stop all members'), 'their data directories')}, and start them with the same --initial-cluster and --initial-cluster-token`,
  });
}
