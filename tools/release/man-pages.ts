/** Makes a man page for each command of etcdctl and etcdutl, from the trees that their help comes from. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CommandNode } from '../../src/cli/program/command-node.ts';
import { etcdutlTree } from '../../src/cli/etcdutl-tree.ts';
import { etcdctlTree } from '../../src/cli/etcdctl-tree.ts';
import { flagName, type FlagSpecs } from '../../src/cli/flags/index.ts';
import { examplesOf } from '../../src/cli/program/help.ts';
import { helpFlag, inheritedFlags } from '../../src/cli/program/program.ts';
import { version } from '../project.ts';

type Path = readonly CommandNode[];

/** Writes `etcdctl.1`, `etcdctl-member-add.1` and so on, and returns their file names. */
export async function writeManPages(directory: string): Promise<string[]> {
  await mkdir(directory, { recursive: true });
  const paths = [etcdctlTree, etcdutlTree].flatMap((tool) => withDescendants([tool]));
  for (const path of paths) await writeFile(join(directory, `${title(path)}.1`), await page(path));
  return paths.map((path) => `${title(path)}.1`);
}

const children = (path: Path): Path[] => (path.at(-1)?.children ?? []).map((child) => [...path, child]);
const withDescendants = (path: Path): Path[] => [path, ...children(path).flatMap(withDescendants)];
const title = (path: Path): string => path.map(({ name }) => name).join('-');
const summary = (path: Path): string => path.at(-1)?.summary ?? '';
const link = (path: Path): string => `.BR ${escape(title(path))} (1)`;

async function page(path: Path): Promise<string> {
  const command = await path.at(-1)?.load?.();
  const names = path.map(({ name }) => name);
  const isRoot = path.length === 1;
  const flags = {
    ...inheritedFlags(isRoot ? path : path.slice(1)),
    ...command?.flags,
    ...helpFlag(names.at(-1) ?? ''),
  };
  const sections = {
    NAME: [escape(`${title(path)} - ${summary(path)}`)],
    SYNOPSIS: [`.B ${escape(names.join(' '))}`, escape(`${command?.usage ?? '<command>'} [flags]`.trim())],
    DESCRIPTION: paragraphs(command?.long ?? summary(path)),
    COMMANDS: children(path).flatMap((child) => ['.TP', link(child), escape(summary(child))]),
    OPTIONS: [
      ...options(flags),
      ...(isRoot ? [] : ['.PP', 'Global options are listed in', `${link(path.slice(0, 1))}.`]),
    ],
    ENVIRONMENT: path.at(-1)?.readsVariables ? paragraphs(environment) : [],
    EXAMPLES: command ? ['.nf', escape(examplesOf(path, command).join('\n')), '.fi'] : [],
    'SEE ALSO': isRoot ? [] : [link(path.slice(0, -1))],
  };
  const body = Object.entries(sections).flatMap(([name, lines]) => (lines.length > 0 ? [`.SH ${name}`, ...lines] : []));
  // Without a date, the same source gives the same pages.
  const header = `.TH ${title(path).toUpperCase()} 1 "" "${names[0]} ${version}" "User Commands"`;
  return [header, '.nh', '.ad l', ...body, ''].join('\n');
}

const environment = `Each global option can be set by a variable: ETCDCTL_DIAL_TIMEOUT sets --dial-timeout.

ETCDCTL_LAYOUT=3.4 or 3.5 prints the columns of those releases, for scripts that read them by position.

ETCDCTL_REPLACES=3.3, or that number in /etc/etcdctl-replaces, also gives the default API and the version line of that release.`;

function options(flags: FlagSpecs): string[] {
  const shown = Object.entries(flags).filter(([, { hidden }]) => !hidden);
  return shown
    .sort(([a], [b]) => (flagName(a) < flagName(b) ? -1 : 1))
    .flatMap(([key, { short, typeName, usage, defaultText }]) => {
      const spellings = escape(`${short ? `-${short}, ` : ''}--${flagName(key)}`);
      const value = typeName === 'bool' ? '' : ` \\fI${typeName}\\fR`;
      return ['.TP', `\\fB${spellings}\\fR${value}`, escape(defaultText ? `${usage} (default ${defaultText})` : usage)];
    });
}

/** A paragraph with indented lines keeps its line breaks. */
const paragraphs = (text: string): string[] =>
  text
    .trim()
    .split(/\n{2,}/)
    .flatMap((part) => (/^\s/m.test(part) ? ['.PP', '.nf', escape(part), '.fi'] : ['.PP', escape(part)]))
    .slice(1);

/** roff prints these as typographic characters, which a shell would not accept when they are copied. */
const glyphs: Readonly<Record<string, string>> = {
  '\\': '\\e',
  '-': '\\-',
  "'": '\\(aq',
  '`': '\\(ga',
  '~': '\\(ti',
  '^': '\\(ha',
};

const unicode = (character: string): string =>
  `\\[u${character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0')}]`;

const escape = (text: string): string =>
  text
    .replaceAll(/[-\\'`~^]|\P{ASCII}/gu, (character) => glyphs[character] ?? unicode(character))
    .replaceAll(/^\./gm, '\\&.');
