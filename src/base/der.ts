/** An element of ASN.1 in DER, the encoding of certificates and revocation lists. */
export interface DerElement {
  readonly tag: number;
  readonly content: Buffer;
  /** The whole element, including its tag and length. */
  readonly encoded: Buffer;
}

/**
 * Parses consecutive DER elements.
 * @throws Error with `message` if an element is truncated or has no definite length
 */
export function parseDer(bytes: Buffer, message: string): DerElement[] {
  const elements: DerElement[] = [];
  for (let at = 0; at < bytes.length;) {
    const tag = bytes[at] ?? 0;
    const first = bytes[at + 1] ?? 0x80;
    const octets = first < 0x80 ? 0 : first & 0x7f;
    if (first === 0x80 || octets > 4 || at + 2 + octets > bytes.length) throw new Error(message);
    const length = octets === 0 ? first : bytes.readUIntBE(at + 2, octets);
    const start = at + 2 + octets;
    if (start + length > bytes.length) throw new Error(message);
    elements.push({ tag, content: bytes.subarray(start, start + length), encoded: bytes.subarray(at, start + length) });
    at = start + length;
  }
  return elements;
}
