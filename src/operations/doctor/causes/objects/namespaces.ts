/** Findings about namespaces whose deletion is stuck, or that were removed without their objects. */
import type { JsonObject } from '../../../../base/text/parse-json.ts';
import { formatJson } from '../../../../base/go/json.ts';
import { timeInName } from '../../../../base/files/time-in-name.ts';
import { chain, pipeline } from '../../../../base/advice/printed-chain.ts';
import { groupBy } from '../../../../base/collections/group-by.ts';
import {
  advice,
  byRoute,
  formatMs,
  kubectl,
  shell,
  type ShellCommand,
  shellQuote,
  shellWord,
} from '../../../../base/index.ts';
import { counted } from '../../../../base/text/plural.ts';
import { isTerminating, nameOf, objectsAt, textAt, textsAt } from '../../../../ecosystem/kubernetes/index.ts';
import type { Detection } from '../../cause.ts';
import type { Leftover, Survey } from '../../evidence/objects.ts';
import { listSome, MAX_NAMED } from '../../../../base/text/list-some.ts';
import { type Fix, phrase } from '../../fix.ts';

/** Even a healthy deletion can take minutes, for example while a cloud provider removes a load balancer. */
const STUCK_AFTER_MS = 5 * 60_000;

/** One thing that blocks the deletion of a namespace. */
interface Obstacle {
  readonly text: string;
  /** Says what the user should try first, and what is lost by running the commands that remove the obstacle. */
  readonly advice: string;
  readonly commands: readonly (ShellCommand | string)[];
}

export const terminatingNamespaces = (survey: Survey, now: Date) =>
  [...survey.namespaces].flatMap(([name, object]) =>
    isTerminating(object) ? terminating(survey, name, object, now) : [],
  );

export const missingNamespaces = (survey: Survey): Detection[] =>
  [...survey.leftovers].flatMap(([name, objects]) =>
    survey.namespaces.has(name) ? [] : orphaned(survey, name, objects),
  );

/**
 * Returns the command line that is printed at the end of a fix. If doctor is connected directly to etcd, kubectl's
 * current context may be another cluster. The command line then first checks the UID of the namespace kube-system,
 * which identifies the cluster.
 */
export function commandLine({ namespaces }: Survey, commands: readonly (ShellCommand | string)[]): Fix {
  if (commands.length === 0) return '';
  const uid = textAt(namespaces.get('kube-system'), 'metadata', 'uid');
  const unguarded = advice`: ${chain(...commands)}`;
  if (uid === '') return unguarded;
  const guard = pipeline(kubectl`get namespace kube-system --output=yaml`, `grep -F -e ${shellWord(uid)}`);
  const guarded = advice`. The following line runs only if kubectl's current context is this cluster: ${chain(guard, ...commands)}`;
  return byRoute(unguarded, guarded);
}

const namesOf = (objects: readonly Leftover[]): string =>
  listSome(objects.map(({ resource, name }) => `${resource}/${name}`));

const orphaned = (survey: Survey, namespace: string, objects: readonly Leftover[]): Detection => ({
  text: `the namespace ${namespace} does not exist, but etcd still has ${counted(objects.length, 'object')} in it: ${namesOf(objects)}`,
  fix: phrase`create the namespace again, which deletes nothing; then keep its objects, or delete the namespace with kubectl${commandLine(survey, [kubectl`create namespace ${namespace}`])}`,
  values: { namespace, objects: objects.length },
});

function terminating(survey: Survey, name: string, namespace: JsonObject, now: Date) {
  const objects = survey.leftovers.get(name) ?? [];
  const startMs = Date.parse(textAt(namespace, 'metadata', 'deletionTimestamp'));
  const obstacles = [
    unavailableApis(survey.apiServices, now),
    objectFinalizers(name, objects),
    unconfirmedPods(name, objects, now),
    ownFinalizers(name, namespace),
  ].filter((each) => each !== undefined);
  if (obstacles.length === 0) obstacles.push(idleController(namespace, objects));
  const commands = obstacles.flatMap((obstacle) => obstacle.commands);
  const fix = phrase`${obstacles.map(({ advice }) => advice).join('. Also ')}${commandLine(survey, commands)}`;
  const ageMs = Math.max(0, Math.floor((now.getTime() - startMs) / 1000) * 1000);
  const age = Number.isNaN(ageMs) ? '' : ` for ${formatMs(ageMs)}`;
  const text = `the namespace ${name} has been terminating${age}: ${obstacles.map((obstacle) => obstacle.text).join('; ')}`;
  const isInGracePeriod = objects.some(({ resource, deleteAtMs }) => resource === 'pods' && deleteAtMs > now.getTime());
  const isStuck = !(ageMs < STUCK_AFTER_MS || isInGracePeriod);
  return { isStuck, text, fix, values: { namespace: name, objects: objects.length } };
}

const isDown = (condition: JsonObject): boolean => condition['type'] === 'Available' && condition['status'] === 'False';

/** The namespace controller must list every resource, so one extension API that is down stops all deletions. */
function unavailableApis(apiServices: readonly JsonObject[], now: Date): Obstacle | undefined {
  const names = apiServices.filter((each) => objectsAt(each, 'status', 'conditions').some(isDown)).map(nameOf);
  if (names.length === 0) return undefined;
  const file = `apiservices-${timeInName(now)}.yaml`;
  return {
    text: `Kubernetes cannot list the objects of the unavailable APIService ${listSome(names)}`,
    advice:
      'start the server behind the APIService. If that server was uninstalled, save and delete the APIService, which removes that API from the cluster',
    commands: [
      shell`${kubectl`get apiservice ${names} --output=yaml`} >> ${file}`,
      kubectl`delete apiservice ${names}`,
    ],
  };
}

/** The patch first tests the object's UID, so it fails in another cluster or on a new object with the same name. */
const finalizerPatch = (uid: string): string =>
  formatJson([
    ...(uid === '' ? [] : [{ op: 'test', path: '/metadata/uid', value: uid }]),
    { op: 'remove', path: '/metadata/finalizers' },
  ]);

const FINALIZER_ADVICE =
  "start the controller that handles the finalizer. If the controller is gone for good, remove the finalizer. That completes the deletion without the controller's clean-up, so things like cloud resources stay behind";

function objectFinalizers(namespace: string, objects: readonly Leftover[]): Obstacle | undefined {
  const hasPods = objects.some(({ resource }) => resource === 'pods');
  // This finalizer keeps a volume from being erased under a running Pod. Kubernetes removes it once the Pods are gone.
  const waitsForPods = ({ finalizers }: Leftover): boolean =>
    hasPods && finalizers.includes('kubernetes.io/pvc-protection');
  const held = objects.filter(
    (each) => each.finalizers.length > 0 && !Number.isNaN(each.deleteAtMs) && !waitsForPods(each),
  );
  if (held.length === 0) return undefined;
  const groups = [...groupBy(held, ({ finalizers }) => finalizers.join(' and '))];
  const repeat =
    held.length > MAX_NAMED ? ` (these are the first ${MAX_NAMED} objects; run doctor again for the rest)` : '';
  return {
    text: groups.map(([finalizers, group]) => `the finalizer ${finalizers} holds ${namesOf(group)}`).join('; '),
    advice: FINALIZER_ADVICE + repeat,
    commands: held
      .slice(0, MAX_NAMED)
      .map(
        ({ resource, name, uid }) =>
          kubectl`patch ${resource} ${name} --namespace=${namespace} --type=json --patch=${finalizerPatch(uid)}`,
      ),
  };
}

function unconfirmedPods(namespace: string, objects: readonly Leftover[], now: Date): Obstacle | undefined {
  const pods = objects.filter(
    ({ resource, finalizers, deleteAtMs }) =>
      resource === 'pods' && finalizers.length === 0 && deleteAtMs <= now.getTime(),
  );
  if (pods.length === 0) return undefined;
  const names = pods.map(({ name }) => name);
  // Newer Kubernetes releases delete the other objects only after the Pods, so their finalizers are not necessarily
  // stuck.
  const hasLaterFinalizers = objects.some(
    ({ finalizers, deleteAtMs }) => finalizers.length > 0 && Number.isNaN(deleteAtMs),
  );
  const repeat = hasLaterFinalizers
    ? ' (objects with finalizers are deleted after the Pods, so run doctor again afterwards)'
    : '';
  return {
    text: `no kubelet has confirmed the termination of ${namesOf(pods)}`,
    advice: `start the kubelet on the Pods' node. If the node is switched off for good, delete the Pods by force, which does not stop their containers${repeat}`,
    commands: [kubectl`delete pods ${names} --namespace=${namespace} --force --grace-period=0`],
  };
}

/**
 * The fix never removes the finalizer `kubernetes`, because the namespace would then disappear and leave its objects
 * behind.
 */
function ownFinalizers(name: string, namespace: JsonObject): Obstacle | undefined {
  const uid = textAt(namespace, 'metadata', 'uid');
  const inMetadata = textsAt(namespace, 'metadata', 'finalizers');
  const inSpec = textsAt(namespace, 'spec', 'finalizers');
  const foreign = inSpec.filter((finalizer) => finalizer !== 'kubernetes');
  if (inMetadata.length + foreign.length === 0) return undefined;
  // Only the subresource `finalize` can change spec.finalizers. It also replaces the metadata, which clears
  // metadata.finalizers.
  const finalized = {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name, uid },
    spec: { finalizers: ['kubernetes'] },
  };
  const path = `/api/v1/namespaces/${name}/finalize`;
  const command =
    foreign.length > 0
      ? pipeline(`printf %s ${shellQuote(formatJson(finalized))}`, kubectl`replace --raw=${path} -f -`)
      : kubectl`patch namespace ${name} --type=json --patch=${finalizerPatch(uid)}`;
  const text = `the finalizer ${[...inMetadata, ...foreign].join(' and ')} blocks the deletion of the namespace itself`;
  return { text, advice: FINALIZER_ADVICE, commands: [command] };
}

function idleController(namespace: JsonObject, objects: readonly Leftover[]): Obstacle {
  const failures = objectsAt(namespace, 'status', 'conditions')
    .filter((condition) => condition['status'] === 'True' && textAt(condition, 'type').endsWith('Failure'))
    .map((condition) => textAt(condition, 'message'));
  const content = objects.length === 0 ? 'it is empty' : `it still has ${namesOf(objects)}`;
  if (failures.length > 0) {
    const text = `${content}, and the namespace controller reports: ${failures.join('; ')}`;
    const advice = 'remove the cause of that error, such as a webhook that is down or an unreadable object';
    return { text, advice, commands: [] };
  }
  const advice =
    "start kube-controller-manager, which deletes namespaces, or read its log. Do not delete the namespace's key, because its objects would stay behind";
  return { text: `${content}, and nothing blocks its deletion`, advice, commands: [] };
}
