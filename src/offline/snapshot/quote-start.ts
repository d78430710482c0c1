import { quote } from '../../base/index.ts';

const MOST_BYTES = 64;

/** Quotes bytes like Go, for a message. Shortens long ones, which usually result from damaged data. */
export function quoteStart(bytes: Uint8Array): string {
  if (bytes.length <= MOST_BYTES) return quote(bytes);
  return `${quote(bytes.subarray(0, MOST_BYTES))}... (${bytes.length} bytes)`;
}
