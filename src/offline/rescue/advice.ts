/** The commands that reports and errors suggest. */
import { basename, resolve } from 'node:path';
import {
  advice,
  type Advice,
  etcdctlAt,
  etcdutl,
  type FileSystem,
  ifReadable,
  type ShellCommand,
} from '../../base/index.ts';
import {
  ENSURE_OFF,
  IF_LOST,
  LAST_RESORT,
  type LogPosition,
  lookForIntactMember,
} from '../../base/advice/recovery-plan.ts';
import { ownRestoreSteps } from '../../ecosystem/distributions/index.ts';
import { dataDirPaths, type MemberRecord } from '../../storage/schema/index.ts';
import { unusedPath } from '../snapshot/index.ts';
import { logExists } from '../../storage/wal/index.ts';
import type { SourcePaths } from './paths.ts';
import type { SalvageOptions } from './salvage/result.ts';

type Salvage = Omit<SalvageOptions, 'lockTimeoutMs'>;

export function salvageCommand({
  source,
  output,
  walDir,
  base,
  toRevision,
  allEntries,
  disableAuth,
}: Salvage): ShellCommand {
  return etcdutl`salvage ${source} ${{ walDir, base, toRev: toRevision, allEntries, disableAuth }} --output=${output}`;
}

export const walCommand = ({ source, walDir }: Salvage, key: Uint8Array): ShellCommand =>
  etcdutl`wal ${source} ${{ walDir }} --key=${key}`;

/** The advice for freeing space in a cluster with several voters. */
export function resolveStep(voters: readonly MemberRecord[]): Advice {
  const urls = voters.flatMap(({ clientUrls }) => clientUrls);
  const etcdctl = etcdctlAt({ endpoints: urls.join(',') || undefined });
  const tls = urls.some((url) => url.startsWith('https:')) ? ', with the flags for your certificates' : '';
  return advice`start the members, and then free space on all of them${tls}: ${etcdctl`alarm resolve`}`;
}

/**
 * Suggests a salvage without a backup, but only if the source has a database and `--to-rev` was not given. Otherwise
 * such a salvage cannot work.
 */
export const otherBaseHint = (options: Salvage, hasDatabase: boolean): Advice =>
  hasDatabase && options.toRevision === undefined
    ? advice`hint: use another backup, or salvage without a backup: ${salvageCommand({ ...options, base: undefined })}`
    : 'hint: use another backup';

const namedVoters = (members: readonly MemberRecord[]): MemberRecord[] =>
  members.filter(({ isLearner, name }) => !isLearner && name !== '');

/** Empty if it is unknown which of the members the files belong to. */
export const otherVoterNames = (members: readonly MemberRecord[], memberId: bigint | undefined): string[] =>
  memberId === undefined
    ? []
    : namedVoters(members)
        .flatMap(({ id, name }) => (id === memberId ? [] : name))
        .toSorted();

/** The member whose files were salvaged. */
interface Origin {
  readonly members: readonly MemberRecord[];
  readonly memberId: bigint | undefined;
  readonly end: LogPosition;
}

/** The steps that keep the salvage of damaged files from being restored over a member that has better data. */
export function betterSourceSteps({ members, memberId, end }: Origin, isDoubtful: boolean): Advice[] {
  if (members.length < 2) return [];
  return [
    advice`${IF_LOST}, ${lookForIntactMember(otherVoterNames(members, memberId), end)}`,
    isDoubtful
      ? `go on with this snapshot only if no member is intact. Salvage the other members too, and choose: ${LAST_RESORT}`
      : 'go on with this snapshot only if every intact member is behind this member',
  ];
}

/**
 * The advice for restoring a salvaged snapshot. If the source is the data directory of a known member, the restore
 * replaces that directory.
 */
export function restoreSteps(files: FileSystem, salvage: Salvage, paths: SourcePaths, origin: Origin): Advice[] {
  const voters = namedVoters(origin.members);
  const precaution = voters.length > 1 ? [`before a restore, ${ENSURE_OFF}`] : [];
  const dataDir = paths.dataDir ?? dataDirAround(files, paths);
  const ofDistribution = dataDir && ownRestoreSteps(files, dataDir, salvage.output);
  if (!ofDistribution) return [...precaution, ...restoreChoices(files, salvage, dataDir, voters, origin.memberId)];
  const [first, ...rest] = ofDistribution;
  return [...precaution, `${voters.length > 1 ? 'if the cluster has no quorum, ' : ''}${first}`, ...rest];
}

/** etcd never starts from a directory that a restore has set aside, so the data has to go back to where it came from. */
const originalPath = (path: string): string => path.replace(/(?<=[^/])(\.old-\d{8}T\d{6}Z)+\/?$/, '');

/** A mount point cannot be renamed, so its old data is set aside within it. A copy may lie in any other folder. */
function dataDirAround(files: FileSystem, { snapDir }: SourcePaths): string | undefined {
  if (snapDir === undefined || originalPath(basename(resolve(snapDir, '..'))) !== 'member') return undefined;
  const folder = resolve(snapDir, '../..');
  const names = ifReadable(() => files.list(folder));
  return names?.includes('member') || names?.every((name) => /^(member\.|lost\+found)/.test(name)) ? folder : undefined;
}

function restoreChoices(
  files: FileSystem,
  { output, walDir }: Salvage,
  dataDir: string | undefined,
  voters: readonly MemberRecord[],
  memberId: bigint | undefined,
): Advice[] {
  const newDir = unusedPath(files, 'restored', '.etcd');
  const hasUniqueNames = new Set(voters.map(({ name }) => name)).size === voters.length;
  const self = voters.length === 1 && memberId === undefined ? voters[0] : voters.find(({ id }) => id === memberId);
  const [first] = voters;
  if (!first || !hasUniqueNames) {
    const command = etcdutl`snapshot restore ${output} --data-dir=${newDir}`;
    return [
      advice`restore it as a new cluster; add --name=NAME, --initial-cluster=NAME=URL and --initial-advertise-peer-urls=URL with the values that etcd uses: ${command}`,
    ];
  }
  const others = voters.length > 1 ? ', which prints the commands for the other hosts' : '';
  if (!self || dataDir === undefined) {
    const { name } = self ?? first;
    const choice = self ? '' : ` (or as another of ${voters.map((voter) => voter.name).join(', ')})`;
    return [
      advice`restore it as ${name}${choice}${others}: ${etcdutl`snapshot restore ${output} --as=${name} --data-dir=${newDir}`}`,
    ];
  }
  // If the old member has no write-ahead log, add `--wal-dir`. Without that flag, the restore refuses to replace such a
  // member.
  const target = originalPath(dataDir);
  const own = dataDirPaths(target).walDir;
  const flags = { walDir: walDir === undefined ? (logExists(files, own) ? undefined : own) : originalPath(walDir) };
  const without = (gone: readonly string[]): ShellCommand =>
    etcdutl`snapshot restore ${output} --as=${self.name} --data-dir=${target} ${flags} ${{ peer: gone.map((name) => `${name}=`) }} --replace`;
  if (voters.length === 1) return [advice`restore it; the old files are kept: ${without([])}`];
  const names = otherVoterNames(voters, self.id);
  return [
    advice`if all other hosts are gone (${names.join(', ')}), restore it as the only member, and add members later: ${without(names)}`,
    advice`otherwise, if the cluster has no quorum, stop all members and restore it${others}; the old files are kept: ${without([])}`,
  ];
}
