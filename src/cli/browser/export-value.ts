import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { writeFully } from '../../base/files/read-write.ts';
import { FileError, type FileSystem, formatSize, utf8DecodeStrict, utf8Encode } from '../../base/index.ts';
import {
  type DecodedValue,
  decryptValue,
  type EncryptionConfig,
  encryptedBy,
} from '../../ecosystem/kubernetes/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { decodedText } from '../printers/decoded/text.ts';
import { hasManagedFields, shownValue } from './shown-value.ts';

/**
 * The largest value that can be copied. Its base64 text and escape sequence total 100,000 bytes, and some terminals
 * drop or cut longer sequences.
 */
const MAX_COPY_BYTES = 74_994;

/** A value as it is copied to the clipboard or saved to a file. */
export interface ExportedValue {
  readonly bytes: Uint8Array;
  /** Names the exported form in messages, such as `the stored value` or `the YAML`. */
  readonly description: string;
}

/**
 * A Kubernetes object is exported as the YAML on the screen, unless the YAML is incomplete. Other values are exported
 * as bytes.
 */
export function exportedValue(
  kv: KeyValue,
  decoded: DecodedValue,
  { showsManagedFields, encryption }: { showsManagedFields: boolean; encryption: EncryptionConfig | undefined },
): ExportedValue {
  if (decoded.type === 'kubernetes' && decoded.notice === undefined) {
    return {
      bytes: utf8Encode(decodedText(shownValue(decoded, showsManagedFields))),
      description: hasManagedFields(decoded) && !showsManagedFields ? 'the YAML without managedFields' : 'the YAML',
    };
  }
  const plain = encryption && encryptedBy(kv.value) && decryptValue(kv.key, kv.value, encryption).value;
  if (plain) return { bytes: plain, description: 'the decrypted value' };
  return { bytes: kv.value, description: 'the stored value' };
}

/** A clipboard holds text, so binary values become base64. @throws if the text is too large for a terminal */
export function forClipboard(value: ExportedValue): ExportedValue {
  const isText = !value.bytes.includes(0) && utf8DecodeStrict(value.bytes) !== undefined;
  const bytes = isText ? value.bytes : utf8Encode(Buffer.from(value.bytes).toString('base64'));
  if (bytes.length > MAX_COPY_BYTES)
    throw new Error(
      `a terminal's clipboard accepts at most ${formatSize(BigInt(MAX_COPY_BYTES))}. Press S to save the value.`,
    );
  return isText ? value : { bytes, description: `${value.description} in base64` };
}

/**
 * Writes a new file that only its owner can read, and returns its absolute path.
 * @param typed a path from the user, which no shell has expanded
 */
export function saveValue(files: FileSystem, typed: string, bytes: Uint8Array): string {
  const path = typed.replace(/^~(?=[/\\])/, () => homedir());
  try {
    const file = files.open(path, 'create');
    try {
      writeFully(file, bytes, 0);
      file.fsync();
    } catch (error) {
      file.close();
      files.remove(path);
      throw error;
    }
    file.close();
    return resolve(path);
  } catch (error) {
    if (!(error instanceof FileError && error.code === 'EEXIST')) throw error;
    throw new Error(`${path} exists. Press S and type another name.`, { cause: error });
  }
}
