/** A manifest becomes text as soon as it is built, because many decoded objects would not fit in memory. */
import { formatJson } from '../../../base/go/json.ts';
import type { JsonObject } from '../../../base/parse-json.ts';
import { collectGarbage } from '../../../base/process/garbage.ts';
import type { Sink } from '../sink.ts';
import { yamlText } from './yaml-text.ts';

/** Many small buffers that live among short-lived strings would take twice their size. */
const BLOCK_BYTES = 1024 * 1024;
let free = Buffer.alloc(0);

/** Returns what `decodedManifests` takes for one object. */
export function manifestBytes(manifest: JsonObject, format: string): Buffer {
  const text = format === 'json' ? formatJson(manifest) : yamlText(manifest);
  const length = Buffer.byteLength(text);
  if (length > free.length) free = Buffer.allocUnsafeSlow(Math.max(length, BLOCK_BYTES));
  const bytes = free.subarray(0, free.write(text));
  free = free.subarray(length);
  return bytes;
}

/** The written chunks are garbage, which would otherwise double the memory. */
const OBJECTS_PER_COLLECTION = 10_000;

export function writeJoined(sink: Sink, objects: readonly Uint8Array[], separator: string): void {
  for (const [at, object] of objects.entries()) {
    if (at > 0) sink.text(separator);
    sink.bytes(object);
    if ((at + 1) % OBJECTS_PER_COLLECTION === 0) collectGarbage();
  }
}
