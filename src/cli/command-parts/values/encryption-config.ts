import { nodeFiles } from '../../../base/files/node-files.ts';
import { inputLimits, messageOf, readLimited } from '../../../base/index.ts';
import { readBytes } from '../../../base/files/text-files.ts';
import { type EncryptionConfig, parseEncryptionConfig } from '../../../ecosystem/kubernetes/index.ts';
import { commandError } from '../../errors/errors.ts';
import { pipeAt } from '../../process/pipes.ts';

/** Reads the file that `--encryption-config` names; returns undefined for an empty path. */
export async function readEncryptionConfig(path: string): Promise<EncryptionConfig | undefined> {
  if (path === '') return undefined;
  try {
    const pipe = pipeAt(path);
    return await parseEncryptionConfig(
      pipe === undefined ? readBytes(nodeFiles, path) : await readLimited(pipe, inputLimits.configFile),
    );
  } catch (error) {
    throw commandError(`--encryption-config=${path}: ${messageOf(error)}`);
  }
}
