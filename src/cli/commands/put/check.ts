import { warning } from '../../../base/index.ts';
import { encryptedBy, whyUnreadable } from '../../../ecosystem/kubernetes/index.ts';
import type { Context } from '../../program/context.ts';
import { invalidInput } from '../../errors/errors.ts';
import { readEncryptionConfig } from '../../command-parts/values/encryption-config.ts';

const LINE_FEED = 0x0a;

/** Refuses to write a damaged copy of a Kubernetes object, because the API server could not read it. */
export async function checkObject(
  context: Context,
  key: Uint8Array,
  value: Uint8Array,
  encryptionConfig: string,
): Promise<void> {
  const encryption = await readEncryptionConfig(encryptionConfig);
  const currentValue = async (): Promise<Uint8Array | undefined> => {
    const { kv } = await context.client();
    // Errors are ignored: the user may have only write permission, and the put itself reports any other failure.
    const response = await kv.range({ key }, context.freshBounds()).catch(() => undefined);
    return response?.kvs[0]?.value;
  };
  const problem = await whyUnreadable(key, value, { encryption, currentValue });
  if (problem !== undefined) {
    throw invalidInput(`this object would be unreadable for Kubernetes: ${problem}; use --raw`, [
      'pipe the output of get <key> --raw into put; with kubectl exec use -i without -t',
    ]);
  }
  // A line feed at the end suggests that a tool appended it. That is only a warning, because one in 256 valid
  // ciphertexts ends with this byte.
  const { provider = '' } = encryptedBy(value) ?? {};
  if (encryption === undefined && ['aesgcm', 'secretbox'].includes(provider) && value.at(-1) === LINE_FEED) {
    context.report(
      warning`the encrypted value ends with a line break; unless it came from get --raw, read it with get --raw and put it again`,
    );
  }
}
