import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { expect } from 'vitest';
import { tarOf, zipOf, zstdOf } from '../../../support/archives.ts';
import { issueAuthority } from '../../../support/pki.ts';
import type { Project } from './project.ts';

/** Writes the folder `cases` as one test file for each runner, and the files that the cases read. */
export async function writeCases(project: Project): Promise<void> {
  for (const [name, format, js] of [
    ['cases.test.cjs', 'cjs', 'const runner = globalThis;'],
    ['cases.spec.mjs', 'esm', "import * as runner from 'vitest';"],
    ['cases.mjs', 'esm', "import * as runner from 'node:test';"],
  ] as const) {
    buildSync({
      entryPoints: [join(import.meta.dirname, 'cases/index.ts')],
      outfile: join(project.directory, name),
      bundle: true,
      external: ['etcdctl'],
      platform: 'node',
      target: 'node26',
      format,
      banner: { js },
    });
  }

  const save = `require('etcdctl').startCluster({ data: { key: 'value' } }).then(async (cluster) => {
    fs.writeFileSync('keys.db', await cluster.snapshot());
    await cluster.stop();
  })`;
  expect(project.run(process.execPath, ['--eval', save])).toEqual({ status: 0, output: '' });
  const db = readFileSync(join(project.directory, 'keys.db'));
  const authority = await issueAuthority('own');
  const { cert, key } = await authority.issue({ commonName: 'member', hosts: ['localhost', '127.0.0.1'] });
  project.write({
    'ca.pem': authority.cert,
    'cert.pem': cert,
    'key.pem': key,
    'keys.json': '{"key": "value"}',
    'keys.yaml': 'key: value',
    'keys.tar.gz': tarOf({ db }, '-z'),
    'keys.zip': zipOf({ db }),
    'keys.zst': zstdOf(db),
  });
}
