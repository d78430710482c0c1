/** Says how to bring back Kubernetes objects that were deleted through the API, which a rollback cannot do. */
import { type Context } from '../../program/context.ts';
import {
  advice,
  type Detail,
  etcdctl,
  etcdutl,
  hint,
  kubectl,
  printable,
  type PrintedFlags,
  type ShellCommand,
} from '../../../base/index.ts';
import type { DeletedObject, Deletions } from '../../../operations/rollback/index.ts';
import { deletedBeforeLines } from '../../command-parts/values/deleted-objects.ts';
import {
  clusterCheck,
  createCommand,
  rebindCommand,
  restoreCommands,
} from '../../command-parts/values/restore-commands.ts';
import type { Options } from './options.ts';

const problems: Readonly<Record<DeletedObject['problem'], string>> = {
  terminating: 'was already being deleted through the API (it has a deletionTimestamp)',
  missing: 'no longer exists, so the objects would be restored without their namespace',
  empty: 'is restored without any object in it; if it was deleted through the API, its objects were deleted too',
};

export function deletionLines(
  context: Context,
  options: Options,
  { objects, more, clusterUid, release }: Deletions,
): Detail[] {
  const lines = objects.flatMap((object) => [
    `${printable(object.key)} ${problems[object.problem]}`,
    ...steps(options, object, release),
  ]);
  if (more > 0) lines.push(`more objects with such problems: ${more}`);
  if (options.from === '' && objects.some(({ intactRevision }) => intactRevision !== undefined)) {
    const file = `history-${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '')}.db`;
    lines.push(
      hint`the API server compacts this history within five to ten minutes. To keep the history for --from, save a snapshot: ${etcdctl`snapshot save ${file}`}`,
    );
  }
  return [...lines, ...clusterCheck(context, clusterUid).map((line) => hint`${line}`)];
}

function steps({ from, encryptionConfig }: Options, object: DeletedObject, release: Deletions['release']): Detail[] {
  const { key, place, problem, intactRevision, isStillTerminating, hasEncryptedSecrets, volume } = object;
  const namespace = place?.kind === 'namespaces' ? place.name : undefined;
  const file = intactRevision === undefined ? 'BACKUP' : from;
  const common = {
    rev: intactRevision,
    encryptionConfig: encryptionConfig || (hasEncryptedSecrets ? 'FILE' : undefined),
  };
  const reader =
    (keys: readonly string[], selection: PrintedFlags) =>
    (form: PrintedFlags): ShellCommand => {
      const flags = { ...selection, ...common, ...form };
      return file === '' ? etcdctl`get ${keys} ${{ ...flags }}` : etcdutl`snapshot get ${file} ${keys} ${{ ...flags }}`;
    };
  const isPartlyBack = namespace !== undefined && problem !== 'terminating';
  const commands = restoreCommands(
    reader(namespace === undefined ? [key] : [], { namespace }),
    release,
    namespace === undefined ? undefined : { name: namespace, isPartlyBack },
  );
  // The volume is released first, so that the claim binds at once.
  if (volume !== undefined) commands.unshift(rebindCommand(volume));
  // Deleting a CustomResourceDefinition also deletes all custom resources of its kind.
  if (place?.kind === 'customresourcedefinitions.apiextensions.k8s.io') {
    commands.push(kubectl`wait --for=condition=Established crd/${place.name}`);
    commands.push(...restoreCommands(reader([], { kind: place.name }), release));
  }
  const source =
    intactRevision === undefined
      ? 'an older backup, because the history from before its deletion is compacted'
      : `revision ${intactRevision}`;
  const wait = isStillTerminating ? 'wait until it is gone, and then ' : '';
  const keyFile = common.encryptionConfig === 'FILE' ? " (FILE is the API server's --encryption-provider-config)" : '';
  const rebinds = volume === undefined ? '' : '. The first command frees its volume, if that was retained';
  return [
    hint`${wait}restore it from ${source}${keyFile}${rebinds}:`,
    ...commands.map((command) => advice`  ${command}`),
    ...(isPartlyBack
      ? [
          hint`the first command stops if the namespace has claims. In that case, pipe the manifests into this instead: ${createCommand(release)}`,
        ]
      : []),
    ...(namespace !== undefined && file !== ''
      ? [hint`that rebinds retained volumes, so check first that no other claim has them now: ${kubectl`get pv`}`]
      : []),
    ...deletedBeforeLines(object.deletedBefore, intactRevision ?? 0n),
  ];
}
