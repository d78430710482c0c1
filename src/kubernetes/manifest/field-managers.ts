/**
 * Restores the records of which client owns which field of an object. `kubectl apply` needs them to remove fields that
 * a client no longer sends, and to detect conflicts between clients. They are kept in an annotation (client-side apply)
 * and in the managed fields (server-side apply). A manifest cannot restore them: kubectl rewrites the annotation, and
 * the API server assigns all fields to whoever creates the object. A patch therefore restores them after the object has
 * been created.
 */
import type { JsonObject } from '../../base/parse-json.ts';
import { formatJson, shellQuote } from '../../base/index.ts';
import { nameOf, objectsAt, textAt, valueAt } from '../fields.ts';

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
 * The script patches only objects that have the field manager `etcdctl-restore`. Any other object was never deleted or
 * is in another cluster, and may have newer ownership records. An object without any ownership records is patched too,
 * because a restored object that has no fields gets no manager. The patch is passed through a pipe, because it may
 * contain a Secret's data. Behind `kubectl exec -it`, each line ends with a carriage return. The second line then
 * assigns that character, and the third line stops the script. Its comment sign hides its own carriage return.
 */
const prologue = `# Restores field managers and last applied configurations. Arguments go to kubectl: sh -s -- --context=prod
carriage_return=
if [ -n "$carriage_return" ]; then echo 'a terminal has changed this script: use kubectl exec -i without -t' >&2; exit 1; fi #
failed=0
restore() {
  object=$1 namespace=$2 manager=$3 patch=$4
  shift 4
  records=$(kubectl "$@" get "$object" --namespace="$namespace" </dev/null \\
    --output='jsonpath={.metadata.managedFields[*].manager} {.metadata.annotations.${LAST_APPLIED.replaceAll('.', '\\.')}}') || return
  case " $records" in
    *' ${RESTORE_MANAGER} '* | '  ')
      printf %s "$patch" | kubectl "$@" patch "$object" --namespace="$namespace" \\
        --field-manager="$manager" --type=merge --patch-file=/dev/stdin ;;
    *)
      printf '%s\\n' "$object is left as it is: it has no field manager ${RESTORE_MANAGER}" >&2
      return 1 ;;
  esac
}
`;

/** Returns a POSIX shell script that gives restored objects the field ownership records of the stored objects. */
export function fieldManagerScript(objects: readonly { stored: JsonObject; manifest: JsonObject }[]): string {
  const calls = objects.map(({ stored, manifest }) => {
    const [version = '', group = ''] = textAt(manifest, 'apiVersion').split('/').reverse();
    const words = [
      `${textAt(manifest, 'kind')}.${version}.${group}/${nameOf(manifest)}`,
      textAt(manifest, 'metadata', 'namespace'),
      annotationManager(stored),
      formatJson(patchOf(stored)),
    ];
    // kubectl would take a kind that begins with a dash for a flag.
    if (!/^[A-Za-z]/.test(words[0] ?? '')) return '';
    return `restore ${words.map(shellQuote).join(' ')} "$@" || failed=1\n`;
  });
  return `${prologue}${calls.join('')}exit $failed\n`;
}

function patchOf(stored: JsonObject): JsonObject {
  const [managers, lastApplied] = [managersOf(stored), lastAppliedOf(stored)];
  return {
    metadata: {
      // To remove all managers, send a list with one empty entry, because the API server ignores an empty list.
      managedFields: managers.length > 0 ? managers : [{}],
      ...(lastApplied !== '' && { annotations: { [LAST_APPLIED]: lastApplied } }),
    },
  };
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
