import { formatJson, type JsonInput } from '../../../base/go/json.ts';
import type { ResponseHeader } from '../../../protocol/wire/index.ts';
import type { PrinterOptions } from '../options.ts';
import type { DecodedOptions, Printer } from '../printer.ts';
import { printTo, type Sink } from '../sink.ts';
import { eventTypeName, hex } from '../text.ts';
import { watchHeader } from '../watch-header.ts';
import { differenceOf, entryOf, type Members } from './entry.ts';
import { yamlText } from './yaml-text.ts';
import type { DecodedEvent, DecodedGetJson, DecodedWatchJson } from '../documents/decoded.ts';
import { writeJoined } from './manifests.ts';

type Methods = 'decodedGet' | 'decodedWatch' | 'decodedDiff' | 'decodedManifests';

/** The JSON printers for decoded values. */
export function decodedJsonPrinter({ out }: PrinterOptions): Pick<Printer, Methods> {
  const print = printTo(out);
  return {
    ...listPrinter((document) => print((sink) => writeJsonDocument(sink, document))),
    // Each change is a separate line of JSON, because the number of changes is unlimited.
    decodedDiff: (changes, decode) =>
      print((sink) => {
        for (const change of changes) sink.text(`${formatJson(differenceOf(change, decode))}\n`);
      }),
    decodedManifests: (items) => {
      out.write('{"apiVersion":"v1","kind":"List","items":[');
      writeJoined(out, items, ',');
      out.write(']}\n');
    },
  };
}

/** The YAML printers for decoded values. @param begin is called before each document */
export function decodedYamlPrinter(
  { out, hex: isHex }: PrinterOptions,
  begin: (sink: Sink) => void,
): Pick<Printer, Methods> {
  const print = printTo(out);
  return {
    ...listPrinter(
      (document) =>
        print((sink) => {
          begin(sink);
          writeYamlDocument(sink, document);
        }),
      isHex,
    ),
    decodedDiff: (changes, decode) =>
      print((sink) => {
        for (const change of changes) {
          begin(sink);
          sink.text(yamlText(differenceOf(change, decode)));
        }
      }),
    decodedManifests: (objects) => writeJoined(out, objects, '---\n'),
  };
}

function listPrinter(
  write: (document: ListDocument) => void,
  isHex = true,
): Pick<Printer, 'decodedGet' | 'decodedWatch'> {
  const idText = (how: DecodedOptions | undefined): ((id: bigint) => string) =>
    how?.isImplicit && !isHex ? String : hex;
  const headerOf = (header: ResponseHeader | undefined, how: DecodedOptions | undefined): JsonInput =>
    header === undefined
      ? null
      : {
          cluster_id: idText(how)(header.cluster_id),
          member_id: how?.isImplicit ? idText(how)(header.member_id) : undefined,
          revision: header.revision,
          raft_term: how?.isImplicit ? header.raft_term : undefined,
        };
  return {
    decodedGet: ({ header, kvs, count, more }, decode, how) =>
      write({
        before: { header: headerOf(header, how) },
        name: 'kvs',
        items: mapped(kvs, (kv) => entryOf(kv, decode, idText(how), how?.isImplicit)),
        after: { count, more } satisfies Members<DecodedGetJson>,
      }),
    decodedWatch: (update, decode, how) =>
      write({
        before: { header: headerOf(watchHeader(update), how) },
        name: 'events',
        items: mapped(
          update.events,
          ({ type, kv, prev_kv, manager }): Members<DecodedEvent> => ({
            type: eventTypeName(type),
            ...(kv && entryOf(kv, decode, idText(how), how?.isImplicit)),
            prev_kv: prev_kv && entryOf(prev_kv, decode, idText(how), how?.isImplicit),
            manager,
          }),
        ),
        after: {
          compact_revision: update.compactRevision,
          canceled: update.canceled,
          created: update.created,
        } satisfies Members<DecodedWatchJson>,
      }),
  };
}

function* mapped<From, To>(items: Iterable<From>, change: (item: From) => To): Iterable<To> {
  for (const item of items) yield change(item);
}

/** A document with one long list, whose items are generated while they are printed. */
interface ListDocument {
  readonly before: { readonly [name: string]: JsonInput | undefined };
  readonly name: string;
  readonly items: Iterable<JsonInput>;
  /** The fields after the list. There must be at least one. */
  readonly after: { readonly [name: string]: JsonInput | undefined };
}

/** Writes the document as one line of JSON. */
function writeJsonDocument(sink: Sink, { before, name, items, after }: ListDocument): void {
  sink.text(`${formatJson(before).slice(0, -1)},"${name}":[`);
  let separator = '';
  for (const item of items) {
    sink.text(separator + formatJson(item));
    separator = ',';
  }
  sink.text(`],${formatJson(after).slice(1)}\n`);
}

function writeYamlDocument(sink: Sink, { before, name, items, after }: ListDocument): void {
  sink.text(yamlText(before));
  let isEmpty = true;
  for (const item of items) {
    if (isEmpty) sink.text(`${name}:\n`);
    isEmpty = false;
    sink.text(yamlText([item]));
  }
  if (isEmpty) sink.text(`${name}: []\n`);
  sink.text(yamlText(after));
}
