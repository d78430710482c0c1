// Collects the licenses of the packages in the standalone executable, which go with every copy of it.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../project.ts';

export interface BundledPackage {
  readonly name: string;
  readonly version: string;
  /** An SPDX expression. */
  readonly license: string;
  /** Empty if the package has no license file. */
  readonly text: string;
}

/** Returns each package that one of the files belongs to, once for each version. */
export function packagesOf(bundledFiles: Iterable<string>): BundledPackage[] {
  const directories = new Set(
    [...bundledFiles].flatMap((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []),
  );
  const packages = new Map<string, BundledPackage>();
  for (const directory of directories) {
    const read = (file: string): string => readFileSync(join(root, directory, file), 'utf8');
    const { name, version, license } = JSON.parse(read('package.json'));
    const file = readdirSync(join(root, directory)).find((entry) => /^licen[cs]e/i.test(entry));
    packages.set(`${name}@${version}`, { name, version, license, text: file === undefined ? '' : read(file).trim() });
  }
  return [...packages.values()].toSorted((a, b) => a.name.localeCompare(b.name, 'en'));
}

export function writeLicenses(packages: readonly BundledPackage[], path: string): void {
  const texts = packages.map(
    ({ name, version, license, text }) => `${name} ${version}: ${license}\n${text && `\n${text}\n`}`,
  );
  writeFileSync(path, `The programs contain these packages.\n\n${texts.join(`\n${'-'.repeat(80)}\n`)}`);
}
