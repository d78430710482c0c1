/** Builds the suggested commands that recreate Kubernetes objects from their manifests. */
import { chain, group, pipeline } from '../../../base/advice/printed-chain.ts';
import {
  advice,
  type Advice,
  kubectl,
  kubectlScriptRunner,
  printable,
  type PrintedFlags,
  shell,
  type ShellCommand,
  shellQuote,
} from '../../../base/index.ts';
import { type KubernetesRelease, releaseHas, RESTORE_MANAGER } from '../../../ecosystem/kubernetes/index.ts';
import type { ClaimedVolume } from '../../../operations/objects/index.ts';
import type { Context } from '../../program/context.ts';

/** The release of the cluster that the commands are for. Undefined if it is unknown. */
type Release = KubernetesRelease | undefined;

export const createCommand = (release: Release): ShellCommand =>
  kubectl`create ${{ fieldManager: releaseHas(release, 'kubectlFlags') ? RESTORE_MANAGER : undefined }} -f -`;

/** Whether a release rejects the usual manifests of common objects, such as a finished Job. */
export const needsOwnManifests = (release: Release): boolean =>
  releaseHas(release, 'serverSideApply') && !releaseHas(release, 'suspendedJobs');

interface WholeNamespace {
  readonly name: string;
  /** Whether a part of the namespace is already back, so that its existence is no reason to stop. */
  readonly isPartlyBack?: boolean;
  /** The manifests lack the Namespace object, so the guard has to create the namespace. */
  readonly isLacking?: boolean;
}

/**
 * @param read takes the flags that choose an output form, and returns the command line that reads the objects
 * @param namespace the namespace, if all of its objects are restored
 */
export function restoreCommands(
  read: (form: PrintedFlags) => ShellCommand,
  release: Release,
  namespace?: WholeNamespace,
): ShellCommand[] {
  // A whole namespace needs `kubectl apply`, because only apply can rebind a volume that still exists. For other
  // selections `kubectl create` is safer, because it never changes an existing object.
  const write = namespace === undefined ? createCommand(release) : guardedApply(namespace, release);
  return [pipeline(read({ manifest: true }), write), pipeline(read({ fieldManagers: true }), kubectlScriptRunner())];
}

/**
 * Applying the manifests to existing claims would make the claims Lost, so the apply runs only behind a guard. The
 * guard is inside the pipeline, so that the step is one line that cannot be pasted without it. The guard changes
 * nothing, because it also runs if the manifests could not be read.
 */
function guardedApply({ name, isPartlyBack, isLacking }: WholeNamespace, release: Release): ShellCommand {
  const guard = isPartlyBack
    ? shell`! ${pipeline(kubectl`get pvc --namespace=${name} --output=name`, 'grep .')}`
    : isLacking
      ? kubectl`create namespace ${name}`
      : tryNamespace(name, release);
  return group(chain(guard, kubectl`apply --server-side --force-conflicts --field-manager=${RESTORE_MANAGER} -f -`));
}

/** Returns a command that fails if the namespace exists. The dry run of an old kubectl does not ask the server. */
function tryNamespace(name: string, release: Release): ShellCommand {
  if (releaseHas(release, 'kubectlFlags')) return kubectl`create namespace ${name} --dry-run=server`;
  const namespace = `printf %s ${shellQuote(JSON.stringify({ metadata: { name } }))}`;
  return shell`${pipeline(namespace, kubectl`create --raw=${'/api/v1/namespaces?dryRun=All'} -f -`)} >/dev/null`;
}

/**
 * Returns the command that lets a retained volume bind to its restored claim. The command changes nothing unless the
 * volume was released by that very claim, so it cannot take a volume that is in use.
 */
export function rebindCommand({ name, claimUid }: ClaimedVolume): ShellCommand {
  const patch = JSON.stringify([
    { op: 'test', path: '/status/phase', value: 'Released' },
    { op: 'test', path: '/spec/claimRef/uid', value: claimUid },
    { op: 'remove', path: '/spec/claimRef/uid' },
  ]);
  return kubectl`patch pv ${name} --type=json --patch=${patch}`;
}

/**
 * Returns advice on how to check that kubectl points to the cluster whose etcd was read. The user must check, because a
 * direct connection to etcd does not reveal the matching kubectl context.
 * @param uid the UID of the namespace kube-system as stored in etcd; empty if it is not known
 */
export function clusterCheck(context: Context, uid: string): Advice[] {
  if (context.adviser.printing.connection?.kubectl !== undefined) return [];
  const problem = 'kubectl acts on its current context';
  if (uid === '') return [`${problem}, so check first that the context points to this cluster`];
  const check = kubectl`get namespace kube-system --output=jsonpath={.metadata.uid}`;
  return [advice`${problem}, which is this cluster if the following command prints ${printable(uid)}: ${check}`];
}
