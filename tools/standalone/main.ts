// `npm run build:standalone -- [--pack] [--bytecode] [TARGET... | all]`: builds the standalone executable, by default
// for this machine.
import { statSync } from 'node:fs';
import { relative } from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { standaloneStamp } from '../build/stamps.ts';
import { root } from '../project.ts';
import { writeNotices } from '../release/notices.ts';
import { buildStandalone, toolFiles } from './build.ts';
import { bunVersion, hostTarget, parseTarget, TARGETS } from './targets.ts';
import { archiveExtension, pack } from './pack.ts';

const megabytes = (path: string): string => `${(statSync(path).size / 1e6).toFixed(0)} MB`;

try {
  const flag = { type: 'boolean', default: false } as const;
  const { values, positionals } = parseArgs({ options: { pack: flag, bytecode: flag }, allowPositionals: true });
  const targets = positionals.includes('all') ? TARGETS : positionals.map(parseTarget);
  for (const target of targets.length > 0 ? targets : [hostTarget()]) {
    const isDefault = target === hostTarget() && !values.bytecode;
    const directory = `${root}dist/standalone${isDefault ? '' : `/${target}`}`;
    const files = toolFiles(target);
    const stamp = standaloneStamp(`${directory}/${files[0]}`);
    const { form, glibcVersion } = buildStandalone({ target, directory, bytecode: values.bytecode });
    stamp.write();
    const library = glibcVersion === undefined ? 'no C library inside' : `glibc ${glibcVersion} inside`;
    const facts = [target, megabytes(`${directory}/${files[0]}`), `Bun ${bunVersion}`, form, library];
    console.log(`${relative(root, directory)}/{${files.join()}}: ${facts.join(', ')}`);
    if (!values.pack) continue;
    const archive = `${directory}/etcdctl-${target}.${archiveExtension(target)}`;
    pack(directory, archive, [...files, ...(await writeNotices(directory, glibcVersion))]);
    console.log(`${relative(root, archive)}: ${megabytes(archive)}`);
  }
} catch (error) {
  console.error(`build:standalone: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
