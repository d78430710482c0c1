/** Finds the log of this node's member, and what its supervisor has recorded. Loaded only with `--local`. */
import { readFileSync } from 'node:fs';
import { attempt, bare, type ShellCommand, systemCommand } from '../../../base/index.ts';
import { logPlaceOf, recordOf } from '../../../ecosystem/distributions/index.ts';
import { givenValueOf, type MemberRecords, type SupervisorRecords } from '../facts/index.ts';
import { purposeIn } from '../find/candidate.ts';
import type { LocalMember } from '../member/local-member.ts';
import { NamedFiles } from '../files/named-files.ts';
import { below, hasFile } from '../files/node-root.ts';
import { FoundLogs, readEnd } from '../logs/found-logs.ts';
import { entriesIn, Journal } from '../logs/journal.ts';
import { datedLimit, readMemoryKills, withKills } from '../logs/memory-kills.ts';
import { type SystemTools, systemTools } from '../logs/system-tools.ts';
import type { Reading, Recorded } from '../supervisors/supervisor.ts';
import { finders } from '../supervisors/registry.ts';

const STANDARD_OUTPUTS = new Set(['default', 'stderr', 'stdout', '/dev/stderr', '/dev/stdout', 'systemd/journal']);

interface Search extends Reading {
  readonly local: LocalMember;
}

export async function nodeRecords(local: LocalMember, tools: SystemTools = systemTools()): Promise<MemberRecords> {
  const { root, definition } = local;
  const outputs = (definition && givenValueOf(definition, 'log-outputs'))?.split(',') ?? [];
  const named = outputs.filter((output) => !STANDARD_OUTPUTS.has(output));
  const logsOnlyToFiles = named.length > 0 && named.length === outputs.length;
  const search = {
    local,
    logsOnlyToFiles,
    journal: new Journal(root, tools),
    logs: new FoundLogs(),
    bootMs: bootMsOf(root),
    podContainers: (folders: readonly string[]) =>
      finders.flatMap((finder) => finder.podContainers?.(root, folders) ?? []),
  };
  const supervised = await local.supervisor.read(local, search);
  // A second copy of the same lines would count each run twice.
  const fileCommand = logsOnlyToFiles || search.logs.isEmpty ? await readFiles(search, named[0]) : undefined;
  const ownCommand = logPlaceOf(local.distribution, 'command')?.command;
  const isSupervisorUsed = supervised !== undefined && (fileCommand === undefined || search.logs.isEmpty);
  return {
    name: definition && givenValueOf(definition, 'name'),
    isRunning: isRunning(local, supervised?.supervisor),
    searchedMs: local.searchedMs,
    ...(await search.logs.read()),
    logCommand: isSupervisorUsed
      ? supervised.logCommand
      : (fileCommand ?? (ownCommand === undefined ? undefined : bare(ownCommand))),
    supervisor: supervised && (await withMemoryKills(supervised, search)),
  };
}

function bootMsOf(root: string): number | undefined {
  const seconds = attempt(() => /^btime (\d+)$/m.exec(readFileSync(below(root, '/proc/stat'), 'utf8'))?.[1]);
  return seconds === undefined ? undefined : Number(seconds) * 1000;
}

function isRunning(
  { running, distribution, root }: LocalMember,
  supervisor: SupervisorRecords | undefined,
): boolean | undefined {
  if (running !== undefined) return true;
  const last = supervisor?.runs.at(-1);
  if (recordOf(distribution).service?.embedsEtcd) return last && last.endMs === undefined;
  // If even process 1 is not visible, /proc is restricted or not mounted.
  return hasFile(root, '/proc/1/cmdline') ? false : undefined;
}

/** Reads the file of `--log-outputs`, or else the distribution's file. Returns a command that prints the file's end. */
async function readFiles({ local, logs }: Search, output: string | undefined): Promise<ShellCommand | undefined> {
  const { definition, root, distribution } = local;
  const purpose = purposeIn((definition && givenValueOf(definition, 'name')) ?? '');
  const usual = recordOf(distribution).log.find((place) => place.kind === 'file' && place.purpose === purpose);
  const isNamed = definition !== undefined && output !== undefined;
  const given = output ?? (usual?.kind === 'file' ? usual.path : undefined);
  if (given === undefined) return undefined;
  try {
    const path = isNamed ? definition.pathOf(given.replace(/^file:\/\//, '')) : below(root, given);
    await logs.add(path, () => readEnd(isNamed ? definition.files : new NamedFiles(root), path));
    return systemCommand('tail', '-n', '200', path);
  } catch (error) {
    logs.miss(given, error);
    return undefined;
  }
}

async function withMemoryKills({ supervisor, ownsCgroup, journalLines }: Recorded, { journal }: Search) {
  if (supervisor === undefined) return undefined;
  const kills = await readMemoryKills(journal, supervisor.runs);
  if (kills.length === 0) return supervisor;
  const lines = journalLines === undefined ? [] : entriesIn(journalLines);
  const runs = withKills(supervisor.runs, kills, { lines, ownsCgroup });
  return { ...supervisor, runs, memoryLimit: datedLimit(supervisor.memoryLimit, runs, kills) };
}
