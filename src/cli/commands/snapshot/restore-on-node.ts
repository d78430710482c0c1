/** Fits a restore and its next steps to the member that this node runs. */
import { dirname, resolve } from 'node:path';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { hint } from '../../../base/advice/message.ts';
import {
  advice,
  bare,
  detailsOf,
  etcdctl,
  etcdctlAt,
  ifReadable,
  printable,
  reworded,
  type ShellCommand,
} from '../../../base/index.ts';
import { accessProblem, SnapshotError } from '../../../offline/snapshot/index.ts';
import { dataDirPaths } from '../../../offline/rescue/index.ts';
import {
  findInstallation,
  type Installation,
  type InstalledMember,
  supervisionOf,
} from '../../../host/machine/index.ts';
import { printedConnection, type SettingsSource } from '../../connection/index.ts';
import { withDetails } from '../../errors/errors.ts';
import type { Adviser } from '../../io/adviser.ts';
import type { Io } from '../../io/io.ts';
import type { Run } from '../../io/run.ts';
import type { Start } from './next-steps.ts';
import { type Placement, placementOf, type RestoreCommand, type Target } from './restore-target.ts';

/** The global flags on the command line. A restore contacts no cluster, but the commands that it prints do. */
export interface TypedFlags {
  /** `--local-root` and `--local-member`. */
  readonly root: string;
  readonly member: string;
  /** Undefined unless a flag names a cluster or credentials. */
  readonly connection: SettingsSource | undefined;
}

export class RestoreOnNode {
  readonly placement: Placement;
  /** Gives suggested commands the rights that the restored directory needs. */
  readonly adviser: Adviser;
  readonly #io: Io;
  readonly #typed: TypedFlags;
  readonly #target: Target;
  readonly #unknown: Installation['unknown'];

  constructor({ io, adviser }: Run, typed: TypedFlags, target: Target, commandFor: RestoreCommand) {
    const root = typed.root || io.env['ETCDCTL_LOCAL_ROOT'] || io.nodeRoot;
    const installation: Installation =
      root === undefined ? { members: [], main: undefined } : findInstallation({ root, member: typed.member });
    // An ordinary user can neither write the member's directory nor start its service.
    const forMember = io.userId && installation.main !== undefined ? adviser.with({ launcher: ['sudo'] }) : adviser;
    this.placement = placementOf(installation, target, (other) => bare(forMember.text(commandFor(other))));
    // The next steps for any other directory need no more rights than this restore.
    const isElsewhere = this.placement.isUnrelated || this.placement.member === undefined;
    this.adviser = io.userId && isElsewhere ? adviser.with({ launcher: [] }) : forMember;
    this.#io = io;
    this.#typed = typed;
    this.#target = target;
    this.#unknown = installation.unknown;
  }

  /** The member that will run on the restored files, perhaps after a change of its settings. */
  get #member(): InstalledMember | undefined {
    return this.placement.isUnrelated ? undefined : this.placement.member;
  }

  /** The directories of the member whose place the restored member takes. Undefined if no such member is known. */
  oldMember(isReplacing: boolean): Omit<Target, 'name'> | undefined {
    if (isReplacing) return this.#target;
    const member = this.#member;
    // A user who may not read the member's files can only make a trial restore.
    if (member === undefined || !ifReadable(() => nodeFiles.list(member.dataDir))) return undefined;
    return { dataDir: member.dataDir, walDir: member.definition.walDir ?? '' };
  }

  /** Gives the commands in an error's hints the rights that they need. */
  withRights(error: unknown): unknown {
    const details = detailsOf(error).map((detail) => reworded(detail, this.adviser.fixed));
    return details.length === 0 ? error : withDetails(error, details);
  }

  /** Replaces the general advice on stopping etcd with the commands of this node's supervisor. */
  withStopCommands(error: unknown): unknown {
    const stop = this.#member && supervisionOf(this.#member, 'now')?.stop;
    if (!(error instanceof SnapshotError) || error.reason !== 'etcd-runs' || !stop?.length) return error;
    const details = [hint`stop etcd, and then run this again:`, ...stop.map((command) => advice`  ${command}`)];
    return withDetails(error, details);
  }

  /** @param hasReplaced whether the target had a member, which shows that some etcd has used the directory */
  start(hasReplaced: boolean): Start {
    const member = this.#member;
    const { mismatch } = this.placement;
    const supervision = member && supervisionOf(member, 'now');
    const unknown = member === undefined && mismatch === undefined && !hasReplaced ? this.#unknown : undefined;
    const dataDir = resolve(this.#target.dataDir);
    return {
      preconditions: [
        ...(mismatch?.isDoubt && !this.placement.isUnrelated ? [mismatch.change] : []),
        ...(member && mismatch && !mismatch.isDoubt ? [`etcd does not read these files yet: ${mismatch.change}`] : []),
        ...(unknown
          ? [printable(`check that etcd reads ${dataDir}, which could not be verified: ${unknown.reason}`)]
          : []),
      ],
      isLogVerified: member !== undefined && mismatch === undefined && member.definition.gaps.length === 0,
      commands: [...(member ? ownerCommands(member, this.#target) : []), ...(supervision?.start ?? [])],
      healthCheck: this.#healthCheck(),
      controlPlane: supervision?.startControlPlane ?? [],
    };
  }

  #healthCheck(): ShellCommand {
    const typed = this.#typed.connection;
    const flags = typed
      ? printedConnection(this.#io, typed, typed.flags.context).flags
      : (this.#member ?? this.#unknown)?.connection;
    return (flags ? etcdctlAt(flags) : etcdctl)`endpoint health --cluster --wait=2m`;
  }
}

/** Without old files to take the owner from, a restore by root leaves files that etcd's user cannot open. */
function ownerCommands({ definition: { user, kind } }: InstalledMember, { dataDir, walDir }: Target): ShellCommand[] {
  if (user === undefined) return [];
  const paths = dataDirPaths(resolve(dataDir), walDir === '' ? undefined : resolve(walDir));
  // The command must never give etcd's user a shared folder such as /var/lib.
  const parents = [dirname(paths.dataDir)].filter((parent) => kind !== 'container' && /etcd[^/]*$/.test(parent));
  const problem = ifReadable(() => accessProblem(nodeFiles, paths, user, parents));
  return problem === undefined ? [] : [problem.command];
}
