import { printable, type PrintedFlags } from '../../../base/index.ts';
import type { EncryptionConfig } from '../../../kubernetes/index.ts';
import { type ObjectStore, type Selection, selectObjects } from '../../../operations/objects/index.ts';
import type { ResponseHeader } from '../../../wire/index.ts';
import type { Context } from '../../context.ts';
import { readEncryptionConfig } from './encryption-config.ts';
import type { ValueOptions } from './flags.ts';
import { manifestPrinter } from './manifests.ts';
import { decodingPrinter, type PrintRange } from './print.ts';
import { isPlain } from './printer.ts';

/** A cluster or a snapshot. */
export interface ObjectSource {
  readonly store: ObjectStore;
  /** The current state of the cluster, if `store` is an earlier revision of it. */
  readonly current: ObjectStore | undefined;
  readonly isSnapshot: boolean;
  /** The command line that reads the same objects again, with these flags for the form of its output. */
  command(form: PrintedFlags): string;
  /** The header for what `store` has read. */
  header(): ResponseHeader | undefined;
  /** Reads the command's range as a plain `get` does. */
  readRange(receive: PrintRange): Promise<unknown>;
}

export interface ObjectOptions {
  readonly selection: Selection | undefined;
  readonly values: ValueOptions;
  readonly limit: bigint;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
  readonly valueOnly: boolean;
}

/** Runs a `get` that has --namespace, --kind or --manifest. Returns whether it found keys. */
export async function printObjects(context: Context, source: ObjectSource, options: ObjectOptions): Promise<boolean> {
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
  const where = selection.range === undefined ? '' : ' in this range of keys';
  for (const kind of unknownKinds) context.note(`Warning: found no objects of the kind ${printable(kind)}${where}`);
  const count = BigInt(kvs.length);
  const more = limit > 0n && count > limit;
  await print({ header: source.header(), kvs: countOnly ? [] : more ? kvs.slice(0, Number(limit)) : kvs, more, count });
  return count > 0n;
}

function printerFor(
  context: Context,
  source: ObjectSource,
  options: ObjectOptions,
  encryption: EncryptionConfig | undefined,
): PrintRange {
  const { values } = options;
  if (isPlain(context, values.form)) return (response) => context.print.get(response, options);
  if (values.form !== 'manifest') return decodingPrinter(context, values.form, options, encryption);
  return manifestPrinter(context, source, options, encryption);
}
