import { isAbsolute } from 'node:path';
import type { Scope } from './scope.ts';
import { refusal, requireKnown, unknown } from './unknown.ts';

type Builtin = (args: readonly string[], scope: Scope) => void;

const isOption = (arg: string): boolean => /^[-+]/.test(arg);
const operands = (args: readonly string[]): string[] => args.filter((arg) => !isOption(arg));

/** Splits `NAME=value`. Without `=` there is no value. */
export function splitAssignment(word: string): readonly [name: string, value?: string] {
  const at = word.indexOf('=');
  return at < 0 ? [word] : [word.slice(0, at), word.slice(at + 1)];
}

function declare(args: readonly string[], scope: Scope): void {
  const options = args.filter(isOption);
  const unsupported = options.find((option) => !/^-[-agrx]+$/.test(option));
  if (unsupported !== undefined) throw refusal(`the option ${unsupported} of a declaration is not supported`);
  for (const [name, value] of operands(args).map(splitAssignment)) {
    requireKnown(name, 'a declaration');
    if (!/^[a-z_]\w*$/i.test(name)) throw refusal('a declaration has an invalid name', 'remove the spaces around "="');
    const values = value === undefined ? (scope.get(name) ?? [unknown(`$${name}`)]) : [value];
    scope.set(name, values, options.join('').includes('x'));
  }
}

function exportVariables(args: readonly string[], scope: Scope): void {
  if (args[0] !== '-f') declare(['-x', ...args], scope);
}

function local(args: readonly string[], scope: Scope): void {
  declare(args, scope);
  if (args.includes('-g')) return;
  for (const [name] of operands(args).map(splitAssignment)) scope.locals.add(name);
}

function set(args: readonly string[], scope: Scope): void {
  if (args[0] === '--') {
    scope.args = args.slice(1);
    return;
  }
  if (args.some((arg) => arg.startsWith('ETCDCTL_')))
    throw refusal('"set" does not set a variable in bash', 'use export');
  const option = args.find((arg, index) => isOption(arg) && (arg.includes('a') || args[index + 1] === 'allexport'));
  if (option !== undefined) scope.exportsAll = option.startsWith('-');
}

/** Resolves a path relative to the directory of the pasted text's last `cd`, if it has one. */
export function inDirectory(scope: Scope, path: string): string {
  const directory = scope.variables.get('PWD')?.values[0];
  return directory === undefined || isAbsolute(path) || path.startsWith('~') ? path : `${directory}/${path}`;
}

function changeDirectory(args: readonly string[], scope: Scope): void {
  scope.set('PWD', [inDirectory(scope, operands(args)[0] ?? unknown('the working directory'))], true);
}

function read(args: readonly string[], scope: Scope): void {
  for (const name of args) scope.set(name, [unknown(`$${name}`)]);
}

function source(): never {
  throw refusal(
    'the text reads another file, which may set a part of the connection',
    'replace the source command with the lines of that file',
  );
}

/** The builtins that change a shell's variables. */
export const builtins: ReadonlyMap<string, Builtin> = new Map(
  Object.entries<Builtin>({
    export: exportVariables,
    ENV: exportVariables, // a line of a Dockerfile
    readonly: declare,
    declare: local,
    typeset: local,
    local,
    set,
    unset: (args, scope) => args.forEach((name) => scope.unset(name)),
    shift: ([count = '1'], scope) => set(['--', ...scope.args.slice(Number(count))], scope),
    cd: changeDirectory,
    pushd: changeDirectory,
    popd: changeDirectory,
    read,
    mapfile: read,
    readarray: read,
    source,
    '.': source,
  }),
);
