/** Makes a man page for each command of etcdctl and etcdutl, from the trees that their help comes from. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { flagName, type FlagSpecs } from '../../src/cli/flags/index.ts';
import { placeholderOf } from '../../src/cli/flags/usage.ts';
import { helpFlag } from '../../src/cli/program/program.ts';
import { type CommandDoc, toolDocs, withDescendants } from '../command-docs.ts';
import { version } from '../project.ts';

/** Writes `etcdctl.1`, `etcdctl-member-add.1` and so on, and returns their file names. */
export async function writeManPages(directory: string): Promise<string[]> {
  await mkdir(directory, { recursive: true });
  const docs = (await toolDocs()).flatMap(withDescendants);
  for (const doc of docs) await writeFile(join(directory, `${title(doc.names)}.1`), page(doc));
  return docs.map(({ names }) => `${title(names)}.1`);
}

const title = (names: readonly string[]): string => names.join('-');
const link = (names: readonly string[]): string => `.BR ${escape(title(names))} (1)`;

function page(doc: CommandDoc): string {
  const { node, names, usages, description, examples, children } = doc;
  const isRoot = names.length === 1;
  const sections = {
    NAME: [escape(`${title(names)} - ${node.summary}`)],
    SYNOPSIS: usages
      .flatMap((usage) => [`.B ${escape(names.join(' '))}`, escape(`${usage} [flags]`.trim()), '.br'])
      .slice(0, -1),
    DESCRIPTION: paragraphs(description),
    COMMANDS: children.flatMap((child) => ['.TP', link(child.names), escape(child.node.summary)]),
    OPTIONS: [
      ...optionGroups(doc),
      ...(isRoot ? [] : ['.PP', 'Global options are listed in', `${link(names.slice(0, 1))}.`]),
    ],
    ENVIRONMENT: node.readsVariables ? paragraphs(environment) : [],
    EXAMPLES:
      examples.length > 0 ? ['.nf', ...examples.map(([caption, line]) => escape(`# ${caption}\n${line}`)), '.fi'] : [],
    'SEE ALSO': isRoot ? [] : [link(names.slice(0, -1))],
  };
  const body = Object.entries(sections).flatMap(([name, lines]) => (lines.length > 0 ? [`.SH ${name}`, ...lines] : []));
  // Without a date, the same source gives the same pages.
  const header = `.TH ${title(names).toUpperCase()} 1 "" "${names[0]} ${version}" "User Commands"`;
  return [header, '.nh', '.ad l', ...body, ''].join('\n');
}

const environment = `Each global option can be set by a variable: ETCDCTL_DIAL_TIMEOUT sets --dial-timeout.

ETCDCTL_REPLACES=3.3, or that number in /etc/etcdctl-replaces, gives the default API, the columns and the version line of that release.`;

/** The first group stands directly below the heading of the section. */
function optionGroups({ groups, node }: CommandDoc): string[] {
  const [[, first] = ['', {}], ...others] = groups;
  return [
    ...options({ ...first, ...helpFlag(node.name) }),
    ...others.flatMap(([heading, flags]) => [`.SS ${escape(heading)}`, ...options(flags)]),
  ];
}

function options(flags: FlagSpecs): string[] {
  return Object.entries(flags).flatMap(([key, spec]) => {
    const { short, usage, defaultText } = spec;
    const spellings = escape(`${short ? `-${short}, ` : ''}--${flagName(key)}`);
    const placeholder = placeholderOf(key, spec);
    const value = placeholder && ` \\fI${placeholder}\\fR`;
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
