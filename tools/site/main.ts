// `npm run docs` serves the manual, and `npm run docs -- build` writes it to site/. Flags are passed on to VitePress.
import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, sep } from 'node:path';
import process from 'node:process';
import { installPrograms } from '../install-programs.ts';
import { root } from '../project.ts';
import { siteLink } from './links.ts';

/** Copies the files outside of docs that the pages link to. */
function copyLinkedFiles(target: string): void {
  rmSync(target, { recursive: true, force: true });
  const names = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' });
  for (const page of names.filter((name) => name.endsWith('.md'))) {
    for (const [, href = ''] of readFileSync(join(root, 'docs', page), 'utf8').matchAll(/\]\((\.\.\/[^)]*)\)/g)) {
      const { copy } = siteLink(page.replaceAll(sep, '/'), href);
      if (copy !== undefined) cpSync(join(root, copy.from), join(target, copy.to));
    }
  }
}

const installed = installPrograms('tools/site');
copyLinkedFiles(join(installed, '.cache/public'));
const command = [join(installed, 'vitepress/bin/vitepress.js'), ...process.argv.slice(2)];
const { status, error } = spawnSync(process.execPath, command, { cwd: join(root, 'tools/site'), stdio: 'inherit' });
if (error) throw error;
process.exit(status ?? 1);
