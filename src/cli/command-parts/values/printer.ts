import { hint } from '../../../base/index.ts';
import type { KeyValue } from '../../../protocol/wire/index.ts';
import type { Context } from '../../program/context.ts';
import type { GetPrintOptions, PrinterMethod } from '../../printers/index.ts';
import type { ValueForm, ValueOptions } from './flags.ts';
import type { PrintRange, UpdatePrinter } from './print.ts';
import { showsRemarks } from '../../io/audience.ts';

/** Returns the printer method that the output format must support to print a range. */
export const rangeMethod = ({ form }: ValueOptions): PrinterMethod =>
  form === 'decoded' ? 'decodedGet' : form === 'manifest' ? 'decodedManifests' : 'get';

/** Whether all values are printed as stored, including Kubernetes objects. */
export const isPlain = ({ settings }: Context, form: ValueForm): boolean =>
  form === 'stored' || (form === 'auto' && settings.format !== 'yaml');

/** Prints values as they are stored. */
export const plainPrinter =
  (context: Context, form: ValueForm, how: GetPrintOptions): PrintRange =>
  (response, ttls) => {
    context.print.get(response, { ...how, ttls });
    if (form === 'auto') hintAtDecode(context, response.kvs);
  };

/** Names `--decode` if a person has got a Kubernetes object in protobuf, or an encrypted object. */
export function hintAtDecode(context: Context, kvs: readonly KeyValue[]): void {
  const { io, settings } = context;
  if (!io.stdout.isTty || (settings.format !== 'simple' && settings.format !== 'table') || !showsRemarks(context))
    return;
  if (kvs.some(({ value }) => /^k8s(\0|:enc:)/.test(Buffer.from(value.subarray(0, 8)).toString('latin1'))))
    context.report(hint`add --decode to read Kubernetes objects as YAML`);
}

/**
 * Returns the function that prints the values of a range. Loads the Kubernetes decoders only if they may be needed.
 * @throws {CliError} before any request is sent, if the requested output is not possible
 */
export async function rangePrinter(context: Context, options: ValueOptions, how: GetPrintOptions): Promise<PrintRange> {
  if (isPlain(context, options.form)) return plainPrinter(context, options.form, how);
  const { objectPrinter } = await import('./print.ts');
  return objectPrinter(context, options, how);
}

/** Returns the printer method that the output format must support for `watch`. */
export const watchMethod = ({ form }: ValueOptions): PrinterMethod => (form === 'decoded' ? 'decodedWatch' : 'watch');

/** Returns the printer for the updates of a watch, as `rangePrinter` does for ranges. */
export async function updatePrinter(context: Context, options: ValueOptions): Promise<UpdatePrinter> {
  if (isPlain(context, options.form)) return { print: (update) => context.print.watch(update), needsPrevious: false };
  const { objectUpdatePrinter } = await import('./print.ts');
  return objectUpdatePrinter(context, options);
}
