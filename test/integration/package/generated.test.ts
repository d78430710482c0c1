import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));

/** Returns the contents of the generated files in a folder, by relative path. */
function generated(folder: string): ReadonlyMap<string, string> {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'));
  return new Map(names.sort().map((name) => [name, readFileSync(join(folder, name), 'utf8')]));
}

describe('generated codecs', () => {
  it('the committed codecs match the code generated from the .proto files', () => {
    const scratch = temporaryFolder('codecs-');
    execFileSync(process.execPath, ['tools/generate/main.ts', scratch], { cwd: root });
    expect(generated(scratch)).toEqual(generated(join(root, 'src/protocol/wire/gen')));
  }, 300_000); // The first run installs the generator.
});
