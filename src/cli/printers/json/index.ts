/** json/: prints one line of JSON per response, identical to the output of Go's encoding/json. */
import { formatJson } from '../../../base/go/json.ts';
import { answered } from '../endpoints.ts';
import type { PrinterOptions } from '../options.ts';
import type { Printer } from '../printer.ts';
import { type Shape, shapePrinter } from '../shapes/index.ts';
import { printTo } from '../sink.ts';
import { statusObjects } from '../status-columns.ts';
import { writeJson } from './encode.ts';
import { writeRange } from '../range/json-keys.ts';

/** DEL, the C1 controls, and the characters that change the direction of text. */
const CONTROLS = /[\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g;

const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

export function jsonPrinter(options: PrinterOptions): Partial<Printer> {
  const print = printTo(options.out);
  const emit = (shape: Shape): void =>
    print((sink) => {
      writeJson(sink, shape);
      sink.text('\n');
    });
  // Go's encoder leaves these characters as they are, although a terminal obeys them. Our own reports escape them.
  const emitEscaped = (shape: Shape): void =>
    print((sink) => {
      writeJson({ text: (text) => sink.text(text.replace(CONTROLS, escaped)) }, shape);
      sink.text('\n');
    });
  const printer = shapePrinter(emit, options.hex, options.matchedRelease);
  return {
    ...printer,
    report: shapePrinter(emitEscaped, options.hex).report,
    get: (response) =>
      print((sink) => {
        writeRange(sink, response);
        sink.text('\n');
      }),
    // Failed endpoints are left out, because scripts for Go's etcdctl expect a response in each array element.
    endpointStatus: (list) => printer.endpointStatus(answered(list)),
    endpointColumns: (list, columns) => options.out.write(`${formatJson(statusObjects(list, columns))}\n`),
    endpointHashKv: (list) => printer.endpointHashKv(answered(list)),
  };
}
