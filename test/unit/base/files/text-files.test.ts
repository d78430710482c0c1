import { chmodSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { readText, replacePrivateText, writePrivateText } from '../../../../src/base/files/text-files.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryFolder('text-files-');
});

describe('private text', () => {
  it.each(['', 'plain', 'ä€𝄞\n'.repeat(50_000)])('a private text file is read back as it was written (%#)', (text) => {
    const path = join(directory, 'secret');
    writePrivateText(nodeFiles, path, text);
    expect(readText(nodeFiles, path)).toBe(text);
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  it('writePrivateText replaces a longer, world-readable file and makes it private', () => {
    const path = join(directory, 'secret');
    writeFileSync(path, 'something longer');
    chmodSync(path, 0o644);
    writePrivateText(nodeFiles, path, 'short');
    expect(readText(nodeFiles, path)).toBe('short');
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  it('replacePrivateText replaces a file atomically, or keeps the old file and leaves no partial file', () => {
    const path = join(directory, 'secret');
    writePrivateText(nodeFiles, path, 'old');
    replacePrivateText(nodeFiles, path, 'new');
    expect(readText(nodeFiles, path)).toBe('new');
    const full = { ...nodeFiles, rename: () => expect.fail('no space left on device') };
    expect(() => replacePrivateText(full, path, 'newer')).toThrow('no space left');
    expect(readText(nodeFiles, path)).toBe('new');
    expect(nodeFiles.list(directory)).toEqual(['secret']);
  });

  it('readText reports a missing file', () => {
    const path = join(directory, 'nothing');
    expect(() => readText(nodeFiles, path)).toThrow(`open ${path}: no such file or directory`);
  });
});
