/**
 * An apply removes the fields that its owner no longer sends, and conflicts with those of others. Two records say whose
 * a field is: an annotation for client-side apply, the managed fields for server-side apply. A manifest can carry
 * neither: kubectl rewrites the annotation, and the API server gives all fields to whoever creates the object. So a
 * patch restores them afterwards.
 */
import { formatJson, type JsonObject, shellQuote } from '../../base/index.ts';
import { nameOf, objectsAt, textAt, valueAt } from '../fields.ts';

export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** Under the owner's field manager, the owner's next apply would remove what others had added. */
export const RESTORE_MANAGER = 'etcdctl-restore';

export const lastAppliedOf = (object: JsonObject): string => textAt(object, 'metadata', 'annotations', LAST_APPLIED);

const managersOf = (object: JsonObject): JsonObject[] => objectsAt(object, 'metadata', 'managedFields');

/** Whether kubectl apply, Helm or another tool keeps the object equal to a file. */
export const isApplied = (stored: JsonObject): boolean =>
  lastAppliedOf(stored) !== '' ||
  textAt(stored, 'metadata', 'annotations', 'meta.helm.sh/release-name') !== '' ||
  managersOf(stored).some(({ operation }) => operation === 'Apply');

/**
 * An object that existed all along may have newer records, and so may one of the same name in another cluster. An
 * object without any field has no manager. The patch goes through a pipe, because it may hold a Secret's data.
 */
const prologue = `# Restores field managers and last applied configurations. Arguments go to kubectl: sh -s -- --context=prod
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

/** Returns a POSIX shell script that gives restored objects the records of the stored ones. */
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
      // The API server ignores an empty list. One empty entry removes all managers.
      managedFields: managers.length > 0 ? managers : [{}],
      ...(lastApplied !== '' && { annotations: { [LAST_APPLIED]: lastApplied } }),
    },
  };
}

/** The annotation goes to the manager of the patch, so the patch uses the name of the one that had it. */
function annotationManager(stored: JsonObject): string {
  const owner = managersOf(stored).find(
    (entry) =>
      entry['operation'] === 'Update' &&
      valueAt(entry, 'fieldsV1', 'f:metadata', 'f:annotations', `f:${LAST_APPLIED}`) !== undefined,
  );
  return textAt(owner, 'manager') || 'kubectl-client-side-apply';
}
