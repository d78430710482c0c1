import { statSync } from 'node:fs';
import { inputLimits, readLimitedFile } from '../../base/index.ts';
import type { TlsFiles } from '../config.ts';

/** A pipe, as in `--cacert <(...)`, belongs to the whole process, and delivers its content only once. */
const pipeContents = new Map<string, Buffer>();

/** Reads a certificate or key file. A command reads these files for each client, and again when it reconnects. */
export function readTlsFile(path: string, contents?: TlsFiles['contents']): Buffer {
  const given = contents?.get(path);
  if (given !== undefined) return given;
  if (statSync(path).isFile()) return readLimitedFile(path, inputLimits.tlsFile);
  const content = pipeContents.get(path) ?? readLimitedFile(path, inputLimits.tlsFile);
  pipeContents.set(path, content);
  return content;
}
