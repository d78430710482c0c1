// Collects the licenses of the packages in the standalone executable, which go with every copy of it.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../project.ts';

export interface BundledPackage {
  readonly name: string;
  readonly version: string;
  /** An SPDX expression. */
  readonly license: string;
  /** The package's license and notice files. Without a license file, the notices at the top of its bundled files. */
  readonly text: string;
}

/** Returns each package that one of the files belongs to, once for each version. */
export function packagesOf(bundledFiles: Iterable<string>): BundledPackage[] {
  const files = [...bundledFiles];
  const directories = new Set(files.flatMap((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []));
  const packages = new Map<string, BundledPackage>();
  for (const directory of directories) {
    const read = (file: string): string => readFileSync(join(root, directory, file), 'utf8');
    const { name, version, license } = JSON.parse(read('package.json'));
    const entries = readdirSync(join(root, directory));
    const named = (pattern: RegExp) =>
      entries.filter((entry) => pattern.test(entry)).map((entry) => read(entry).trim());
    const licenses = named(/^(licen[cs]e|copying)/i);
    const own = files.filter((file) => file.startsWith(`${directory}/`));
    const texts = [...(licenses.length > 0 ? licenses : new Set(own.flatMap(headerNotice))), ...named(/^notice/i)];
    packages.set(`${name}@${version}`, { name, version, license, text: texts.join('\n\n') });
  }
  return [...packages.values()].toSorted((a, b) => a.name.localeCompare(b.name, 'en'));
}

/** Returns the comment at the top of a source file, if it is a copyright notice. */
function headerNotice(file: string): string[] {
  const [comment] = /^(\/\/.*\n)+/m.exec(readFileSync(join(root, file), 'utf8').slice(0, 5000)) ?? [];
  return comment?.includes('Copyright') ? [comment.replaceAll(/^\/\/ ?/gm, '').trim()] : [];
}

export function writeLicenses(packages: readonly BundledPackage[], path: string): void {
  const texts = packages.map(
    ({ name, version, license, text }) => `${name} ${version}: ${license}\n${text && `\n${text}\n`}`,
  );
  writeFileSync(path, `The programs contain these packages.\n\n${texts.join(`\n${'-'.repeat(80)}\n`)}`);
}
