/** Finds the members that this node is set up to run, for commands that work while etcd is stopped. */
import { resolve } from 'node:path';
import { attempt, messageOf, type PrintedFlags } from '../../../base/index.ts';
import type { Distribution } from '../../../ecosystem/distributions/index.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import { containerNameOf, hasData, nameOf } from '../find/candidate.ts';
import { candidatesOf, choose, type Search } from '../find/choose.ts';
import { withProcesses } from '../find/pairing.ts';
import { processes } from '../find/processes.ts';
import { type Difference, isComplete, isSet, settingOf, valueOf } from '../facts/index.ts';
import { differencesOf } from './differences.ts';
import { isDenied } from '../files/node-root.ts';
import type { Candidate, Supervisor } from '../supervisors/supervisor.ts';
import { supervisorOf } from '../supervisors/registry.ts';

export interface InstalledMember {
  readonly distribution: Distribution;
  /** The directory that stands for the node's `/`; empty for this machine's. */
  readonly root: string;
  /** The settings for the next start. */
  readonly definition: MemberDefinition;
  /** The value of `--name`. Undefined if it is determined only when etcd starts. */
  readonly name: string | undefined;
  /** The data directory, as this process sees it. */
  readonly dataDir: string;
  /** Set if etcd runs with another data or log directory than `definition` gives. */
  readonly runsElsewhere: Difference | undefined;
  readonly supervisor: Supervisor;
  /** The folders of the node that are mounted in the member's container. */
  readonly volumes: readonly string[];
  /** Whether the package may be installed only for its tools. A member that has lost its data looks the same. */
  readonly mayBeUnused: boolean;
  /** Further manifests from which the kubelet may start the member. */
  readonly manifestCopies: readonly string[];
  /** The flags with which etcdctl reaches the member once it runs. */
  readonly connection: PrintedFlags;
}

/** A container of etcd whose data directory cannot be determined. */
export interface ObscureContainer extends Pick<InstalledMember, 'volumes'> {
  readonly reason: string;
  /** Whether `--local` would choose it. */
  readonly isMain: boolean;
}

export interface Installation {
  readonly obscure?: readonly ObscureContainer[];
  /** All members whose data directory is known, including unused packages and members of secondary clusters. */
  readonly members: readonly InstalledMember[];
  /** The member that `--local` would choose. Undefined if there is none. */
  readonly main: InstalledMember | undefined;
  /** Set if the node has a member, but its data directory cannot be determined. */
  readonly unknown?: { readonly reason: string; readonly needsRoot: boolean; readonly connection: PrintedFlags };
}

/**
 * The members come from files, because a running process does not show how etcd will be started next. A process only
 * confirms the reading of these files. Never throws, because a broken manifest or unit must not prevent a restore.
 */
export function findInstallation({ root, member }: Pick<Search, 'root' | 'member'>): Installation {
  const search = {
    root: root === '' || resolve(root) === resolve('/') ? '' : resolve(root),
    member,
    readsFilesOnly: true,
  };
  const connection = { local: true, localRoot: search.root || undefined, localMember: search.member || undefined };
  const unknown = (reason: string, needsRoot = false) => ({
    main: undefined,
    unknown: { reason, needsRoot, connection },
  });
  let members: InstalledMember[] = [];
  let obscure: ObscureContainer[] = [];
  try {
    const all = candidatesOf(search);
    const paired = attempt(() => withProcesses(all, processes(search.root), search.root)) ?? [];
    const withProcess = (each: Candidate): Candidate => ({ ...each, running: paired[all.indexOf(each)]?.running });
    // `--local` needs no further flag for the main member, but other members have to be named.
    const named = (each: Candidate) => ({ ...connection, localMember: selectorOf(each, all) });
    members = all.flatMap((each) => installed(withProcess(each), search.root, named(each)) ?? []);
    const obscureWith = (main: Candidate | undefined) =>
      all.flatMap((each) => obscureContainer(each, each === main) ?? []);
    // `choose` throws if there are several containers.
    obscure = obscureWith(undefined);
    const chosen = choose(all, search);
    obscure = obscureWith(chosen);
    if (chosen?.error !== undefined)
      return { members, obscure, ...unknown(messageOf(chosen.error), isDenied(chosen.error)) };
    if (chosen === undefined) return { members, obscure, main: undefined };
    const main = installed(withProcess(chosen), search.root, connection);
    if (main !== undefined) return { members: [main, ...members], obscure, main };
    const reason = chosen.usual ? "etcd's manifest was not found" : `${chosen.source} does not show it`;
    return { members, obscure, ...unknown(reason) };
  } catch (error) {
    return { members, obscure, ...unknown(messageOf(error), isDenied(error)) };
  }
}

function obscureContainer(candidate: Candidate, isMain: boolean): ObscureContainer | undefined {
  const { container, nextStart, error, source } = candidate;
  if (container?.record === undefined || (nextStart && dataDirOf(withLastingPaths(nextStart))) !== undefined)
    return undefined;
  const reason = error === undefined ? nextStart?.gaps[0] : messageOf(error);
  const volumes = container.record.volumes();
  return { reason: reason ?? `the data directory of ${source} is out of reach from this node`, volumes, isMain };
}

/** etcd's default directory is only a guess if some settings could not be read. */
const dataDirOf = (definition: MemberDefinition): string | undefined =>
  isComplete(definition) || isSet(definition, 'data-dir') ? definition.dataDir : undefined;

const selectorOf = (candidate: Candidate, all: readonly Candidate[]): string =>
  containerNameOf(candidate) ??
  (all.some((other) => other !== candidate && nameOf(other) === nameOf(candidate))
    ? candidate.source
    : nameOf(candidate));

/** A directory outside a container's volumes has no place on the node, so it keeps the path that the container uses. */
function withLastingPaths(definition: MemberDefinition): MemberDefinition {
  if (definition.kind !== 'container') return definition;
  const lasting = (path: string | undefined): string | undefined =>
    definition.containerOnlyDirectories.find((inner) => definition.pathOf(inner) === path) ?? path;
  return { ...definition, dataDir: lasting(definition.dataDir), walDir: lasting(definition.walDir) };
}

function installed(candidate: Candidate, root: string, connection: PrintedFlags): InstalledMember | undefined {
  const { distribution, running, manifestCopies = [], isFallback = false } = candidate;
  const container = candidate.container?.record;
  const definition = candidate.nextStart && withLastingPaths(candidate.nextStart);
  const dataDir = definition && dataDirOf(definition);
  if (definition === undefined || dataDir === undefined) return undefined;
  const { value: name } = settingOf(definition, 'name') ?? { value: valueOf(definition, 'name') };
  return {
    distribution,
    root,
    definition,
    name,
    dataDir,
    runsElsewhere:
      running &&
      candidate.nextStart &&
      differencesOf(running, candidate.nextStart).find(({ flag }) => /^(data|wal)-dir$/.test(flag)),
    supervisor: supervisorOf(candidate),
    volumes: container?.volumes() ?? [],
    mayBeUnused: isFallback && (container === undefined || (container.state === 'stopped' && !hasData(definition))),
    manifestCopies,
    connection,
  };
}
