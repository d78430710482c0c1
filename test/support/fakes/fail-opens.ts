import fs from 'node:fs';
import { onTestFinished, vi } from 'vitest';

/** Lets each open of a file below `path` fail, until the test ends. */
export function failOpens(path: string, code: 'EIO' | 'EACCES'): void {
  const { openSync } = fs;
  const open = vi.spyOn(fs, 'openSync').mockImplementation((file, ...rest) => {
    if (String(file).startsWith(path)) throw Object.assign(new Error(code), { code, errno: -1 });
    return openSync(file, ...rest);
  });
  onTestFinished(() => open.mockRestore());
}
