import { askedFlags, hint } from '../../../base/index.ts';
import type { JsonObject } from '../../../base/text/parse-json.ts';
import { objectsAt } from '../../../ecosystem/kubernetes/fields.ts';
import type { Io } from '../../io/io.ts';
import { KubectlError, routeError } from './errors.ts';
import { Kubectl } from './kubectl.ts';
import { type Pod, type Pods, readPod } from './pod.ts';
import type { KubeTarget } from './target.ts';

/**
 * Maps each control plane namespace to the label of its etcd pods. The label avoids listing thousands of other pods.
 */
const selectors: ReadonlyMap<string, string> = new Map([
  ['kube-system', 'component=etcd'],
  ['openshift-etcd', 'app=etcd'],
]);

export async function getJson(kubectl: Pick<Kubectl, 'output'>, ...args: readonly string[]): Promise<JsonObject> {
  const output = await kubectl.output('get', ...args, '-o', 'json');
  try {
    return JSON.parse(output.toString());
  } catch {
    throw routeError('kubectl get did not print valid JSON');
  }
}

const list = async (kubectl: Kubectl, selector: string | undefined): Promise<Pod[]> =>
  objectsAt(await getJson(kubectl, 'pods', ...(selector === undefined ? [] : ['-l', selector])), 'items').map(readPod);

const withSiblings = (named: Pod, pods: readonly Pod[]): Pods => ({
  named,
  all: pods.filter(({ group }) => group === named.group),
});

/**
 * Returns the named etcd pod and the other pods of its cluster. If the user may not list pods, only the named pod is
 * returned.
 */
export async function readPods(kubectl: Kubectl, namespace: string, name: string): Promise<Pods> {
  let pods: Pod[] = [];
  for (const selector of new Set([selectors.get(namespace), undefined])) {
    try {
      pods = await list(kubectl, selector);
    } catch (error) {
      if (!(error instanceof KubectlError) || error.reason !== 'forbidden') throw error;
      const only = readPod(await getJson(kubectl, 'pod', name));
      return { named: only, all: [only], isPartial: true };
    }
    const named = pods.find((pod) => pod.name === name);
    if (named !== undefined) return withSiblings(named, pods);
  }
  const others = pods.filter(({ container }) => container === 'etcd').map((pod) => pod.name);
  throw routeError(
    `pod ${name} not found in ${namespace === '' ? "kubectl's default namespace" : `the namespace ${namespace}`}`,
    others.length > 0 ? hint`the etcd pods there are ${others.join(', ')}` : hint`check --kube-pod and --kube-context`,
  );
}

/** Finds the etcd pods of the Kubernetes control plane, or the pods of the only etcd cluster in the given namespace. */
export async function searchPods(io: Io, target: KubeTarget): Promise<Pods> {
  const namespaces = target.namespace === '' ? [...selectors.keys()] : [target.namespace];
  for (const namespace of namespaces) {
    const listed = await list(new Kubectl(io, { ...target, namespace }), selectors.get(namespace));
    const pods = listed.filter(({ container }) => container === 'etcd');
    const first = pods.find(({ isReady }) => isReady) ?? pods.find(({ isRunning }) => isRunning) ?? pods[0];
    if (first === undefined) continue;
    if (pods.every(({ group }) => group === first.group)) return withSiblings(first, pods);
    const names = pods.map(({ name }) => `${namespace}/${name}`).join(', ');
    throw routeError(
      `the namespace ${namespace} has several etcd clusters`,
      hint`add ${askedFlags('--kube-pod=POD')} with one of ${names}`,
    );
  }
  throw routeError(
    `found no etcd pod in ${namespaces.join(' or ')}`,
    hint`name one with ${askedFlags('--kube-pod=NAMESPACE/POD')}; k3s and managed control planes have none`,
  );
}
