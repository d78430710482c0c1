import { explained, hint, type Message, warning } from '../../../base/advice/message.ts';
import { advice, type Advice, printable, quote, type ShellCommand, systemCommand } from '../../../base/index.ts';
import { BRING_BACK, bringBackCommand } from '../../../base/advice/recovery-plan.ts';
import {
  type MemberRestoreOptions,
  REVISION_STEP,
  type Restored,
  type RestoredMember,
  type RestoreOptions,
} from '../../../offline/snapshot/index.ts';
import { isStored } from '../../command-parts/snapshot-source.ts';
import { factTable, type Report } from '../../printers/report.ts';
import { jsonObject } from '../../printers/shapes/struct.ts';
import { hex } from '../../printers/text.ts';
import type { Target } from './restore-target.ts';
import { hostOf } from '../../../base/etcd/member-urls.ts';
import type { RestoreJson } from '../../printers/documents/snapshots.ts';

/** The arguments of `snapshot restore` that must be the same on every host of the cluster. */
export interface Repeated {
  readonly path: string;
  readonly dataDir: string;
  readonly walDir: string;
  readonly peers: readonly string[];
  readonly replace: boolean;
  readonly skipHashCheck: boolean;
  readonly autoBump: boolean;
}

/** How to start the restored member on this host. */
export interface Start {
  /** Sentences that say what has to be changed or checked first. */
  readonly preconditions: readonly string[];
  /** Whether etcd's settings show that it reads the restored write-ahead log. */
  readonly isLogVerified: boolean;
  /** The commands that start etcd. Empty if they are unknown, or if the kubelet starts etcd by itself. */
  readonly commands: readonly Advice[];
  readonly healthCheck: Advice;
  /** The commands that start the Kubernetes control plane. */
  readonly controlPlane: readonly Advice[];
}

/** Lists the remaining steps after one member has been restored: restore the other members, then start all of them. */
export function nextSteps(
  tool: string,
  restored: RestoredMember & { readonly hasV2Keys: boolean },
  repeated: Repeated,
  start: Start,
): Advice[] {
  const { name, members, learners } = restored;
  const bump = restored.revisionNow - restored.revision;
  const others = members.filter((member) => member.name !== name);
  const hosts = new Set(members.map(({ peerUrls }) => placeOf(peerUrls)));
  return [
    ...(restored.hasV2Keys ? ['keep the old data: the restored member has none of its v2 keys'] : []),
    ...(learners.length > 0
      ? [`left out: ${learners.map(printable).join(', ')} (learners: add them anew when the cluster runs)`]
      : []),
    ...(others.length > 0
      ? [`the same file has to be restored on ${others.map((member) => printable(member.name)).join(' and ')}:`]
      : []),
    ...others.map(
      (member) =>
        advice`  ${commandLine(tool, member.name, repeated, bump)}    # on ${printable(placeOf(member.peerUrls))}`,
    ),
    ...(restored.mayHaveFormer
      ? [
          'a snapshot from before etcd 3.6 can list former members, which would count for the quorum. If one of these members no longer exists, restore again with --peer NAME= on every host',
        ]
      : []),
    ...(hosts.size < members.length && repeated.dataDir !== ''
      ? ['members on the same host need their own directories: change --data-dir in these commands']
      : []),
    ...(restored.oldRevision === undefined ? unchecked(repeated, bump, start) : []),
    ...(restored.oldestRelease === undefined ? [] : [releaseNote(restored.oldestRelease)]),
    ...startSteps(start, members.length),
    ...(repeated.peers.some((peer) => peer.endsWith('=')) ? [advice`later, ${BRING_BACK}: ${bringBackCommand()}`] : []),
  ];
}

/**
 * etcd 3.6 and later refuse a newer storage version. Older releases do not know that field, so they start even on data
 * whose format they do not support.
 */
export const releaseNote = (oldestRelease: string): string =>
  `the restored data needs etcd ${oldestRelease} or later: ${oldestRelease === '3.6' ? '' : 'etcd 3.6 refuses it, and '}releases before 3.6 do not check its storage version`;

const indented = (lines: readonly Advice[]): Advice[] => lines.map((line) => advice`  ${line}`);

function startSteps({ preconditions, commands, healthCheck, controlPlane }: Start, size: number): Advice[] {
  const etcd = size === 1 ? 'etcd' : `etcd on all ${size}`;
  const here = size === 1 ? '' : '; on this host';
  return [
    ...preconditions,
    ...(commands.length === 0
      ? [advice`then start ${etcd}; ${healthCheck}`]
      : [`then start ${etcd}, and check its health${here}:`, ...indented([...commands, healthCheck])]),
    ...(controlPlane.length === 0 ? [] : ['when etcd is healthy, start the control plane:', ...indented(controlPlane)]),
  ];
}

/**
 * Returns warnings about two risks that a restore cannot check without the old member's data: a separate WAL directory,
 * and an earlier restore of the cluster.
 */
const unchecked = ({ walDir, autoBump }: Repeated, bump: bigint, { isLogVerified }: Start): string[] => [
  ...(walDir === '' && !isLogVerified
    ? ['if etcd runs with --wal-dir, restore again with that flag: its old log would undo the restore']
    : []),
  ...(autoBump
    ? [
        `if the cluster has already been restored since this snapshot was taken, use --bump-revision=${bump + REVISION_STEP} or more on every host`,
      ]
    : []),
];

/**
 * Returns the warning for a restore without `--initial-cluster`. Most guides omit that flag, but the restore then drops
 * the snapshot's members.
 */
export function droppedMembersWarning(
  tool: string,
  path: string,
  cluster: Omit<RestoreOptions, 'source'>,
  { dataDir, droppedMembers }: Restored,
): Message {
  const dropped = droppedMembers.map(({ name, peerUrls }) => `${name || 'unstarted'} (${peerUrls.join(', ')})`);
  const listed = [...new Set(dropped)].toSorted().join(', ');
  const names = new Set(droppedMembers.flatMap(({ name, isLearner }) => (name === '' || isLearner ? [] : name)));
  const [name = 'NAME'] = names.size === 1 ? names : [];
  const { walDir = '', initialCluster } = cluster;
  const command = replacingCommand(tool, path, cluster, { name, dataDir, walDir });
  const where = names.size === 1 ? '' : ' on each host, with the name of its member';
  const problem = `the restored cluster has only the member ${initialCluster}, and drops the members of the snapshot: ${printable(listed)}`;
  return explained(warning`${problem}`, [hint`to keep them, restore with --as=NAME${where}: ${command}`]);
}

/** Returns the command that repeats a restore with `--as` and `--replace`, for another target. */
export function replacingCommand(
  tool: string,
  path: string,
  given: Pick<MemberRestoreOptions, 'skipHashCheck' | 'bumpRevision' | 'autoBump' | 'peers'>,
  { name = 'NAME', dataDir, walDir }: Target,
): ShellCommand {
  const { skipHashCheck = false, bumpRevision = 0n, autoBump = bumpRevision === 0n, peers = [] } = given;
  const file = isStored(path) ? path : 'FILE';
  const repeated = { path: file, dataDir, walDir, peers, replace: true, skipHashCheck, autoBump };
  return commandLine(tool, name, repeated, autoBump ? REVISION_STEP : bumpRevision);
}

function commandLine(tool: string, name: string, repeated: Repeated, bump: bigint): ShellCommand {
  const { path, dataDir, walDir, peers, replace, skipHashCheck, autoBump } = repeated;
  const words = [
    tool,
    'snapshot',
    'restore',
    path,
    '--as',
    name,
    ...(dataDir === '' ? [] : ['--data-dir', dataDir]),
    ...(walDir === '' ? [] : ['--wal-dir', walDir]),
    ...peers.flatMap((peer) => ['--peer', peer]),
    ...(replace ? ['--replace'] : []),
    ...(skipHashCheck ? ['--skip-hash-check'] : []),
    ...(autoBump && bump === REVISION_STEP ? [] : [`--bump-revision=${bump}`]),
  ];
  return systemCommand(...words);
}

/** The host of a peer URL; the whole URL if it has none. */
/** An IPv6 address keeps its brackets. A Unix socket has no host, so its URL stands for the member's place. */
const placeOf = ([url = '']: readonly string[]): string => hostOf(url).replace(/.*:.*/, '[$&]') || url;

/** @param steps human-readable lines that list the remaining steps */
export function restoreReport(restored: RestoredMember, steps: readonly string[]): Report {
  const { name, members, revision, revisionNow, clusterId, movedAside } = restored;
  const names = members.map((member) => member.name);
  const now = revisionNow === revision ? '' : ` (now ${revisionNow})`;
  const facts = {
    revision,
    revision_now: revisionNow,
    cluster_id: hex(clusterId),
    moved_aside: movedAside.dataDir ?? '',
  };
  return {
    lines: () => [
      `restored ${printable(name)} of ${names.map((each) => printable(each)).join(', ')} from revision ${revision}${now}`,
      ...steps,
    ],
    shape: () =>
      jsonObject<RestoreJson>({
        member: name,
        members: members.map((member) => jsonObject({ name: member.name, peer_urls: member.peerUrls })),
        learners_left_out: restored.learners,
        revision,
        revision_now: revisionNow,
        cluster_id: facts.cluster_id,
        moved_aside: facts.moved_aside,
        wal_moved_aside: movedAside.walDir,
        oldest_release: restored.oldestRelease,
      }),
    table: () => factTable({ member: name, members: names.join(', '), ...facts }),
    fields(page) {
      page.quoted('Member', name);
      page.list(
        'Members',
        names.map((each) => quote(each)),
      );
      page.field('Revision', revision);
      page.field('RevisionNow', revisionNow);
      page.id('ClusterID', clusterId);
      page.quoted('MovedAside', facts.moved_aside);
    },
  };
}
