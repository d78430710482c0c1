import { utf8DecodeStrict } from '../../../base/index.ts';
import { type Decoder, decoderFor, type EncryptionConfig, isKubernetes } from '../../../ecosystem/kubernetes/index.ts';
import type { WatchUpdate } from '../../../client/index.ts';
import type { KeyValue, RangeResponse } from '../../../protocol/wire/index.ts';
import type { Context } from '../../program/context.ts';
import { badArgs, commandError, NoSuchKeyError } from '../../errors/errors.ts';
import type { GetPrintOptions, RemainingTtls } from '../../printers/index.ts';
import type { ValueForm, ValueOptions } from './flags.ts';
import { readEncryptionConfig } from './encryption-config.ts';

/** Prints a response, or a part of one. */
export type PrintRange = (response: RangeResponse, ttls?: RemainingTtls) => void | Promise<void>;

export interface UpdatePrinter {
  readonly print: (update: WatchUpdate, isFromRead: boolean) => void | Promise<void>;
  /** Whether the printer shows differences, and so needs the previous value of each key. */
  readonly needsPrevious: boolean;
}

/** Returns the function that prints a range with its values decoded. `rangePrinter` loads it on demand. */
export async function objectPrinter(
  context: Context,
  { form, encryptionConfig }: ValueOptions,
  how: GetPrintOptions,
): Promise<PrintRange> {
  return decodingPrinter(context, form, how, await readEncryptionConfig(encryptionConfig));
}

/** As `objectPrinter`, with the encryption configuration already read. Manifests are printed by objects.ts. */
export function decodingPrinter(
  context: Context,
  form: ValueForm,
  how: GetPrintOptions,
  encryption: EncryptionConfig | undefined,
): PrintRange {
  if (form === 'raw') return rawPrinter(context);
  return async (response, ttls) => {
    if (form === 'auto' && !response.kvs.some(({ value }) => isKubernetes(value)))
      return context.print.get(response, how);
    const decode = await decoderOf(form, response.kvs, encryption);
    context.print.decodedGet(response, decode, { ...how, ttls, isImplicit: form === 'auto' });
  };
}

/**
 * Returns the decoder for a response. Without --decode, only Kubernetes objects are decoded, so that any other value is
 * printed the same way whether or not the response also contains an object.
 */
export async function decoderOf(
  form: ValueForm,
  kvs: Iterable<KeyValue>,
  encryption: EncryptionConfig | undefined,
): Promise<Decoder> {
  const decode = await decoderFor(kvs, encryption);
  if (form !== 'auto') return decode;
  return (kv) => {
    const decoded = decode(kv);
    const text = decoded.type === 'json' || decoded.type === 'base64' ? utf8DecodeStrict(kv.value) : undefined;
    return text === undefined ? decoded : { type: 'text', value: text };
  };
}

function rawPrinter({ io, settings }: Context): PrintRange {
  if (settings.format !== 'simple') throw badArgs('--raw is only for `--write-out=simple`');
  if (io.stdout.isTty) {
    throw commandError('--raw cannot print to a terminal, which would change the bytes of the value', [
      'write it to a file or a pipe',
      'kubectl exec -t creates a terminal: use -i without -t',
    ]);
  }
  return ({ kvs }: RangeResponse) => {
    const [kv] = kvs;
    if (kv === undefined) throw new NoSuchKeyError();
    if (kvs.length > 1) throw commandError(`--raw prints one value, and the range has ${kvs.length}`);
    io.stdout.write(kv.value);
  };
}

/** Returns the printer for watch updates with decoded values. `updatePrinter` loads it on demand. */
export async function objectUpdatePrinter(
  { io, settings, print }: Context,
  { form, encryptionConfig }: ValueOptions,
): Promise<UpdatePrinter> {
  const encryption = await readEncryptionConfig(encryptionConfig);
  const isForPeople = settings.format === 'simple' && io.stdout.isTty;
  return {
    needsPrevious: isForPeople,
    print: async (update, isFromRead) => {
      const kvs = update.events.flatMap(({ kv, prev_kv }) => [kv ?? [], prev_kv ?? []].flat());
      if (form === 'auto' && !kvs.some(({ value }) => isKubernetes(value))) return print.watch(update);
      const decode = await decoderOf(form, kvs, encryption);
      if (isForPeople) print.decodedChanges(update, decode, new Date(), isFromRead);
      else print.decodedWatch(update, decode, { isImplicit: form === 'auto' });
    },
  };
}
