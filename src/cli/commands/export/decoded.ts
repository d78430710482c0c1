import { formatJson } from '../../../base/go/json.ts';
import { type Decoder, decoderFor } from '../../../ecosystem/kubernetes/index.ts';
import { type DecodedLines, escapeUnsafe } from '../../../operations/export-import/index.ts';
import { entryOf, type Members } from '../../printers/decoded/entry.ts';
import type { DecodedExportJson } from '../../printers/documents/decoded.ts';
import { readEncryptionConfig } from '../../command-parts/values/encryption-config.ts';
import type { ValueOptions } from '../../command-parts/values/flags.ts';
import type { UndecryptedValues } from '../../command-parts/values/undecrypted.ts';

/** Returns the formatter for `export --decode`. Each line is an entry of `get --decode -w json`, plus the `ttl`. */
export async function decodedLines(
  { encryptionConfig }: ValueOptions,
  undecrypted: UndecryptedValues,
): Promise<DecodedLines> {
  const encryption = await readEncryptionConfig(encryptionConfig);
  return async (kvs, ttlOf) => {
    const decoder = await decoderFor(kvs, encryption);
    const decode: Decoder = (kv) => {
      const decoded = decoder(kv);
      if (decoded.type === 'encrypted') undecrypted.add(kv.key, decoded.reason);
      return decoded;
    };
    return kvs
      .map(
        (kv) =>
          `${escapeUnsafe(formatJson({ ...entryOf(kv, decode), ttl: ttlOf(kv.lease) } satisfies Members<DecodedExportJson>))}\n`,
      )
      .join('');
  };
}
