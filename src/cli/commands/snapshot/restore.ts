import { nodeFiles } from '../../../base/files/node-files.ts';
import { etcdutl, formatSize, hint, type LogSink, type Message, printable, warning } from '../../../base/index.ts';
import { ownRestoreSteps } from '../../../ecosystem/distributions/index.ts';
import { findMember } from '../../../offline/rescue/open-keys.ts';
import {
  isPlainSnapshot,
  type MemberRestoreOptions,
  restore,
  restoreMember,
  type RestoreOptions,
} from '../../../offline/snapshot/index.ts';
import { type AnyCommand, defineCommand, type Arguments } from '../../program/command.ts';
import { consoleLog } from '../../io/console-log.ts';
import type { Context } from '../../program/context.ts';
import { badArgs, commandError } from '../../errors/errors.ts';
import { bool, filePath, flagName, type FlagValues, freeText, stringSlice, uint64 } from '../../flags/index.ts';
import { progressBar } from '../../io/progress.ts';
import { identityFlag, lockFlags } from '../../command-parts/lock-flags.ts';
import { withSource } from '../../command-parts/snapshot-source.ts';
import { chooseBackup } from '../../command-parts/backup-folder.ts';
import { only } from '../../command-parts/arguments.ts';
import { accessFlags, type GlobalValues } from '../../connection/index.ts';
import {
  droppedMembersWarning,
  nextSteps,
  releaseNote,
  type Repeated,
  replacingCommand,
  restoreReport,
} from './next-steps.ts';
import { oldDataLines } from './old-data.ts';
import { asOldRestoreFailure } from './old-failures.ts';
import type { RestoreOnNode, TypedFlags } from './restore-on-node.ts';
import { orInterrupted } from '../../command-parts/interruptible.ts';
import { snapshotSource, withDamageHint } from '../../command-parts/snapshot-source.ts';
import { confirmMismatch, mismatchWarning } from './restore-target.ts';

const flags = {
  dataDir: filePath('path to the data directory (default: <name>.etcd)', { empty: 'meaningful' }),
  walDir: filePath('path to the WAL directory (default: within the data directory)', { empty: 'meaningful' }),
  initialCluster: freeText('default=http://localhost:2380', 'all members of the new cluster', { empty: 'meaningful' }),
  initialClusterToken: freeText('etcd-cluster', 'token of the new cluster', { empty: 'meaningful' }),
  initialAdvertisePeerUrls: freeText('http://localhost:2380', 'peer URLs of this member, comma separated', {
    empty: 'meaningful',
  }),
  name: freeText('default', 'name of this member', { empty: 'meaningful' }),
  skipHashCheck: bool(false, 'accept a file without its hash, such as a database copied from a data directory'),
  initialMemoryMapSize: uint64(0n, 'ignored, because this tool does not map the database into memory'),
  bumpRevision: uint64(0n, 'raise the revision by this amount (default with --as: at least 1000000000)'),
  markCompacted: bool(false, 'mark the latest revision as compacted (needed with --bump-revision; default with --as)'),
  as: freeText('', 'restore the member with this name, keeping the member list of the snapshot', {
    empty: 'refused',
    emptyError: '--as needs the name of a member',
  }),
  peer: stringSlice(
    [],
    'with --as: NAME=URL for a member that is new or has another peer URL, or NAME= to leave a member out',
    { completes: 'nothing', empty: 'ignored' },
  ),
  replace: bool(false, 'with --as: rename an existing data directory to <dir>.old-<time>'),
  ...identityFlag,
} as const;

/** etcdctl has this flag for all commands. */
const yes = bool(false, "with --as: restore even if this node's etcd would not read the result");

type Values = FlagValues<typeof flags>;

/** The flags whose values `--as` takes from the snapshot. */
const flagsFromSnapshot = ['name', 'initialCluster', 'initialClusterToken', 'initialAdvertisePeerUrls'] as const;

interface Options {
  readonly path: string;
  readonly typed: TypedFlags;
  /** The options of a restore with `--as`, and the arguments that the commands for the other hosts must repeat. */
  readonly member?: { readonly how: Omit<MemberRestoreOptions, 'source'>; readonly repeated: Repeated };
  readonly cluster?: Omit<RestoreOptions, 'source'>;
  /** True if `--initial-cluster` was not given. */
  readonly hasDefaultMembers?: boolean;
}

function options(values: Values, parsed: Arguments): Options {
  const path = only(parsed, 'snapshot restore requires exactly one argument');
  const common = {
    dataDir: values.dataDir,
    walDir: values.walDir,
    skipHashCheck: values.skipHashCheck,
    initialMemoryMapSizeBytes: values.initialMemoryMapSize,
  };
  const { given } = parsed;
  const typed = typedFlags(values, given);
  if (given.has('as')) {
    const { as: name, peer: peers, replace } = values;
    checkMember(values, given);
    const how = {
      ...common,
      name,
      peers,
      replace,
      bumpRevision: values.bumpRevision,
      autoBump: !given.has('bumpRevision'),
    };
    return { path, typed, member: { how, repeated: { path, ...how } } };
  }
  const needsAs = (['peer', 'replace'] as const).find((name) => given.has(name));
  if (needsAs !== undefined) throw badArgs(`--${needsAs} needs --as`);
  if (values.bumpRevision > 0n !== values.markCompacted) throw badBump();
  return {
    path,
    typed,
    hasDefaultMembers: !given.has('initialCluster'),
    cluster: {
      ...common,
      name: values.name,
      initialCluster: values.initialCluster,
      initialClusterToken: values.initialClusterToken,
      initialAdvertisePeerUrls: values.initialAdvertisePeerUrls.split(','),
      bumpRevision: values.bumpRevision,
      markCompacted: values.markCompacted,
    },
  };
}

function typedFlags(values: Values, given: Arguments['given']): TypedFlags {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only flags that were given are read, and etcdutl accepts none
  const globals = values as unknown as GlobalValues;
  const isNamed = ['context', ...accessFlags].some((flag) => given.has(flag)) && !given.has('local');
  return {
    root: given.has('localRoot') ? globals.localRoot : '',
    member: given.has('localMember') ? globals.localMember : '',
    connection: isNamed ? { flags: globals, set: given } : undefined,
  };
}

const badBump = (): Error => badArgs('--mark-compacted required if --revision-bump > 0');

function checkMember({ peer, bumpRevision, markCompacted }: Values, given: Arguments['given']): void {
  const other = flagsFromSnapshot.find((flag) => given.has(flag));
  if (other !== undefined) throw badArgs(`--as takes --${flagName(other)} from the snapshot: give only one of them`);
  const wrong = peer.find((change) => change.indexOf('=') < 1);
  if (wrong !== undefined) throw badArgs(`--peer has the form NAME=URL or NAME=, not "${wrong}"`);
  const isBumped = !given.has('bumpRevision') || bumpRevision > 0n;
  if (given.has('markCompacted') && markCompacted !== isBumped) throw badBump();
}

async function nodeOf(
  tool: string,
  context: Context,
  { path, typed, member, cluster }: Options,
): Promise<RestoreOnNode> {
  const { RestoreOnNode } = await import('./restore-on-node.ts');
  const given: Partial<Omit<MemberRestoreOptions, 'machine'>> = member?.how ?? cluster ?? {};
  const target = { name: member?.how.name, dataDir: given.dataDir || `${given.name}.etcd`, walDir: given.walDir ?? '' };
  return new RestoreOnNode(context, typed, target, (other) => replacingCommand(tool, path, given, other));
}

/** Compares the target with this node's member. With `--as`, a target that etcd would not read needs a confirmation. */
async function checkTarget(context: Context, { placement }: RestoreOnNode, { member }: Options): Promise<void> {
  const { mismatch, isUnrelated } = placement;
  if (mismatch === undefined) return;
  if (member === undefined || isUnrelated) context.report(mismatchWarning(mismatch));
  else await confirmMismatch(context, mismatch);
}

/** Warns if the member that the restore replaces has keys of the v2 API, and returns whether it has any. */
async function checkV2Keys(context: Context, node: RestoreOnNode, { member }: Options): Promise<boolean> {
  const oldMember = node.oldMember(member?.how.replace === true);
  if (oldMember === undefined) return false;
  const { warnAboutV2Keys } = await import('./v2-keys.ts');
  return warnAboutV2Keys(context, oldMember);
}

async function run(tool: string, context: Context, chosen: Options): Promise<void> {
  const { path, member, cluster } = chosen;
  const { dataDir = '' } = member?.how ?? cluster ?? {};
  const own = dataDir && ownRestoreSteps(nodeFiles, dataDir, isPlainSnapshot(nodeFiles, path) ? path : undefined);
  if (own) context.report(warning`a distribution manages this directory: ${own.join('\n  ')}`);
  const node = await nodeOf(tool, context, chosen);
  await restoreOn(node, tool, context.withAdviser(node.adviser), chosen).catch((error: unknown) => {
    throw node.withRights(error);
  });
}

/** Restores from a file, or from stdin if the path is `-`. An interrupted restore removes its files. */
async function restoreOn(node: RestoreOnNode, tool: string, context: Context, chosen: Options): Promise<void> {
  const { path, member, cluster, hasDefaultMembers } = chosen;
  const { io, print } = context;
  const { dataDir = '' } = member?.how ?? cluster ?? {};
  await checkTarget(context, node, chosen);
  const hasV2Keys = await checkV2Keys(context, node, chosen);
  const signal = io.interrupts();
  const bar = progressBar(context, 'restoring', formatSize);
  const log = consoleLog(io.stderr);
  const common = {
    source: snapshotSource(io, path),
    sourceName: path,
    identity: context.identity,
    onProgress: ({ doneBytes, totalBytes }: { doneBytes: number; totalBytes: number | undefined }) =>
      bar.update(doneBytes, totalBytes ?? doneBytes),
    signal,
  };
  const withHints = <Result>(work: () => Promise<Result>): Promise<Result> =>
    withDamageHint(path, work)
      .catch((error: unknown) => {
        throw asOldRestoreFailure(context, node.withStopCommands(error), path);
      })
      .finally(() => bar.clear());
  await orInterrupted(signal, async () => {
    const warnings: Message[] = [];
    if (cluster) {
      const restored = await withHints(() => restore({ ...cluster, ...common, log }));
      if (hasDefaultMembers && restored.droppedMembers.length > 0) {
        warnings.push(droppedMembersWarning(tool, path, cluster, restored));
      }
      if (restored.oldestRelease !== undefined) {
        log({ level: 'info', message: releaseNote(restored.oldestRelease), fields: {} });
      }
      warnings.push(...restored.warnings);
    }
    if (member) {
      const restored = await withHints(() => restoreMember({ ...member.how, ...common, log: withoutInfoLines(log) }));
      const start = node.start(restored.movedAside.dataDir !== undefined);
      const oldData = oldDataLines(restored, path, dataDir || `${restored.name}.etcd`);
      const steps = nextSteps(tool, { ...restored, hasV2Keys }, { ...member.repeated, path }, start);
      print.report(restoreReport(restored, [...oldData, ...steps].map(context.adviser.text)));
      // The other formats name the directory too, but have no place for sentences.
      if (context.settings.format !== 'simple') for (const line of oldData) context.report(line);
      warnings.push(...restored.warnings);
    }
    for (const each of warnings) context.report(each);
  });
}

/**
 * A member's database has no digest, so it needs `--skip-hash-check`. A restore copies only that file, so the log must
 * have no later writes.
 */
async function snapshotAt(context: Context, { path: given, cluster, member: as }: Options): Promise<string> {
  const path = await chooseBackup(context, given);
  const member = await findMember(nodeFiles, path);
  if (member === undefined) return path;
  if ((cluster ?? as?.how)?.skipHashCheck) {
    const source = { path, timeout: lockFlags.timeout.default, exemption: 'skip-hash-check' } as const;
    return withSource(context, source, async () => member.database);
  }
  throw commandError(`${printable(path)} has the files of a member, and is no snapshot`, [
    hint`make a snapshot that has all writes: ${etcdutl`salvage ${path} --all-entries --output=FILE`}`,
    hint`or restore the member's database, by adding --skip-hash-check`,
  ]);
}

const withoutInfoLines =
  (log: LogSink): LogSink =>
  (event) =>
    event.level === 'info' ? undefined : log(event);

/**
 * Creates `snapshot restore` for a tool. The tool's name appears in the commands that are suggested for the other
 * hosts.
 */
export const restoreCommand = (tool: string): AnyCommand =>
  defineCommand({
    usage: '<filename> --data-dir {output dir}',
    flags: tool === 'etcdutl' ? { ...flags, yes } : flags,
    offline: true,
    onlyReports: true,
    runsLong: true,
    prints: ({ member }) => (member ? ['report', 'fields'] : []),
    options,
    run: async (context, given) => run(tool, context, { ...given, path: await snapshotAt(context, given) }),
  });
