import { readFileSync, statSync } from 'node:fs';

/** The contents of the pipes that have been read, by path. */
const pipes = new Map<string, Buffer>();

/**
 * Reads a certificate or key file. A command reads these files for each client and again when it reconnects, but a pipe,
 * as in `--cacert <(...)`, delivers its content only once.
 */
export function readTlsFile(path: string): Buffer {
  if (statSync(path).isFile()) return readFileSync(path);
  const content = pipes.get(path) ?? readFileSync(path);
  pipes.set(path, content);
  return content;
}
