/** If `etcdctl snapshot save - | gpg -e` fails to save, it still leaves an encrypted file. Only its size shows that. */

/** The empty snapshot of etcd 3.3 compresses to this size at best. */
const MIN_SNAPSHOT_BYTES = 511;
/** OpenPGP's packets with a session key: for a public key, and for a passphrase. */
const SESSION_KEY_TAGS = [1, 3];

/**
 * @param head the whole file, or its first 64 KiB or more
 * @param hasHeader false for a cipher whose output is random from its first byte
 */
export function mayHoldSnapshot(head: Buffer, hasHeader: boolean): boolean {
  if (!hasHeader) return head.length >= MIN_SNAPSHOT_BYTES;
  const text = head.toString('latin1');
  const base64 = /^(?:-----BEGIN .*\r?\n(?:.*: .*\r?\n)*|(?=U2FsdGVkX1))([^-=]*)/.exec(text)?.[1];
  const bytes = base64 === undefined ? head : Buffer.from(base64, 'base64');
  return bytes.length - headerBytes(bytes) >= MIN_SNAPSHOT_BYTES;
}

/** The header grows with each recipient, and with the size of their keys. */
function headerBytes(bytes: Buffer): number {
  const age = /^age-encryption\.org\/.*?\n--- \S+\n/s.exec(bytes.toString('latin1'));
  if (age) return age[0].length;
  for (let at = 0; ;) {
    const [type = 0, first = 0, second = 0] = bytes.subarray(at, at + 3);
    const isNewFormat = type >= 0xc0;
    if (type < 0x80 || !SESSION_KEY_TAGS.includes(isNewFormat ? type & 0x3f : (type >> 2) & 0xf)) return at;
    if (isNewFormat) at += first < 192 ? 2 + first : 3 + ((first - 192) << 8) + second + 192;
    else at += (type & 3) === 0 ? 2 + first : 3 + (first << 8) + second;
  }
}
