// Collects the licenses of the packages that a build puts into its bundles, which go with every copy of them.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../project.ts';

/** Writes the name, version and license of each package that one of the bundled files belongs to. */
export function writeLicenses(bundledFiles: Iterable<string>, path: string): void {
  const packages = new Set([...bundledFiles].flatMap((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []));
  const texts = [...packages]
    .toSorted((a, b) => a.localeCompare(b, 'en'))
    .map((directory) => {
      const { name, version, license } = JSON.parse(readFileSync(join(root, directory, 'package.json'), 'utf8'));
      const file = readdirSync(join(root, directory)).find((entry) => /^licen[cs]e/i.test(entry));
      const text = file === undefined ? '' : `\n${readFileSync(join(root, directory, file), 'utf8').trim()}\n`;
      return `${name} ${version}: ${license}\n${text}`;
    });
  writeFileSync(
    path,
    `The scripts in this directory contain these packages.\n\n${texts.join(`\n${'-'.repeat(80)}\n`)}`,
  );
}
