import {
  advice,
  type Advice,
  type Detail,
  etcdctl,
  hint,
  kubectl,
  type Message,
  printable,
  type PrintedFlags,
  type ShellCommand,
} from '../../../base/index.ts';
import { Spool } from '../../../base/files/spool.ts';
import { type Packing, SpooledList } from '../../../base/files/spooled-list.ts';
import { OperationError } from '../../../base/operation-error.ts';
import {
  type EncryptionConfig,
  fieldManagerCall,
  fieldManagerScript,
  isApplied,
  type KubernetesRelease,
  parseRelease,
  releaseHas,
  rootOf,
} from '../../../ecosystem/kubernetes/index.ts';
import { keyOf } from '../../../operations/source/index.ts';
import {
  buildManifests,
  type Built,
  claimedVolumeOf,
  clusterUid,
  firstKeysOf,
  type Manifests,
  type Selection,
  storedRelease,
} from '../../../operations/objects/index.ts';
import type { KeyValue } from '../../../protocol/wire/index.ts';
import type { Context } from '../../program/context.ts';
import { badArgs, type CliError, commandError, NoSuchKeyError } from '../../errors/errors.ts';
import type { ObjectOptions, ObjectSource } from './object-source.ts';
import type { PrintRange } from './print.ts';
import { deletedBeforeWarning, namespaceInHistory, objectsInHistory } from './deleted-objects.ts';
import { clusterCheck, createCommand, needsOwnManifests, rebindCommand, restoreCommands } from './restore-commands.ts';
import { isPersonAtShell } from '../../io/audience.ts';
import { manifestText } from '../../printers/decoded/manifests.ts';
import { spoolOptions } from '../../io/spooled-output.ts';
import { safeFor } from '../../io/terminal-text.ts';

const MAX_LISTED_NAMES = 10;

const textPacking: Packing<Uint8Array> = {
  pack: (text) => ({ bytes: [text], numbers: [] }),
  unpack: (fields) => fields.bytes(),
};

/** @param format undefined for the script of --field-managers */
const textOf = ({ manifest, stored, release }: Built, format: string | undefined): string =>
  format === undefined ? fieldManagerCall(stored, manifest, release) : manifestText(manifest, format);

/** Returns the index of an object's text, and the facts that the advice needs. */
const keptOf = ({ manifest, stored }: Built, textIndex: number) => ({
  textIndex,
  isApplied: isApplied(stored),
  isNamespace: manifest['kind'] === 'Namespace',
  volume: claimedVolumeOf(stored),
});
type Kept = ReturnType<typeof keptOf>;

/** Prints the manifests of a response, or the script of --field-managers. */
export function manifestPrinter(
  context: Context,
  source: ObjectSource,
  { selection, values }: ObjectOptions,
  encryption: EncryptionConfig | undefined,
): PrintRange {
  const isSimple = context.settings.format === 'simple';
  if (values.isFieldManagers && !isSimple) throw badArgs('--field-managers is only for `--write-out=simple`');
  const givenRelease = targetReleaseOf(values.kubernetesVersion);
  return async ({ kvs }) => {
    const namespace = wholeNamespace(selection, kvs);
    const root = kvs[0] && rootOf(keyOf(kvs[0]));
    const place = namespace === undefined ? undefined : { root, name: namespace };
    // Reading a cluster's history may take a snapshot, which a mistyped key does not justify.
    if (kvs.length === 0 && !source.isSnapshot && selection?.namespace === undefined)
      throw notFound(undefined, source, []);
    const found = givenRelease ?? (await storedRelease(firstKeysOf(source.current ?? source.store), encryption, root));
    if (kvs.length === 0) {
      const hints = place
        ? await namespaceInHistory(source, place, encryption)
        : await objectsInHistory(source, selection, encryption);
      throw notFound(selection?.namespace, source, hints);
    }
    // Nothing is printed before the last object is checked, so the texts of many objects wait in a temporary file.
    using spool = new Spool(spoolOptions(context.io));
    const spooled = new SpooledList(textPacking, spool);
    const manifests = await buildManifests({ ...source, encryption }, kvs, {
      keep(built) {
        spooled.push(Buffer.from(textOf(built, values.isFieldManagers ? undefined : context.settings.format)));
        return keptOf(built, spooled.length - 1);
      },
      isWholeNamespace: namespace !== undefined,
      targetRelease: releaseHas(found, 'serverSideApply') ? found : undefined,
      mayBeNewer: givenRelease === undefined,
    }).catch(async (error: unknown) => {
      if (!(error instanceof OperationError)) throw error;
      const details = [
        ...error.details,
        ...(error.reason === 'unreadable-object' && kvs.length > 1 ? [othersHint(source)] : []),
        ...(place ? await namespaceInHistory(source, place, encryption) : []),
      ];
      throw new OperationError(error.reason, error.message, { details, cause: error });
    });
    const texts = spooled.items().pick(Uint32Array.from(manifests.objects, ({ textIndex }) => textIndex));
    const release = manifests.release ?? found;
    const command = (form: PrintedFlags): ShellCommand =>
      source.command({ ...form, ...(!isSimple && { writeOut: 'simple' }) });
    if (values.isFieldManagers) return printScript(context, texts, manifests.release);
    const notes = [
      ...manifests.warnings,
      ...omissionLines(manifests),
      ...(place ? await deletedBeforeWarning(source, place, encryption) : []),
    ];
    const steps =
      namespace === undefined
        ? objectSteps(manifests, command, release)
        : namespaceSteps(manifests, namespace, command, source, release);
    // Advise the user to check that kubectl points to the cluster that was read. Skip this advice for a snapshot, whose
    // objects are often restored into another cluster on purpose.
    if (steps.length > 0 && !source.isSnapshot)
      steps.push(...clusterCheck(context, await clusterUid(source.store, encryption)));
    printNotes(context, [...notes, ...steps]);
    context.print.decodedManifests(texts);
    if (manifests.unknownFields.length > 0)
      throw commandError('the manifests are incomplete', [
        ...manifests.unknownFields,
        hint`--raw prints an object with all its fields`,
      ]);
  };
}

function printScript({ io }: Context, calls: Iterable<Uint8Array>, release: KubernetesRelease | undefined): void {
  const lines = Array.from(calls, (call) => Buffer.from(call).toString());
  io.stdout.write(safeFor(io.stdout, fieldManagerScript(lines, release)));
}

const othersHint = (read: ObjectSource): Message =>
  hint`to get the other objects, select them by their keys or with --kind=KIND. To list the keys: ${read.command({ keysOnly: true, kubernetesVersion: undefined })}`;

function targetReleaseOf(flag = ''): KubernetesRelease | undefined {
  const release = parseRelease(flag);
  if (flag !== '' && (release === undefined || !releaseHas(release, 'serverSideApply')))
    throw badArgs('--kubernetes-version must be a release of Kubernetes from 1.16 on, such as 1.16 or v1.34.3');
  return release;
}

/** Behind `kubectl exec -it`, the notes would arrive inside the manifests, and kubectl might apply only some objects. */
function printNotes(context: Context, notes: readonly Detail[]): void {
  const { io } = context;
  if (notes.length > 0 && io.stdout.lacksSize === true && io.stderr.isTty && !isPersonAtShell(io)) {
    throw commandError('this terminal would mix the notes of --manifest into the manifests', [
      hint`kubectl exec -t creates a terminal: use -i without -t`,
    ]);
  }
  for (const line of notes) context.report(line);
}

const TWO_STEPS =
  'Restore in these two steps. Without the second step, the next kubectl apply or Helm upgrade may conflict, or keep or remove the wrong fields:';

const indented = (commands: readonly ShellCommand[]): Advice[] => commands.map((line) => advice`  ${line}`);
const hasApplied = ({ objects }: Manifests<Kept>): boolean => objects.some((each) => each.isApplied);

function objectSteps(
  manifests: Manifests<Kept>,
  command: ObjectSource['command'],
  release: KubernetesRelease | undefined,
): Advice[] {
  const lines = hasApplied(manifests) ? [TWO_STEPS, ...indented(restoreCommands(command, release))] : [];
  const volumes = manifests.objects.flatMap(({ volume }) => volume ?? []);
  if (volumes.length === 0) return lines;
  return [
    ...lines,
    'If a claim was deleted and its volume retained, this lets the restored claim bind to the volume:',
    ...indented(volumes.map(rebindCommand)),
  ];
}

function namespaceSteps(
  manifests: Manifests<Kept>,
  name: string,
  command: ObjectSource['command'],
  { current }: ObjectSource,
  release: KubernetesRelease | undefined,
): Advice[] {
  // The commands in the manual and in the help do not work on an old release.
  if (!manifests.rebindsVolumes && !hasApplied(manifests) && !needsOwnManifests(release)) return [];
  const isLacking = !manifests.objects.some(({ isNamespace }) => isNamespace);
  const lines = [
    TWO_STEPS,
    ...indented(restoreCommands(command, release, { name, isLacking })),
    advice`The first step stops if the namespace exists. To add only the objects that an existing namespace lacks, pipe the manifests into this instead: ${createCommand(release)}`,
  ];
  if (!manifests.rebindsVolumes) return lines;
  const annotate = kubectl`annotate pvc --all -n ${name} pv.kubernetes.io/bind-completed-`;
  return [
    ...lines,
    ...(current === undefined
      ? [
          advice`The first step rebinds retained volumes, so check before it that no other claim has them now: ${kubectl`get pv`}`,
        ]
      : []),
    advice`If the manifests were applied to claims that still existed, these claims are Lost. To bind them again: ${annotate}`,
  ];
}

/**
 * Returns the namespace if the user selected all of its objects, without narrowing the selection by kind or key range.
 */
function wholeNamespace(selection: Selection | undefined, kvs: readonly KeyValue[]): string | undefined {
  if (selection?.namespace === undefined || selection.kinds.length > 0 || selection.name !== undefined)
    return undefined;
  const { namespace, range } = selection;
  const isNamespace = ({ key }: KeyValue): boolean => Buffer.from(key).toString().endsWith(`/namespaces/${namespace}`);
  return range === undefined || kvs.some(isNamespace) ? namespace : undefined;
}

/** @param inHistory the hints on where the history has the objects, if it has them */
function notFound(namespace: string | undefined, { isSnapshot }: ObjectSource, inHistory: readonly Detail[]): CliError {
  if (namespace === undefined) return new NoSuchKeyError(inHistory);
  const hint = isSnapshot
    ? 'if it was deleted, use an earlier snapshot'
    : advice`if it was deleted, use a backup, or --rev=REVISION; to list its revisions: ${etcdctl`history /registry/namespaces/${namespace}`}`;
  const details = inHistory.length > 0 ? inHistory : [hint];
  return new NoSuchKeyError(details, `found no such objects in the namespace ${namespace}`);
}

function omissionLines({ omitted }: Manifests<Kept>): string[] {
  const groups = new Map<string, string[]>();
  for (const { kind, name, reason } of omitted) {
    const title = `${kind} (${reason})`;
    groups.getOrInsert(title, []).push(printable(name));
  }
  return [...groups].map(([title, names]) => {
    const more = names.length > MAX_LISTED_NAMES ? ', ...' : '';
    return `Left out ${names.length} ${title}: ${names.slice(0, MAX_LISTED_NAMES).join(', ')}${more}`;
  });
}
