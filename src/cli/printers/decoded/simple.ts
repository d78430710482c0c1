import type { Decoder } from '../../../ecosystem/kubernetes/index.ts';
import type { KeyValue } from '../../../protocol/wire/index.ts';
import type { PrinterOptions } from '../options.ts';
import type { Printer } from '../printer.ts';
import { printTo, type Sink } from '../sink.ts';
import { eventTypeName } from '../text.ts';
import { changeText, differenceText } from './changes.ts';
import { decodedText } from './text.ts';
import { writeJoined } from './manifests.ts';

type Methods = 'decodedGet' | 'decodedWatch' | 'decodedChanges' | 'decodedDiff' | 'decodedManifests';

export function decodedSimplePrinter(options: PrinterOptions): Pick<Printer, Methods> {
  const print = printTo(options.out);
  return {
    decodedGet: ({ kvs }, decode, how) =>
      print((sink) => {
        for (const kv of kvs) writeKv(sink, kv, decode, how?.valueOnly);
      }),
    decodedWatch: ({ events }, decode) =>
      print((sink) => {
        for (const { type, kv, prev_kv } of events) {
          sink.text(`${eventTypeName(type)}\n`);
          for (const each of [prev_kv, kv]) if (each !== undefined) writeKv(sink, each, decode);
          sink.endRecord();
        }
      }),
    decodedChanges: ({ events }, decode, now, isFromRead) =>
      print((sink) => {
        for (const event of events) sink.text(changeText(event, decode, now, isFromRead));
      }),
    decodedDiff: (changes, decode) =>
      print((sink) => {
        for (const change of changes) sink.text(differenceText(change, decode, options));
      }),
    decodedManifests: (objects) => writeJoined(options.out, objects, '---\n'),
  };
}

function writeKv(sink: Sink, kv: KeyValue, decode: Decoder, valueOnly = false): void {
  if (!valueOnly) sink.line(kv.key);
  sink.text(decodedText(decode(kv)));
}
