// `npm run release -- [TARGET...]`: writes the npm tarball, an archive for each target, and their checksums to release/.
import { createHash } from 'node:crypto';
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import process from 'node:process';
import { npm } from '../npm.ts';
import { root, version } from '../project.ts';
import { buildStandalone, toolFiles } from '../standalone/build.ts';
import { archiveExtension, pack } from '../standalone/pack.ts';
import { parseTarget, TARGETS } from '../standalone/targets.ts';
import { writeContents } from './contents.ts';

const named = process.argv.slice(2).map(parseTarget);
const output = `${root}release`;
rmSync(output, { recursive: true, force: true });
mkdirSync(output);

// This also builds dist/.
npm(['pack', '--silent', '--pack-destination', output], { cwd: root });

for (const target of named.length > 0 ? named : TARGETS) {
  const name = `etcdctl-${version}-${target}`;
  const directory = `${output}/${name}`;
  const { form, glibcVersion } = buildStandalone({ target, directory });
  if (target === 'linux-x64' && glibcVersion === undefined) {
    throw new Error(
      'the linux-x64 release has to run in an empty root: build it on linux-x64 with gcc and glibc 2.34 or later',
    );
  }
  await writeContents(directory, glibcVersion);
  const archive = `${name}.${archiveExtension(target)}`;
  pack(directory, `${output}/${archive}`, [...new Set([...toolFiles(target), ...readdirSync(directory).sort()])]);
  copyFileSync(`${directory}/sbom.cdx.json`, `${directory}.cdx.json`);
  rmSync(directory, { recursive: true });
  console.log(`${archive} (${form})`);
}

const sumOf = (name: string): string =>
  createHash('sha256')
    .update(readFileSync(`${output}/${name}`))
    .digest('hex');
const sums = readdirSync(output)
  .sort()
  .map((name) => `${sumOf(name)}  ${name}\n`);
writeFileSync(`${output}/SHA256SUMS`, sums.join(''));
