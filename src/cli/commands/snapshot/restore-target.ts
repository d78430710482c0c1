/** Compares the target of a restore with the directories from which this node's etcd reads its data. */
import { join, resolve, sep } from 'node:path';
import { explained, hint, type Message, warning } from '../../../base/advice/message.ts';
import { advice, type Advice, attempt, etcdutl, printable, type ShellCommand } from '../../../base/index.ts';
import { recordOf } from '../../../ecosystem/distributions/index.ts';
import {
  adviceFor,
  differenceText,
  type Installation,
  type InstalledMember,
  isSameFile,
  resolveLinks,
  settingOf,
} from '../../../host/machine/index.ts';
import { commandError } from '../../errors/errors.ts';
import { canAsk, confirm } from '../../io/confirm.ts';
import type { Context } from '../../program/context.ts';

export interface Target {
  /** The member that is restored. Undefined without `--as`, where most users leave the name at its default. */
  readonly name: string | undefined;
  readonly dataDir: string;
  /** Empty if the log goes into the data directory. */
  readonly walDir: string;
}

/** The reason why etcd would not serve the restored data. */
export interface Mismatch {
  readonly message: string;
  /** How to restore so that etcd reads the result. */
  readonly hint: Advice;
  /** How to make etcd read the target instead. */
  readonly change: string;
  /** Whether etcd may read the target after all. `change` then says what to check. */
  readonly isDoubt?: boolean;
}

export interface Placement {
  /** The node's member that the restore concerns. Undefined if no member is known. */
  readonly member: InstalledMember | undefined;
  readonly mismatch: Mismatch | undefined;
  /** Whether the target has nothing to do with the node's member, as when directories for other hosts are prepared. */
  readonly isUnrelated: boolean;
}

const NOWHERE: Placement = { member: undefined, mismatch: undefined, isUnrelated: false };

/** Returns the command line of the same restore with another target. */
export type RestoreCommand = (target: Target) => ShellCommand;

export function placementOf(installation: Installation, target: Target, commandFor: RestoreCommand): Placement {
  const { members, main, obscure = [] } = installation;
  const reader = members.find(({ dataDir }) => isSameDirectory(dataDir, target.dataDir));
  const mountsTarget = ({ volumes }: Pick<InstalledMember, 'volumes'>): boolean =>
    volumes.some((volume) => isSameDirectory(volume, target.dataDir) || contains(volume, target.dataDir));
  const unknown = reader === undefined ? obscure.find((each) => each.isMain || mountsTarget(each)) : undefined;
  if (unknown !== undefined) return { ...NOWHERE, mismatch: doubtAbout(target, unknown.reason) };
  const member = reader ?? (main && mountsTarget(main) ? main : (members.find(mountsTarget) ?? main));
  if (member === undefined) return NOWHERE;
  const { dataDir, name } = member;
  const isNear = contains(dataDir, target.dataDir) || contains(target.dataDir, dataDir);
  if (reader === undefined && !isNear && !mountsTarget(member) && member.mayBeUnused) return NOWHERE;
  const hasOtherName = name !== undefined && target.name !== undefined && name !== target.name;
  const isUnrelated = reader === undefined && !isNear && hasOtherName;

  const doubt = volumeMismatch(member) ?? processMismatch(member);
  if (doubt !== undefined) return { member, mismatch: doubt, isUnrelated };
  const { dataDirDoubt } = member.definition;
  if (dataDirDoubt !== undefined) return { member, mismatch: doubtAbout(target, dataDirDoubt), isUnrelated };
  const message = reader === undefined ? dataMismatch(member, target) : logMismatch(member, target);
  if (message === undefined) return { member, mismatch: undefined, isUnrelated };
  const { title, restore } = recordOf(member.distribution);
  const hint =
    restore === undefined
      ? advice`to restore this node's member: ${commandFor({ name: isUnrelated ? name : (target.name ?? name), dataDir, walDir: member.definition.walDir ?? '' })}`
      : advice`${title} has its own restore command: ${etcdutl`help recovery`}`;
  return { member, mismatch: { message, hint, change: changeOf(member, target, reader === undefined) }, isUnrelated };
}

function changeOf({ distribution, definition }: InstalledMember, target: Target, isDataDir: boolean): string {
  const [flag, path] = isDataDir ? ['data-dir', target.dataDir] : ['wal-dir', logOf(target)];
  if (definition.kind === 'container')
    return `create ${definition.source} again, with ${resolve(path)} mounted at its --${flag}`;
  if (definition.kind !== 'pod') return adviceFor(distribution, definition).setFlag(flag, resolve(path));
  return `in ${definition.source}, give --${flag} a volume whose hostPath is ${resolve(path)}`;
}

const logOf = ({ dataDir, walDir }: Target): string => resolve(walDir || join(dataDir, 'member', 'wal'));

const dataMismatch = ({ dataDir, definition }: InstalledMember, target: Target): string =>
  `this node's etcd would not read ${resolve(target.dataDir)}: its data directory is ${dataDir} (from ${fileOf(definition, 'data-dir')})`;

function logMismatch({ dataDir, definition }: InstalledMember, target: Target): string | undefined {
  // Settings that could not be read may name a directory for the log.
  const mayBeElsewhere = definition.gaps.length > 0 || (settingOf(definition, 'wal-dir') ?? { value: '' }).value !== '';
  if (definition.walDir === undefined && mayBeElsewhere) return undefined;
  const read = definition.walDir ?? join(dataDir, 'member', 'wal');
  const written = logOf(target);
  if (isSameDirectory(read, written)) return undefined;
  return `this node's etcd would not read the restored log in ${written}: its log is in ${read} (from ${fileOf(definition, 'wal-dir')})`;
}

/** A changed `--data-dir` in a manifest has no effect on the node's files unless a volume covers the new path. */
function volumeMismatch({ definition }: InstalledMember): Mismatch | undefined {
  const [directory] = definition.containerOnlyDirectories;
  if (directory === undefined) return undefined;
  if (definition.kind === 'container') {
    const change = `create ${definition.source} again, with a volume at ${directory}, and restore into that volume`;
    const message = `this node's etcd would not read the restored data: ${definition.source} has no volume for ${directory}`;
    return { message, hint: change, change };
  }
  const change = `in ${definition.source}, mount a hostPath volume at ${directory}`;
  const message = `this node's etcd would not read the restored data: its pod has no hostPath volume for ${directory}`;
  return { message, hint: change, change };
}

/** Either the definition was edited since etcd started, or it does not mean what it seems to mean. */
function processMismatch({ runsElsewhere }: InstalledMember): Mismatch | undefined {
  if (runsElsewhere === undefined) return undefined;
  const change = "correct that file, so that it names the directory that etcd's process uses";
  const message = `cannot tell which directory this node's etcd will read: ${differenceText(runsElsewhere)}`;
  return { message, hint: change, change };
}

function doubtAbout({ dataDir }: Target, reason: string): Mismatch {
  const change = printable(
    `check that the data directory in the container's log is the folder ${resolve(dataDir)} of this node`,
  );
  const message = `cannot tell which directory this node's etcd will read: ${reason}`;
  return { message, hint: change, change, isDoubt: true };
}

const fileOf = (definition: InstalledMember['definition'], flag: string): string =>
  settingOf(definition, flag)?.file ?? definition.source;

/** The directories need not exist, but their parents may be symbolic links. */
const realPath = (path: string): string => attempt(() => resolveLinks('', resolve(path))) ?? resolve(path);

const isSameDirectory = (a: string, b: string): boolean => isSameFile(realPath(a), realPath(b));
const contains = (outer: string, inner: string): boolean => realPath(inner).startsWith(realPath(outer) + sep);

export function mismatchWarning({ message, hint: fix, change }: Mismatch): Message {
  const other = change === fix ? [] : [hint`or, before you start etcd: ${printable(change)}`];
  return explained(warning`${printable(message)}`, [hint`${fix}`, ...other]);
}

/**
 * Asks whether to restore to a place that etcd would not read.
 * @throws {CliError} exit code 1 unless the user agrees, also if there is no terminal
 */
export async function confirmMismatch(context: Context, mismatch: Mismatch): Promise<void> {
  const { io, settings } = context;
  if (settings.yes) return;
  const problem = context.adviser.messageText({ ...mismatchWarning(mismatch), kind: 'note' });
  if (canAsk(io)) return confirm(io, false, { text: `${problem}\nRestore anyway?` });
  const intent = mismatch.isDoubt ? 'you have checked that' : "you will change etcd's settings";
  throw commandError(printable(mismatch.message), [
    hint`${mismatch.hint}`,
    hint`add --yes if ${intent}, or only want a copy`,
  ]);
}
