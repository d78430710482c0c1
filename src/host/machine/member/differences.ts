import type { MemberDefinition } from '../definition/definition.ts';
import { type Distribution, recordOf } from '../../../ecosystem/distributions/index.ts';
import type { Difference, Spelling } from '../facts/differences.ts';
import { startTimeMs } from '../files/proc.ts';
import { isSameFile, isWithin, statOf } from '../files/node-root.ts';
import { givenValueOf, type MemberSetting, settingOf } from '../facts/index.ts';

/**
 * Changes to these flags are not reported. etcd reads them only when it starts without data, and deployment tools often
 * rewrite them without restarting the member.
 */
const bootstrapFlags = /^(initial-cluster(-state|-token)?|discovery(-.*)?)$/;
const secretFlags = /password|token|secret/;

/** Compares the settings of the running process with the settings that its next start would use. */
export function differencesOf(running: MemberDefinition, nextStart: MemberDefinition): Difference[] {
  const flags = new Set([...running.settings, ...nextStart.settings].map(({ flag }) => flag));
  const changed = [...flags].flatMap((flag): Difference[] => {
    const [now, next] = [settingOf(running, flag), settingOf(nextStart, flag)];
    if (bootstrapFlags.test(flag) || !isComparable(now, next, nextStart)) return [];
    if ((now?.value ?? '') === (next?.value ?? '') || folderOf(flag, running, nextStart) !== undefined) return [];
    const file = next?.file ?? nextStart.configFile ?? nextStart.source;
    return [{ flag, file, kind: 'setting', now: spellingOf(now, next), next: spellingOf(next, now) }];
  });
  const moved = ['data-dir', 'wal-dir'].flatMap((flag): Difference[] => {
    const [now, next] = folderOf(flag, running, nextStart) ?? [];
    if (now === undefined || next === undefined || isSameFile(now, next)) return [];
    if (!isComparable(settingOf(running, flag), settingOf(nextStart, flag), nextStart)) return [];
    const file = settingOf(nextStart, flag)?.file ?? nextStart.source;
    return [{ flag, file, kind: 'folder', now, next }];
  });
  return [...moved, ...changed];
}

/** The flags that the process has in a form which its next start lacks, even if the value stays the same. */
export const droppedFlags = (running: MemberDefinition, next: MemberDefinition): string[] =>
  running.settings
    .filter((now) => !next.settings.some(({ name }) => name === now.name) && isComparable(now, undefined, next))
    .map(({ flag }) => flag);

/** The tolerance for a process's start time, because Linux reports the boot time only in whole seconds. */
const START_TIME_ERROR_MS = 2000;

/** Returns the time at which a process started, if a file was modified after that. @param folder `/proc/PID` */
export function startBeforeChange(folder: string, path: string): Date | undefined {
  const startMs = startTimeMs(folder);
  const isLater = startMs !== undefined && (statOf(path)?.mtimeMs ?? 0) > startMs + START_TIME_ERROR_MS;
  return isLater ? new Date(startMs) : undefined;
}

/**
 * Reports a configuration file that was modified after the etcd process started. Only the modification time can show
 * this, because a process does not reveal which settings it has read from the file.
 */
export function editedConfig({ configFile, source }: MemberDefinition, distribution: Distribution): Difference[] {
  if (configFile === undefined || recordOf(distribution).settings?.rewritesWhileRunning) return [];
  if (startBeforeChange(source, configFile) === undefined) return [];
  return [{ flag: 'config-file', file: configFile, kind: 'edited-file' }];
}

/**
 * For --data-dir and --wal-dir, returns the folder on the node that is used now and the folder for the next start.
 * Comparing the flag values is not enough, because a manifest can mount another folder at the same container path.
 */
function folderOf(flag: string, running: MemberDefinition, next: MemberDefinition): [string, string] | undefined {
  const field = flag === 'data-dir' ? 'dataDir' : flag === 'wal-dir' ? 'walDir' : undefined;
  const [now, later] = field === undefined ? [] : [running[field], next[field]];
  // A folder outside the volumes is in the container at each start, and is never the node's folder of that name.
  if (now && isWithin(now, running.source) && next.containerOnlyDirectories.includes(givenValueOf(next, flag) ?? ''))
    return undefined;
  return now === undefined || later === undefined ? undefined : [now, later];
}

/**
 * Whether a setting of the running process can be compared with the same setting in the member's manifest, unit or
 * settings file. If only one of them has the setting, the files must have been read completely.
 */
function isComparable(
  now: MemberSetting | undefined,
  next: MemberSetting | undefined,
  { kind, gaps }: MemberDefinition,
): boolean {
  if (next !== undefined) return next.value !== undefined && (now !== undefined || gaps.length === 0);
  if (gaps.length > 0) return false;
  // A setting that only the process has was not necessarily removed from the file. A pod also gets variables from its
  // image and the kubelet, and a member with a settings file may get flags from a unit that we have not found.
  if (now?.kind === 'variable') return kind === 'unit' || kind === 'environment-file';
  return now?.kind !== 'flag' || kind === 'unit' || kind === 'pod';
}

function spellingOf(setting: MemberSetting | undefined, other: MemberSetting | undefined): Spelling {
  if (!setting?.value) return { missing: (setting ?? other)?.name ?? '' };
  const value = secretFlags.test(setting.flag) ? '(hidden)' : setting.value.replaceAll(/\/\/[^/,]*@/g, '//(hidden)@');
  return { written: `${setting.name}${setting.kind === 'key' ? ': ' : '='}${value}` };
}
