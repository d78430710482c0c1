import { printable } from '../../../base/index.ts';
import type { EncryptionConfig } from '../../../kubernetes/index.ts';
import {
  buildManifests,
  type Manifests,
  type ObjectStore,
  type Selection,
  selectObjects,
} from '../../../operations/objects/index.ts';
import type { KeyValue, RangeResponse, ResponseHeader } from '../../../wire/index.ts';
import type { Context } from '../../context.ts';
import { CliError } from '../../errors.ts';
import { ExitCode } from '../../exit-codes.ts';
import { readEncryptionConfig } from './encryption-config.ts';
import type { ValueOptions } from './flags.ts';
import { decodingPrinter, type PrintRange } from './print.ts';
import { isPlain } from './printer.ts';

/** A cluster or a snapshot. */
export interface ObjectSource {
  readonly store: ObjectStore;
  /** The current state of the cluster, if `store` is an earlier revision of it. */
  readonly current: ObjectStore | undefined;
  /** The header for what `store` has read. */
  header(): ResponseHeader | undefined;
  /** Reads the command's range as a plain `get` does. */
  readRange(receive: PrintRange): Promise<unknown>;
}

interface Options {
  readonly selection: Selection | undefined;
  readonly values: ValueOptions;
  readonly limit: bigint;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
  readonly valueOnly: boolean;
}

const MAX_LISTED_NAMES = 10;

/** Runs a `get` that has --namespace, --kind or --manifest. Returns whether it found keys. */
export async function printObjects(context: Context, source: ObjectSource, options: Options): Promise<boolean> {
  const { selection, values, limit, countOnly } = options;
  const encryption = await readEncryptionConfig(values.encryptionConfig);
  const print = printerFor(context, source, options, encryption);
  if (selection === undefined) {
    // Only --manifest has no selection, and it fails without keys.
    await source.readRange(print);
    return true;
  }
  const keysOnly = options.keysOnly || countOnly;
  const { kvs, unknownKinds } = await selectObjects(source.store, selection, { keysOnly, encryption });
  for (const kind of unknownKinds) context.note(`Warning: found no objects of the kind ${printable(kind)}`);
  const count = BigInt(kvs.length);
  const more = limit > 0n && count > limit;
  await print({ header: source.header(), kvs: countOnly ? [] : more ? kvs.slice(0, Number(limit)) : kvs, more, count });
  return count > 0n;
}

function printerFor(
  context: Context,
  source: ObjectSource,
  options: Options,
  encryption: EncryptionConfig | undefined,
): PrintRange {
  const { selection, values } = options;
  if (isPlain(context, values.form)) return (response) => context.print.get(response, options);
  if (values.form !== 'manifest') return decodingPrinter(context, values.form, options, encryption);
  return async ({ kvs }: RangeResponse) => {
    if (kvs.length === 0) throw notFound(selection?.namespace);
    const namespace = wholeNamespace(selection, kvs);
    const manifests = await buildManifests({ ...source, encryption }, kvs, {
      isWholeNamespace: namespace !== undefined,
    });
    for (const warning of manifests.warnings) context.note(`Warning: ${warning}`);
    for (const line of omissionLines(manifests)) context.note(line);
    if (manifests.rebindsVolumes) {
      context.note('Retained volumes are bound again only by: kubectl apply --server-side --force-conflicts -f -');
      context.note(
        `If their claims still exist, follow it with: kubectl annotate pvc --all -n ${namespace} pv.kubernetes.io/bind-completed-`,
      );
    }
    context.print.decodedManifests(manifests.objects);
  };
}

/** Returns the selected namespace, unless kinds or a range select only a part of it. */
function wholeNamespace(selection: Selection | undefined, kvs: readonly KeyValue[]): string | undefined {
  if (selection?.namespace === undefined || selection.kinds.length > 0) return undefined;
  const { namespace, range } = selection;
  const isNamespace = ({ key }: KeyValue): boolean => Buffer.from(key).toString().endsWith(`/namespaces/${namespace}`);
  return range === undefined || kvs.some(isNamespace) ? namespace : undefined;
}

function notFound(namespace: string | undefined): CliError {
  if (namespace === undefined) return new CliError(ExitCode.Error, 'no such key');
  return new CliError(ExitCode.Error, `found no such objects in the namespace ${namespace}`, {
    details: [
      `if it was deleted, use --rev; this lists its revisions: etcdctl history /registry/namespaces/${namespace}`,
    ],
  });
}

function omissionLines({ omitted }: Manifests): string[] {
  const groups = new Map<string, string[]>();
  for (const { kind, name, reason } of omitted) {
    const title = `${kind} (${reason})`;
    const names = groups.get(title) ?? [];
    names.push(printable(name));
    groups.set(title, names);
  }
  return [...groups].map(([title, names]) => {
    const more = names.length > MAX_LISTED_NAMES ? ', ...' : '';
    return `Left out ${names.length} ${title}: ${names.slice(0, MAX_LISTED_NAMES).join(', ')}${more}`;
  });
}
