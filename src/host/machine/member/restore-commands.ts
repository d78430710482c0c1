/** Builds the commands that stop and start this node's member around a restore. */
import { basename, join } from 'node:path';
import { type Advice, advice, ifReadable, type ShellCommand, systemCommand } from '../../../base/index.ts';
import { recordOf } from '../../../ecosystem/distributions/index.ts';
import { manifestFolders } from '../pods/manifests.ts';
import type { Command } from '../supervisors/supervisor.ts';
import type { InstalledMember } from './installed-member.ts';
import { exists } from '../files/node-root.ts';

/** Each list has shell commands, and is empty if there is nothing to do. */
export interface Supervision {
  /** Stops etcd, after the Kubernetes control plane of this node. */
  readonly stop: readonly Advice[];
  /** Starts etcd. */
  readonly start: readonly Advice[];
  /** Starts the control plane, once etcd is healthy. */
  readonly startControlPlane: readonly Advice[];
}

/** These components cache objects, and would act on state that the restored cluster does not have. */
const CONTROL_PLANE = ['kube-apiserver.yaml', 'kube-controller-manager.yaml', 'kube-scheduler.yaml'];

const present = (folder: string, names: readonly string[]): string[] =>
  names.filter((name) => ifReadable(() => exists(join(folder, name))));

/**
 * @param moment `before-stop` if the user will run the stop commands first. With `now`, the start commands undo only
 * what has been done.
 * @returns undefined if the supervisor is unknown, or if a distribution starts etcd itself
 */
export function supervisionOf(member: InstalledMember, moment: 'before-stop' | 'now'): Supervision | undefined {
  const { definition, distribution, root, manifestCopies } = member;
  if (recordOf(distribution).restore !== undefined) return undefined;
  const control = member.supervisor.control({ distribution, root, nextStart: definition });
  if (control === undefined) return undefined;

  const { active, stopped } = manifestFolders(root);
  const moveOut = (names: readonly string[]): ShellCommand[] =>
    present(active, names).map((name) => systemCommand('mv', join(active, name), stopped));
  // A manifest in the kubelet's folder is never overwritten with one that an earlier restore has left behind.
  const moveBack = (names: readonly string[]): ShellCommand[] =>
    names
      .filter((name) =>
        present(active, [name]).length > 0 ? moment === 'before-stop' : present(stopped, [name]).length > 0,
      )
      .map((name) => systemCommand('mv', join(stopped, name), active));
  const onNode = (command: Command): ShellCommand =>
    systemCommand(...(root === '' ? [] : ['chroot', root]), ...command);

  // A container that no Kubernetes distribution has set up belongs to an application, even on a control plane node.
  const clients = distribution === 'docker' ? [] : CONTROL_PLANE;
  const ownManifest = control.kind === 'manifest' ? [basename(control.file)] : [];
  const moves = moveOut([...clients, ...manifestCopies.map((path) => basename(path)), ...ownManifest]);
  const stopPods = moves.length === 0 ? [] : [systemCommand('mkdir', '-p', stopped), ...moves];
  const controlPlane = moveBack(clients);
  const startControlPlane =
    controlPlane.length === 0 ? [] : [...controlPlane, onNode(['systemctl', 'restart', 'kubelet'])];
  if (control.kind === 'manifest')
    return { stop: [...stopPods, ...waitForExit(member)], start: moveBack(ownManifest), startControlPlane };
  // The first host has no quorum until the others are started.
  return {
    stop: [...stopPods, onNode(control.stop)],
    start: [onNode(control.startWithoutWaiting)],
    startControlPlane,
  };
}

/** The kubelet stops a pod some time after its manifest has gone. etcd locks its database until it exits. */
function waitForExit({ dataDir }: InstalledMember): Advice[] {
  const database = join(dataDir, 'member/snap/db');
  // flock would create a missing file.
  return ifReadable(() => exists(database))
    ? [advice`${systemCommand('flock', database, 'true')}    # waits until etcd has exited`]
    : [];
}
