/** The commands that reports and errors suggest. */
import { basename, resolve } from 'node:path';
import {
  advice,
  type Advice,
  etcdctlAt,
  etcdutl,
  type FileSystem,
  hint,
  ifReadable,
  type Message,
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
export const otherBaseHint = (options: Salvage, hasDatabase: boolean): Message =>
  hasDatabase && options.toRevision === undefined
    ? hint`use another backup, or salvage without a backup: ${salvageCommand({ ...options, base: undefined })}`
    : hint`use another backup`;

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
  const dataDir = paths.dataDir ?? dataDirAround(files, paths);
  const ofDistribution = dataDir && ownRestoreSteps(files, dataDir, salvage.output);
  const steps = ofDistribution || restoreChoices(files, salvage, dataDir, voters, origin.memberId);
  if (voters.length < 2) return [...steps];
  const precaution = `before a restore, ${ENSURE_OFF}`;
  if (!ofDistribution) return [precaution, ...steps];
  const [first, ...rest] = ofDistribution;
  return [precaution, `if the cluster has no quorum, ${first}`, ...rest];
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
  salvage: Salvage,
  dataDir: string | undefined,
  voters: readonly MemberRecord[],
  memberId: bigint | undefined,
): Advice[] {
  const names = voters.map(({ name }) => name);
  const newDir = unusedPath(files, 'restored', '.etcd');
  if (names[0] === undefined || new Set(names).size < names.length) {
    const command = etcdutl`snapshot restore ${salvage.output} --data-dir=${newDir}`;
    return [
      advice`restore it as a new cluster; add --name=NAME, --initial-cluster=NAME=URL and --initial-advertise-peer-urls=URL with the values that etcd uses: ${command}`,
    ];
  }
  const self = voters.length === 1 && memberId === undefined ? voters[0] : voters.find(({ id }) => id === memberId);
  if (self && dataDir !== undefined) return replacements(files, salvage, originalPath(dataDir), self, voters);

  const name = self?.name ?? names[0];
  const command = etcdutl`snapshot restore ${salvage.output} --as=${name} --data-dir=${newDir}`;
  if (voters.length === 1) return [advice`restore it as ${name}: ${command}`];
  if (self) return [advice`restore it as ${name}, ${PRINTS_OTHERS}: ${command}`];
  return [advice`restore it as ${name} (or as another of ${names.join(', ')}), ${PRINTS_OTHERS}: ${command}`];
}

const PRINTS_OTHERS = 'which prints the commands for the other hosts';

/** The restores that replace the data directory of a known member. */
function replacements(
  files: FileSystem,
  { output, walDir }: Salvage,
  dataDir: string,
  self: MemberRecord,
  voters: readonly MemberRecord[],
): Advice[] {
  // The restore refuses to replace a member that has no write-ahead log, unless `--wal-dir` is given.
  const usualWalDir = dataDirPaths(dataDir).walDir;
  const isLogLost = walDir === undefined && !logExists(files, usualWalDir);
  const flags = { walDir: isLogLost ? usualWalDir : walDir && originalPath(walDir) };
  const without = (gone: readonly string[]): ShellCommand =>
    etcdutl`snapshot restore ${output} --as=${self.name} --data-dir=${dataDir} ${flags} ${{ peer: gone.map((name) => `${name}=`) }} --replace`;
  if (voters.length === 1) return [advice`restore it; the old files are kept: ${without([])}`];
  const others = otherVoterNames(voters, self.id);
  return [
    advice`if all other hosts are gone (${others.join(', ')}), restore it as the only member, and add members later: ${without(others)}`,
    advice`otherwise, if the cluster has no quorum, stop all members and restore it, ${PRINTS_OTHERS}; the old files are kept: ${without([])}`,
  ];
}
