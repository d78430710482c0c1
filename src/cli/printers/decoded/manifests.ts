/** A manifest becomes text as soon as it is built, because many decoded objects would not fit in memory. */
import { formatJson } from '../../../base/go/json.ts';
import type { JsonObject } from '../../../base/text/parse-json.ts';
import { collectGarbage } from '../../../base/process/garbage.ts';
import type { Writer } from '../options.ts';
import { yamlText } from './yaml-text.ts';

/** Returns what `decodedManifests` takes for one object. */
export const manifestText = (manifest: JsonObject, format: string): string =>
  format === 'json' ? formatJson(manifest) : yamlText(manifest);

/** The written texts are garbage, which would otherwise take as much memory as the whole output. */
const OBJECTS_PER_COLLECTION = 10_000;

/** Uses no `Sink`, because its copies of the texts would double that garbage. */
export function writeJoined(out: Writer, objects: Iterable<Uint8Array>, separator: string): void {
  let count = 0;
  for (const object of objects) {
    if (count > 0) out.write(separator);
    out.write(object);
    if (++count % OBJECTS_PER_COLLECTION === 0) collectGarbage();
  }
}
