const PLAIN = /^[\x20-\x24\x26-\x7e]*$/;

/** Encodes text for a `grpc-message` header: escapes `%` and the UTF-8 bytes that are not printable ASCII. */
export function encodePercent(text: string): string {
  if (PLAIN.test(text)) return text;
  let encoded = '';
  for (const byte of Buffer.from(text)) {
    const isPlain = byte >= 0x20 && byte <= 0x7e && byte !== 0x25;
    encoded += isPlain ? String.fromCharCode(byte) : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`;
  }
  return encoded;
}

const ESCAPE = /%[0-9A-Fa-f]{2}/g;

/** Decodes a `grpc-message` header: each escape is one byte of UTF-8; malformed escapes are left as they are. */
export function decodePercent(text: string): string {
  if (PLAIN.test(text)) return text;
  const bytes = text.replace(ESCAPE, (escape) => String.fromCharCode(Number.parseInt(escape.slice(1), 16)));
  return Buffer.from(bytes, 'latin1').toString('utf8');
}
