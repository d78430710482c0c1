/**
 * Restores the records of which client owns which field of an object. `kubectl apply` needs them to remove fields that
 * a client no longer sends, and to detect conflicts between clients. They are kept in an annotation (client-side apply)
 * and in the managed fields (server-side apply). A manifest cannot restore them: kubectl rewrites the annotation, and
 * the API server assigns all fields to whoever creates the object. A patch therefore restores them after the object has
 * been created.
 */
import type { JsonObject } from '../../../base/text/parse-json.ts';
import { formatJson } from '../../../base/go/json.ts';
import { shellQuote } from '../../../base/index.ts';
import { nameOf, objectsAt, textAt, valueAt } from '../fields.ts';
import { type KubernetesRelease, releaseHas } from '../release.ts';

export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/**
 * The field manager under which objects are restored. If the original manager's name were used, that manager would own
 * all fields, and its next apply would remove the fields that other managers had added.
 */
export const RESTORE_MANAGER = 'etcdctl-restore';

export const lastAppliedOf = (object: JsonObject): string => textAt(object, 'metadata', 'annotations', LAST_APPLIED);

const managersOf = (object: JsonObject): JsonObject[] => objectsAt(object, 'metadata', 'managedFields');

/** Whether the object is managed declaratively, by kubectl apply, Helm or a similar tool. */
export const isApplied = (stored: JsonObject): boolean =>
  lastAppliedOf(stored) !== '' ||
  textAt(stored, 'metadata', 'annotations', 'meta.helm.sh/release-name') !== '' ||
  managersOf(stored).some(({ operation }) => operation === 'Apply');

/**
 * Behind `kubectl exec -it`, each line ends with a carriage return. The second line then assigns that character, and the
 * third line stops the script. Its comment sign hides its own carriage return.
 */
const prologue = `# Restores field managers and last applied configurations. Arguments go to kubectl: sh -s -- --context=prod
carriage_return=
if [ -n "$carriage_return" ]; then echo 'a terminal has changed this script: use kubectl exec -i without -t' >&2; exit 1; fi #
failed=0
`;

const readRecords = `records=$(kubectl "$@" get "$object" --namespace="$namespace" </dev/null \\
    --output='jsonpath={.metadata.managedFields[*].manager} {.metadata.annotations.${LAST_APPLIED.replaceAll('.', '\\.')}}') || return`;

const leaveAlone = `*)
      printf '%s\\n' "$object is left as it is: it has no field manager ${RESTORE_MANAGER}" >&2
      return 1 ;;`;

/**
 * The script patches only objects that have the field manager `etcdctl-restore`. Any other object was never deleted or
 * is in another cluster, and may have newer ownership records. An object without any ownership records is patched too,
 * because a restored object that has no fields gets no manager. The patch is passed through a pipe, because it may
 * contain a Secret's data.
 */
const restoreFunction = `restore() {
  object=$1 namespace=$2 manager=$3 patch=$4
  shift 4
  ${readRecords}
  case " $records" in
    *' ${RESTORE_MANAGER} '* | '  ')
      printf %s "$patch" | kubectl "$@" patch "$object" --namespace="$namespace" \\
        --field-manager="$manager" --type=merge --patch-file=/dev/stdin ;;
    ${leaveAlone}
  esac
}
`;

/**
 * An old kubectl takes a patch only as an argument, which other users can see. So the annotation, which may contain a
 * Secret's data, is applied from a pipe, and the patch has only the names of fields. That kubectl cannot name the
 * manager of an object that it creates, so the records of `kubectl create` and of the controllers count as no records.
 */
const restoreFunctionForOldKubectl = `restore() {
  object=$1 namespace=$2 annotation=$3 patch=$4
  shift 4
  ${readRecords}
  case $(printf ' %s' "$records" | sed 's/ /  /g; s/ kubectl //g; s/ kubectl-create //g; s/ kube-controller-manager //g; s/  */ /g') in
    *' ${RESTORE_MANAGER} '* | ' ')
      [ -z "$annotation" ] || printf %s "$annotation" | kubectl "$@" apply --server-side --force-conflicts \\
        --field-manager=${RESTORE_MANAGER}-annotation --validate=false -f - >/dev/null || return
      kubectl "$@" patch "$object" --namespace="$namespace" --type=merge --patch="$patch" </dev/null ;;
    ${leaveAlone}
  esac
}
`;

/**
 * Returns a POSIX shell script that gives restored objects the field ownership records of the stored objects.
 * @param calls the results of `fieldManagerCall`
 * @param release the release of the cluster, and so of its kubectl
 */
export function fieldManagerScript(calls: readonly string[], release?: KubernetesRelease): string {
  const restore = releaseHas(release, 'kubectlFlags') ? restoreFunction : restoreFunctionForOldKubectl;
  return `${prologue}${restore}${calls.join('')}exit $failed\n`;
}

/** Returns the line of that script for one object. */
export function fieldManagerCall(stored: JsonObject, manifest: JsonObject, release?: KubernetesRelease): string {
  const [version = '', group = ''] = textAt(manifest, 'apiVersion').split('/').reverse();
  const words = [
    `${textAt(manifest, 'kind')}.${version}.${group}/${nameOf(manifest)}`,
    textAt(manifest, 'metadata', 'namespace'),
    ...(releaseHas(release, 'kubectlFlags')
      ? [annotationManager(stored), patchOf(stored)]
      : [annotatedStub(stored, manifest), oldPatchOf(stored, manifest)]),
  ];
  // kubectl would take a kind that begins with a dash for a flag.
  if (!/^[A-Za-z]/.test(words[0] ?? '')) return '';
  return `restore ${words.map(shellQuote).join(' ')} "$@" || failed=1\n`;
}

function patchOf(stored: JsonObject): string {
  const managers = managersOf(stored);
  // To remove all managers, send a list with one empty entry, because the API server ignores an empty list.
  return formatJson({ metadata: { managedFields: managers.length > 0 ? managers : [{}], ...annotationOf(stored) } });
}

/** Kubernetes 1.16 rejects an empty entry in a custom resource. It removes a manager that owns no fields. */
function oldPatchOf(stored: JsonObject, { apiVersion = null }: JsonObject): string {
  const managers = managersOf(stored);
  const nobody = { manager: RESTORE_MANAGER, operation: 'Update', apiVersion, fieldsType: 'FieldsV1', fieldsV1: {} };
  return formatJson({ metadata: { managedFields: managers.length > 0 ? managers : [nobody] } });
}

const annotationOf = (stored: JsonObject): JsonObject =>
  lastAppliedOf(stored) === '' ? {} : { annotations: { [LAST_APPLIED]: lastAppliedOf(stored) } };

/** Returns an object that has only its name and the annotation, or an empty text if there is no annotation. */
function annotatedStub(stored: JsonObject, { apiVersion = null, kind = null }: JsonObject): string {
  if (lastAppliedOf(stored) === '') return '';
  const namespace = textAt(stored, 'metadata', 'namespace') || undefined;
  return formatJson({ apiVersion, kind, metadata: { name: nameOf(stored), namespace, ...annotationOf(stored) } });
}

/**
 * The patch's field manager becomes the owner of the annotation, so use the name of the annotation's original manager.
 */
function annotationManager(stored: JsonObject): string {
  const owner = managersOf(stored).find(
    (entry) =>
      entry['operation'] === 'Update' &&
      valueAt(entry, 'fieldsV1', 'f:metadata', 'f:annotations', `f:${LAST_APPLIED}`) !== undefined,
  );
  return textAt(owner, 'manager') || 'kubectl-client-side-apply';
}
