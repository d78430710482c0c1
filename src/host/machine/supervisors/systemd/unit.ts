import { hostname } from 'node:os';
import { basename, posix } from 'node:path';
import { TextError } from '../../../../base/index.ts';
import { pushAll } from '../../../../base/collections/long-lists.ts';
import { splitAssignment, unknown, unknownIn } from '../../../../ecosystem/shell/index.ts';
import { NamedFiles } from '../../files/named-files.ts';
import { below, exists, namesIn, readLines } from '../../files/node-root.ts';
import { homeOf, userNamed } from '../../files/users.ts';
import { expansionCounter, findEtcd } from '../../definition/command-line.ts';
import type { Launch, Variables } from '../../definition/definition.ts';
import { RELOAD_REMARK } from '../../facts/index.ts';
import { readEnvironmentFile } from './environment-file.ts';

/** The folders in which systemd looks for units, in order of precedence. */
export const unitFolders = [
  '/etc/systemd/system',
  '/run/systemd/system',
  '/usr/local/lib/systemd/system',
  '/usr/lib/systemd/system',
  '/lib/systemd/system',
];

const MAX_ENVIRONMENT_FILES = 256;
/** Linux allows 4,095 bytes in a path, and 255 in a name. */
const TOO_LONG = /^.{4096}|(?:^|\/)[^/]{256}/s;

interface Directive {
  readonly value: string;
  readonly file: string;
}

/** etcd gets the backslash of a line that is not continued as an argument, and does not start. */
export class CutCommandError extends TextError {}

/**
 * Returns how a service runs etcd, with its drop-in files and environment files.
 * @param names the unit's real name, and then its aliases, whose drop-in files apply too
 * @param dropInFolders where the folders `NAME.service.d` are, in the order of their precedence
 */
export function unitLaunch(
  file: string,
  names: readonly string[],
  dropInFolders: readonly string[],
  root: string,
): Launch {
  const parts = [file, ...dropIns(names, dropInFolders)];
  const directives = directivesOf(parts, names[0] ?? '', root);
  const ofUnit = new NamedFiles(root).withDefinitionFiles(...parts);
  const environmentFiles: string[] = [];
  const env: Variables = new Map();
  const [state] = directives.get('StateDirectory') ?? [];
  if (state && /^[^\s:"']+$/.test(state.value))
    env.set('STATE_DIRECTORY', { ...state, value: `/var/lib/${state.value}` });
  for (const directive of directives.get('Environment') ?? []) {
    for (const [variable, value] of wordsOf(directive.value).map(splitAssignment)) {
      if (value !== undefined) env.set(variable, { value, file: directive.file });
    }
  }
  const gaps: string[] = [];
  const warnings: string[] = [];
  for (const { value, file: unit } of directives.get('EnvironmentFile') ?? []) {
    const pattern = value.replace(/^-/, '');
    const isKnown = unknownIn(pattern) === undefined;
    if (!isKnown) gaps.push(`${unit} has an environment file whose name is known only when etcd starts`);
    const flaw = TOO_LONG.test(pattern) ? 'too long' : isKnown && !pattern.startsWith('/') && 'not absolute';
    if (flaw) warnings.push(`systemd ignores an EnvironmentFile= in ${unit}, because its path is ${flaw}`);
    else if ([...pattern.matchAll(SET_OR_SIGN)].some(([, , set = '']) => withoutReversedRanges(set) !== set))
      warnings.push(`${pattern} in ${unit} has a reversed range, which matches nothing`);
    for (const path of isKnown && !flaw ? pathsMatching(pattern, root).map((each) => below(root, each)) : []) {
      if (value.startsWith('-') && !exists(path)) continue;
      if (environmentFiles.push(path) > MAX_ENVIRONMENT_FILES)
        throw new TextError(`read ${unit}: the unit has more than ${MAX_ENVIRONMENT_FILES} environment files`);
      const read = readEnvironmentFile(ofUnit.read(path), path, root);
      if (read === undefined && !value.startsWith('-'))
        throw new TextError(`read ${path}: systemd refuses this file, because it is not UTF-8 text`);
      pushAll(warnings, read?.warnings ?? [`systemd ignores ${path}, because it is not UTF-8 text`]);
      for (const variable of read?.env ?? []) env.set(...variable);
    }
  }

  const start = directives.get('ExecStart')?.at(-1) ?? { value: '', file };
  const { words, argFiles } = commandOf(start, env, gaps.length > 0 || takesVariables(directives));
  for (const word of (directives.get('UnsetEnvironment') ?? []).flatMap(({ value }) => wordsOf(value))) {
    const [variable, value] = splitAssignment(word);
    if (value === undefined || value === env.get(variable)?.value) env.delete(variable);
  }
  const call = findEtcd(words, env, start.file);
  for (const [name, values] of directives) {
    const cut = values.find(({ value }) => value.endsWith('\\'));
    const text = `a line of ${name}= has a space after its backslash, so systemd drops the next lines; remove that space`;
    if (cut && call && name === 'ExecStart') throw new CutCommandError(`read ${cut.file}: ${text}`);
    if (cut) warnings.push(`in ${cut.file}, ${text}`);
  }
  const isOneCommand = directives.get('ExecStart')?.length === 1 || directives.get('Type')?.at(-1)?.value === 'oneshot';
  return {
    kind: 'unit',
    source: file,
    files: ofUnit.withDefinitionFiles(...environmentFiles),
    ...(call ?? { args: [], env }),
    gaps: call ? gaps : [...gaps, `${start.file} starts etcd through another program`],
    starter: call ? undefined : words,
    program: words[0],
    warnings,
    argFiles,
    ...surroundingsOf(directives, root),
    secondCommandFile: isOneCommand ? undefined : directives.get('ExecStart')?.[1]?.file,
    placeOf,
  };
}

/** Returns etcd's user, and its view of the node's files. The files in a root directory of its own are unknown. */
function surroundingsOf(directives: ReadonlyMap<string, readonly Directive[]>, root: string) {
  const user = userNamed(root, directives.get('User')?.at(-1)?.value ?? 'root');
  const folder = directives.get('WorkingDirectory')?.at(-1)?.value.replace(/^-/, '') ?? '/';
  const cwd = folder === '~' ? user && homeOf(root, user) : folder;
  const hasOwnRoot = ['RootDirectory', 'RootImage'].some((name) => directives.get(name)?.length);
  return {
    user,
    ...(cwd?.startsWith('/') && unknownIn(cwd) === undefined && { cwd }),
    ...(hasOwnRoot && { isVisible: () => false, canRead: () => false }),
    requiredFolder: requiredFolder(directives),
    pathOf: (path: string) => below(root, pathOnNode(path, directives)),
  };
}

/** Follows the bind mounts of a unit, which have the form `SOURCE:TARGET:OPTIONS`. The innermost mount counts. */
function pathOnNode(path: string, directives: ReadonlyMap<string, readonly Directive[]>): string {
  const [mount] = ['BindPaths', 'BindReadOnlyPaths']
    .flatMap((name) => directives.get(name) ?? [])
    .flatMap(({ value }) => wordsOf(value).map((word) => word.replace(/^-/, '').split(':')))
    .map(([source = '', target = source]) => ({ source, rest: posix.relative(target, path) }))
    .filter(({ rest }) => rest.split('/')[0] !== '..')
    .toSorted((a, b) => a.rest.length - b.rest.length);
  return mount === undefined ? path : posix.join(mount.source, mount.rest);
}

/** The variables that systemd sets by itself. */
const OWN_VARIABLES = /^(\w+_DIRECTORY|HOME|USER|LOGNAME|SHELL|PATH|LANG|INVOCATION_ID|NOTIFY_SOCKET)$/;

/** Whether the unit gets variables from systemd's own environment. */
const takesVariables = (directives: ReadonlyMap<string, readonly Directive[]>): boolean =>
  directives.has('PassEnvironment') ||
  (directives.get('ExecStartPre') ?? []).some(({ value }) => value.includes('set-environment'));

/**
 * Returns the words of ExecStart= with their variables expanded, and the file that each word comes from. A variable that
 * the unit does not define is empty, unless systemd may set it.
 */
function commandOf(start: Directive, env: Variables, mayHaveMore: boolean) {
  const valueOf = (name: string, written: string): string =>
    env.get(name)?.value ?? (mayHaveMore || OWN_VARIABLES.test(name) ? unknown(written) : '');
  const argFiles = new Map<string, string>();
  const counted = expansionCounter(start.file);
  const words = wordsOf(start.value.replace(/^[-:+!]+/, '')).flatMap((word) => {
    const name = /^\$(\w+)$/.exec(word)?.[1];
    const parts = name
      ? wordsOf(counted(valueOf(name, word)))
      : [substituted(word, (...found) => counted(valueOf(...found)))];
    for (const part of parts) argFiles.set(part, (env.get(name ?? '') ?? start).file);
    return parts;
  });
  return { words, argFiles };
}

function placeOf(file: string): string {
  // Upgrading a package overwrites the unit that it has installed.
  if (/\/lib\/systemd\/system\/[^/]+\.service$/.test(file)) return `a drop-in file (systemctl edit ${basename(file)})`;
  return /\.service(\.d\/[^/]+)?$/.test(file) ? file + RELOAD_REMARK : file;
}

/** With these directives, systemd may create or mount the working directory itself. */
const PROVIDES_FOLDERS = /^((State|Runtime|Cache|Logs|Configuration|Root)Directory|RootImage|Bind\w*Paths)$/;

/** Returns the unit's working directory, unless a leading `-` makes it optional. */
function requiredFolder(directives: ReadonlyMap<string, readonly Directive[]>): string | undefined {
  const folder = directives.get('WorkingDirectory')?.at(-1)?.value ?? '';
  const isProvided = [...directives.keys()].some((name) => PROVIDES_FOLDERS.test(name));
  return folder.startsWith('/') && unknownIn(folder) === undefined && !isProvided ? folder : undefined;
}

/** Expands `*`, `?` and `[a-z]` as glob(3) does. A path without them is returned even if it does not exist. */
function pathsMatching(pattern: string, root: string): string[] {
  let paths = ['/'];
  for (const part of pattern.split('/')) {
    const [first, ...others] = part.split(/\*+/).map(expressionOf);
    // A lookahead is never tried again, so that the stars do not try each way to share a name among them.
    const rest = others.map((each, at) => (at < others.length - 1 ? `(?=(.*?${each}))\\${at + 1}` : `.*${each}`));
    const expression = new RegExp(`^${first}${rest.join('')}$`);
    const isMatch = (name: string): boolean => name.startsWith('.') === part.startsWith('.') && expression.test(name);
    const namesOf = (folder: string) => (/[*?[]/.test(part) ? namesIn(below(root, folder)).filter(isMatch) : [part]);
    paths = [...new Set(paths.flatMap((folder) => namesOf(folder).map((name) => posix.join(folder, name))))];
  }
  return paths;
}

const SET_OR_SIGN = /\[([!^]?)((?:\w-\w|\w)+)\]|\W/g;

const expressionOf = (withoutStars: string): string =>
  withoutStars.replaceAll(SET_OR_SIGN, (sign, not?: string, set?: string) =>
    set === undefined ? (sign === '?' ? '.' : `\\${sign}`) : `[${not ? '^' : ''}${withoutReversedRanges(set)}]`,
  );

const withoutReversedRanges = (set: string): string =>
  set.replaceAll(/(\w)-(\w)/g, (range, first: string, last: string) => (first > last ? '' : range));

/** The drop-in files of `etcd-.service` apply to `etcd-main.service` too. The longest name comes first. */
const withPrefixes = (name: string): string[] => [
  name,
  ...[...name.matchAll(/-/g)].map(({ index }) => `${name.slice(0, index)}-.service`).toReversed(),
];

function dropIns(names: readonly string[], folders: readonly string[]): string[] {
  const paths = [...names, 'service']
    .flatMap((name) => folders.flatMap((folder) => withPrefixes(name).map((each) => `${folder}/${each}.d`)))
    .flatMap((folder) => namesIn(folder).map((each) => `${folder}/${each}`));
  const byName = new Map(paths.toReversed().map((path) => [basename(path), path]));
  return [...byName]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([each, path]) => (each.endsWith('.conf') ? path : []));
}

/**
 * Returns the directives of the section `[Service]` by name. As in systemd, an empty value discards the earlier values
 * of the same directive.
 */
function directivesOf(files: readonly string[], name: string, root: string): Map<string, Directive[]> {
  const directives = new Map<string, Directive[]>();
  let host: string | undefined;
  for (const file of files) {
    let section = '';
    const lines = readLines(file)
      // systemd ends a line at a zero byte too.
      .split(/[\n\0]/)
      .map((line) => line.trimStart())
      .filter((line) => !/^[#;]/.test(line));
    for (const line of `${lines.join('\n')}\n`.replaceAll('\\\n', ' ').split('\n')) {
      if (line.startsWith('[')) section = line.trimEnd();
      const [key, text] = splitAssignment(line);
      if (section !== '[Service]' || text === undefined) continue;
      const value = text.includes('%') ? withSpecifiers(text.trim(), name, (host ??= hostNameOf(root))) : text.trim();
      const values = value === '' ? [] : (directives.get(key.trim()) ?? []);
      if (value !== '') values.push({ value, file });
      directives.set(key.trim(), values);
    }
  }
  return directives;
}

/** With `--local-root`, reads the node's /etc/hostname, because a container has a different host name than its node. */
function hostNameOf(root: string): string {
  const file = below(root, '/etc/hostname');
  return (root !== '' && exists(file) && /^[^#\s]+/m.exec(readLines(file))?.[0]) || hostname();
}

function withSpecifiers(text: string, name: string, host: string): string {
  const stem = posix.basename(name, '.service');
  const specifiers: Record<string, string> = {
    '%': '%',
    n: name,
    N: stem,
    p: stem,
    H: host,
    l: host.replace(/\..*/, ''),
    S: '/var/lib',
    E: '/etc',
  };
  return text.replaceAll(/%([%a-zA-Z])/g, (match, letter: string) => specifiers[letter] ?? unknown(match));
}

const substituted = (word: string, valueOf: (name: string, written: string) => string): string =>
  word.replaceAll(/\$\$|\$\{(\w+)\}/g, (all, name?: string) => (name ? valueOf(name, all) : '$'));

/** Splits at spaces outside of quotes, and removes quotes and backslashes. */
export const wordsOf = (text: string): string[] =>
  (text.match(/(?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|[^\s\\])+/g) ?? []).map((word) =>
    word.replaceAll(/"((?:[^"\\]|\\.)*)"|'([^']*)'|\\(.)/g, (_, double?: string, single?: string, escaped?: string) =>
      double === undefined ? (single ?? escaped ?? '') : double.replaceAll(/\\(["'\\])/g, '$1'),
    ),
  );
