import { formatJson } from '../../../base/index.ts';
import type { ResponseHeader } from '../../../protocol/wire/index.ts';
import type { DecodedOptions, Printer, PrinterOptions } from '../printer.ts';
import { printTo, type Sink } from '../sink.ts';
import { eventTypeName, hex } from '../text.ts';
import { watchHeader } from '../watch-header.ts';
import { type ListDocument, writeJsonDocument, writeYamlDocument } from './documents.ts';
import { differenceOf, entryOf } from './entry.ts';
import { yamlText } from './yaml-text.ts';

type Methods = 'decodedGet' | 'decodedWatch' | 'decodedDiff' | 'decodedManifests';

/** The methods of json. */
export function decodedJsonPrinter({ out }: PrinterOptions): Pick<Printer, Methods> {
  const print = printTo(out);
  return {
    ...listPrinter((document) => print((sink) => writeJsonDocument(sink, document))),
    // A line for each change, because there can be any number of them.
    decodedDiff: (changes, decode) =>
      print((sink) => {
        for (const change of changes) sink.text(`${formatJson(differenceOf(change, decode))}\n`);
      }),
    decodedManifests: (items) =>
      print((sink) => sink.text(`${formatJson({ apiVersion: 'v1', kind: 'List', items })}\n`)),
  };
}

/** The methods of yaml. @param begin is called before each document */
export function decodedYamlPrinter({ out }: PrinterOptions, begin: (sink: Sink) => void): Pick<Printer, Methods> {
  const print = printTo(out);
  return {
    ...listPrinter((document) =>
      print((sink) => {
        begin(sink);
        writeYamlDocument(sink, document);
      }),
    ),
    decodedDiff: (changes, decode) =>
      print((sink) => {
        for (const change of changes) {
          begin(sink);
          sink.text(yamlText(differenceOf(change, decode)));
        }
      }),
    decodedManifests: (objects) => print((sink) => sink.text(objects.map((object) => yamlText(object)).join('---\n'))),
  };
}

function listPrinter(write: (document: ListDocument) => void): Pick<Printer, 'decodedGet' | 'decodedWatch'> {
  return {
    decodedGet: ({ header, kvs, count, more }, decode, how) =>
      write({
        before: { header: headerOf(header, how) },
        name: 'kvs',
        items: mapped(kvs, (kv) => entryOf(kv, decode, idText(how))),
        after: { count, more },
      }),
    decodedWatch: (update, decode, how) =>
      write({
        before: { header: headerOf(watchHeader(update), how) },
        name: 'events',
        items: mapped(update.events, ({ type, kv, prev_kv }) => ({
          type: eventTypeName(type),
          ...(kv && entryOf(kv, decode, idText(how))),
          prev_kv: prev_kv && entryOf(prev_kv, decode, idText(how)),
        })),
        after: { compact_revision: update.compactRevision, canceled: update.canceled, created: update.created },
      }),
  };
}

const idText = (how: DecodedOptions | undefined): ((id: bigint) => string) => (how?.hasDecimalIds ? String : hex);

const headerOf = (
  header: ResponseHeader | undefined,
  how: DecodedOptions | undefined,
): { cluster_id: string; revision: bigint } | null =>
  header === undefined ? null : { cluster_id: idText(how)(header.cluster_id), revision: header.revision };

function* mapped<From, To>(items: readonly From[], change: (item: From) => To): Iterable<To> {
  for (const item of items) yield change(item);
}
