/** Asks all supervisors, so that no other file needs to know which supervisors there are. */
import { readDefinitionWith } from '../definition/read-definition.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import * as byName from './index.ts';
import type { Candidate, Control, MemberFinder, Supervised, Supervisor } from './supervisor.ts';

/** They are sorted, because bundlers differ in the order of a module's exports. */
export const finders: readonly MemberFinder[] = Object.entries(byName)
  .toSorted(([a], [b]) => (a < b ? -1 : 1))
  .map(([, finder]) => finder);

/** For a process that somebody has started by hand, or with a supervisor that we do not know. */
const none: Supervisor = { control: () => undefined, read: async () => undefined };

export const supervisorOf = ({ supervisor, container, distribution }: Candidate): Supervisor =>
  supervisor ??
  container?.supervisor ??
  finders.map((each) => each.usualSupervisor?.(distribution)).find(Boolean) ??
  none;

/** Returns how a member is stopped and started. A distribution's own service comes before etcd's supervisor. */
export const controlOf = (member: Supervised & { readonly supervisor: Supervisor }): Control | undefined =>
  finders.map((each) => each.controlOfService?.(member.distribution)).find(Boolean) ??
  member.supervisor.control(member);

/**
 * Reads a member's settings from a pod manifest, a systemd unit, an environment file or an etcd configuration file.
 * Other files to which it refers are read too. No program is run.
 * @param root the directory that stands for `/` in the paths within the file; empty for this machine's
 * @throws {FileError | TextError | InputLimitError} with the file's name in the message
 */
export const readDefinition = (file: string, root = ''): MemberDefinition =>
  readDefinitionWith(
    finders.flatMap(({ launchInFile }) => launchInFile ?? []),
    file,
    root,
  );
