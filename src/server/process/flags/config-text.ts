import { decodeSavedText, messageOf } from '../../../base/index.ts';
import { ConfigFileError } from './config-file.ts';

/** Decodes a YAML file. @throws ConfigFileError if its bytes are invalid in its encoding */
export function configText(bytes: Uint8Array): string {
  try {
    return decodeSavedText(bytes);
  } catch (cause) {
    throw new ConfigFileError(`error converting YAML to JSON: yaml: ${messageOf(cause)}`, { cause });
  }
}
