/** Reads files of a node through a short-lived pod, for etcd images that have no program to read them. */
import { randomBytes } from 'node:crypto';

import type { JsonObject } from '../../../base/text/parse-json.ts';
import { hint, messageOf, printable, sleep } from '../../../base/index.ts';
import { objectsAt, textAt } from '../../../ecosystem/kubernetes/fields.ts';
import { readFromPod } from './certificates.ts';
import { atExit, deferSignals } from './children.ts';
import { routeError } from './errors.ts';
import { getJson } from './find-pods.ts';
import type { Kubectl } from './kubectl.ts';
import { readPod } from './pod.ts';

const CONTAINER = 'reader';
const MAX_IMAGES = 3;
const START_TIMEOUT_MS = 45_000;
const POLL_MS = 500;
/** The container ends by itself, even if etcdctl is killed. */
const LIFETIME_SECONDS = 120;
const DELETE_ATTEMPTS = 3;

/**
 * Returns the images of kube-proxy and of the network agent on a node, which probably contain `cat`. Both images
 * already run with full privileges on the node, so using them to read etcd's private key exposes the key to no new
 * code.
 */
export async function imagesOnNode(kubectl: Kubectl, node: string): Promise<string[]> {
  const pods = objectsAt(await getJson(kubectl, 'pods', `--field-selector=spec.nodeName=${node}`), 'items')
    .map(readPod)
    .filter((pod) => pod.node === node && pod.isRunning && pod.hasHostNetwork);
  const ranked = [
    ...pods.filter(({ container }) => container === 'kube-proxy'),
    ...pods.filter(({ group }) => group.startsWith('DaemonSet/')),
  ];
  return [...new Set(ranked.map(({ image }) => image))].slice(0, MAX_IMAGES);
}

/**
 * Reads files of a node through a temporary pod, which is always removed. Returns undefined if the image lacks the
 * programs that the pod runs, such as `sleep` and `cat`.
 * @throws {CliError} also after a signal, and if the pod cannot be removed
 */
export async function readFromNode(
  kubectl: Kubectl,
  node: string,
  image: string,
  paths: readonly string[],
): Promise<Buffer[] | undefined> {
  const name = `etcdctl-certificates-${randomBytes(4).toString('hex')}`;
  const deletion = await triedDeletion(kubectl, name);
  const read = async (signal: AbortSignal): Promise<Buffer[] | undefined> => {
    if (!(await hasStarted(kubectl, name, signal))) return undefined;
    const contents = await Promise.all(paths.map((path) => readFromPod(kubectl, { name, container: CONTAINER }, path)));
    return contents.every((content) => content !== undefined) ? contents : undefined;
  };
  const overrides = JSON.stringify(manifest(name, node, image, paths));
  return deferSignals(async (signal, interrupted) => {
    const cancel = atExit(() => kubectl.startDetached(...deletion));
    try {
      // Signals must not interrupt the creation of the pod. The request to delete it could otherwise reach the API
      // server first, and the pod would be left behind.
      await kubectl.change('run', name, `--image=${image}`, '--restart=Never', `--overrides=${overrides}`);
      return await Promise.race([read(signal), interrupted]);
    } finally {
      await remove(kubectl, name, deletion).finally(cancel);
    }
  });
}

/** Returns the arguments that delete a pod. They are tried before the pod exists, so that a missing permission is noticed. */
async function triedDeletion(kubectl: Kubectl, name: string): Promise<string[]> {
  const deletion = ['delete', 'pod', name, '--ignore-not-found', '--wait=false'];
  try {
    // A kuberc can make kubectl ask. A kubectl without this flag never asks.
    await kubectl.output(...deletion, '--interactive=false');
    return [...deletion, '--interactive=false'];
  } catch (error) {
    if (!messageOf(error).includes('unknown flag: --interactive')) throw error;
    await kubectl.output(...deletion);
    return deletion;
  }
}

const manifest = (name: string, nodeName: string, image: string, paths: readonly string[]): JsonObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { 'app.kubernetes.io/managed-by': 'etcdctl' } },
  spec: {
    nodeName,
    // With the host network, the pod starts even if the pod network is broken.
    hostNetwork: true,
    restartPolicy: 'Never',
    activeDeadlineSeconds: LIFETIME_SECONDS,
    terminationGracePeriodSeconds: 0,
    automountServiceAccountToken: false,
    tolerations: [{ operator: 'Exists' }],
    containers: [
      {
        name: CONTAINER,
        image,
        imagePullPolicy: 'IfNotPresent',
        // The files are read with `kubectl exec`. If the container printed them, the key would end up in the node's
        // logs.
        command: ['sleep', String(LIFETIME_SECONDS)],
        securityContext: { runAsUser: 0, allowPrivilegeEscalation: false, readOnlyRootFilesystem: true },
        volumeMounts: paths.map((mountPath, n) => ({ name: `file-${n}`, mountPath, readOnly: true })),
      },
    ],
    // Only the needed files are mounted, because their folder also holds the private key of the CA.
    volumes: paths.map((path, n) => ({ name: `file-${n}`, hostPath: { path, type: 'File' } })),
  },
});

/** Waits until the container runs. Returns false if its program cannot be started. */
async function hasStarted(kubectl: Kubectl, name: string, signal: AbortSignal): Promise<boolean> {
  for (const endMs = performance.now() + START_TIMEOUT_MS; performance.now() < endMs;) {
    signal.throwIfAborted();
    const pod = await getJson(kubectl, 'pod', name);
    const [container] = objectsAt(pod, 'status', 'containerStatuses');
    const waiting = textAt(container, 'state', 'waiting', 'reason');
    if (textAt(container, 'state', 'terminated', 'reason') !== '' || /^(Run|Create)ContainerError$/.test(waiting))
      return false;
    const phase = textAt(pod, 'status', 'phase');
    if (phase === 'Running') return true;
    if (phase === 'Failed' || /Err|BackOff|Invalid/.test(waiting)) {
      throw notStarted(
        name,
        textAt(container, 'state', 'waiting', 'message') || textAt(pod, 'status', 'message') || waiting,
      );
    }
    await sleep(POLL_MS);
  }
  // A file that is missing on the node is reported only in the pod's events, not in its status.
  const events = await getJson(kubectl, 'events', `--field-selector=involvedObject.name=${name},type=Warning`).catch(
    () => ({}),
  );
  throw notStarted(
    name,
    textAt(objectsAt(events, 'items').at(-1), 'message') || `timed out after ${START_TIMEOUT_MS / 1000}s`,
  );
}

const notStarted = (name: string, cause: string): Error =>
  routeError(`the pod ${name} did not start: ${printable(cause)}`);

async function remove(kubectl: Kubectl, name: string, deletion: readonly string[]): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await kubectl.change(...deletion);
    } catch (error) {
      if (attempt === DELETE_ATTEMPTS) {
        throw routeError(
          `the pod ${name} could not be deleted: ${messageOf(error)}`,
          hint`remove it: ${kubectl.commandLine(...deletion)}`,
        );
      }
      await sleep(POLL_MS);
    }
  }
}
