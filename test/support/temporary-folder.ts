import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const folders: string[] = [];

/**
 * Makes an empty folder, which is removed after the current test and its hooks. A folder that is made outside a test, or by
 * a concurrent test, is removed at the end of the test file.
 */
export function temporaryFolder(prefix: string): string {
  const folder = mkdtempSync(join(tmpdir(), prefix));
  folders.push(folder);
  return folder;
}

/** For the hooks around each test and file. Returns a function that removes the folders which were made since this call. */
export function removerOfNewFolders(): () => void {
  const earlier = folders.length;
  return () => {
    for (const folder of folders.splice(earlier)) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  };
}
