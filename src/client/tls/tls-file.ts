import { statSync } from 'node:fs';
import { inputLimits, readLimitedFile } from '../../base/index.ts';

/** The contents of the pipes that have been read, by path. */
const pipes = new Map<string, Buffer>();

const provided = new Map<string, Buffer>();

/** Makes content that must stay in memory, such as a key from a Kubernetes Secret, readable under a name. */
export function provideTlsFile(name: string, content: Buffer): void {
  provided.set(name, content);
}

/**
 * Reads a certificate or key file. A command reads these files for each client and again when it reconnects, but a pipe,
 * as in `--cacert <(...)`, delivers its content only once.
 */
export function readTlsFile(path: string): Buffer {
  const known = provided.get(path);
  if (known !== undefined) return known;
  if (statSync(path).isFile()) return readLimitedFile(path, inputLimits.tlsFile);
  const content = pipes.get(path) ?? readLimitedFile(path, inputLimits.tlsFile);
  pipes.set(path, content);
  return content;
}
