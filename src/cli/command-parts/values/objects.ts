import { hint, printable } from '../../../base/index.ts';
import { builtInResources, type EncryptionConfig, namesResource } from '../../../ecosystem/kubernetes/index.ts';
import { selectObjects } from '../../../operations/objects/index.ts';
import { invalidInput } from '../../errors/errors.ts';
import type { Context } from '../../program/context.ts';
import { readEncryptionConfig } from './encryption-config.ts';
import { manifestPrinter } from './manifests.ts';
import type { ObjectOptions, ObjectSource } from './object-source.ts';
import { decodingPrinter, type PrintRange } from './print.ts';
import { isPlain, plainPrinter } from './printer.ts';
import { warnOfUnknownKinds } from './unknown-kinds.ts';

/**
 * Runs a `get` that has --namespace, --kind or --manifest. Returns whether it found keys.
 * @param wrap can complete a response before it is printed
 */
export async function printObjects(
  context: Context,
  source: ObjectSource,
  options: ObjectOptions,
  wrap = (print: PrintRange): PrintRange => print,
): Promise<boolean> {
  const { selection, values, limit, countOnly } = options;
  const encryption = await readEncryptionConfig(values.encryptionConfig);
  const print = wrap(printerFor(context, source, options, encryption));
  if (selection === undefined) {
    // Without a selection this is a plain --manifest, which throws if it finds no keys.
    await source.readRange(print);
    return true;
  }
  const keysOnly = options.keysOnly || countOnly;
  const { kvs, unknownKinds } = await selectObjects(source.store, selection, { keysOnly, encryption });
  const mistyped = unknownKinds.find((kind) => !builtInResources().some((resource) => namesResource(kind, resource)));
  if (values.form === 'manifest' && mistyped !== undefined)
    throw invalidInput(`unknown kind ${printable(mistyped)}: no manifests were printed`, [hint`check --kind`]);
  warnOfUnknownKinds(context, selection, unknownKinds);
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
  if (isPlain(context, values.form)) return plainPrinter(context, values.form, options);
  if (values.form !== 'manifest') return decodingPrinter(context, values.form, options, encryption);
  return manifestPrinter(context, source, options, encryption);
}
