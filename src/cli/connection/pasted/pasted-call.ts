import { variableName } from '../environment.ts';
import { flagName, type FlagSpec } from '../../flags/index.ts';
import { editDistance } from '../../../base/text/suggest.ts';
import { globalFlags } from '../globals.ts';
import {
  type Connection,
  type ConnectionFlag,
  connectionFlags,
  fileFlags,
  secretFlags,
} from '../contexts/connection.ts';
import {
  type Call,
  inDirectory,
  refusal,
  requireKnown,
  type Scope,
  startsUnknown,
  unknownIn,
} from '../../../ecosystem/shell/index.ts';

/** Connection flags by their names, including those of the v2 API. */
const connectionNames: ReadonlyMap<string, ConnectionFlag> = new Map([
  ...connectionFlags.map((flag) => [flagName(flag), flag] as const),
  ['d', 'discoverySrv'],
  ['ca-file', 'cacert'],
  ['cert-file', 'cert'],
  ['key-file', 'key'],
  ['endpoint', 'endpoints'],
  ['only-endpoints', 'endpoints'],
]);

function specOf(name: string): FlagSpec<unknown> | undefined {
  const flag = connectionNames.get(name);
  if (flag !== undefined) return globalFlags[flag];
  return Object.entries(globalFlags).find(([key, { short }]) => flagName(key) === name || short === name)?.[1];
}

interface Reading {
  readonly values: Map<ConnectionFlag, unknown>;
  readonly left: string[];
}

/**
 * Returns the connection that a call of etcdctl uses, and its other global flags and variables.
 * @throws {OperationError} if a part of the connection cannot be determined
 */
export function readCall(call: Call): { readonly connection: Connection; readonly left: readonly string[] } {
  const reading: Reading = { values: new Map(), left: [] };
  readFlags(call, reading);
  readVariables(call.scope, reading);
  return { connection: Object.fromEntries(reading.values), left: reading.left };
}

function readFlags({ args, scope }: Call, { values, left }: Reading): void {
  // If a multi-line command was pasted as one line, each backslash now escapes the space before the next flag.
  const rest = args.filter((arg) => arg !== ' ').map((arg) => arg.replace(/^ (?=-)/, ''));
  let hasCommand = false;
  let only: unknown;
  for (let word = rest.shift(); word !== undefined && word !== '--'; word = rest.shift()) {
    const [, name, value] = /^--?([^=]+)(?:=(.*))?$/s.exec(word.replace(/^(-[wd])(?=[^=]+$)/, '$1=')) ?? [];
    if (name === undefined) {
      checkArgument(word);
      hasCommand ||= word !== '';
      continue;
    }
    const [flag, spec] = [connectionNames.get(name), specOf(name)];
    if (spec === undefined) {
      checkOtherFlag(name, hasCommand);
      continue;
    }
    const separate = (value ?? spec.noValueText) === undefined ? rest.shift() : undefined;
    const text = value ?? spec.noValueText ?? separate ?? '';
    if (name === 'context') throw refusal('the pasted text uses --context, so it cannot be stored as a context');
    if (flag === undefined) {
      const written = separate === undefined ? word : `${word} ${separate}`;
      left.push(unknownIn(written) === undefined ? written : `--${name}`);
      continue;
    }
    const parsed = valueOf(flag, text, `--${name}`, scope);
    if (name === 'only-endpoints') only = parsed;
    values.set(flag, values.has(flag) && spec.join ? spec.join(values.get(flag), parsed) : parsed);
  }
  if (only !== undefined) values.set('endpoints', only);
}

function checkArgument(word: string): void {
  // Refuse a word with an unknown value, because it could expand to a flag. The arguments of a pasted function, such as
  // "$@", are allowed.
  if (startsUnknown(word) && !/^\$\{?[\d@]/.test(unknownIn(word) ?? '')) requireKnown(word, 'an argument of etcdctl');
  if (/^ETCDCTL_\w+=|^[\\^…]$|^\.\.\.$|--(endpoints|cacert|cert|key)\b/.test(word)) {
    throw refusal('an argument of etcdctl looks like a misplaced or missing part of the connection');
  }
}

/**
 * Refuses an unknown flag. After the name of a command the flag is allowed, because it may belong to that command, like
 * `--keys`.
 */
function checkOtherFlag(name: string, hasCommand: boolean): void {
  requireKnown(name, 'a flag of etcdctl');
  const shown = name.replace(/[^\w-].*/s, '');
  const isTypo = shown !== 'keys' && connectionFlags.some((flag) => editDistance(shown, flagName(flag)) <= 1);
  if (!hasCommand || isTypo) throw refusal(`the text has the unknown flag --${shown}`, 'correct or remove it');
}

function readVariables(scope: Scope, { values, left }: Reading): void {
  for (const [variable, { values: texts, isExported }] of scope.variables) {
    if (!variable.startsWith('ETCDCTL_') || !texts[0]) continue;
    const name = variable.slice('ETCDCTL_'.length).toLowerCase().replaceAll('_', '-');
    const flag = connectionNames.get(name);
    if (flag === undefined) {
      if (name !== 'api' && isExported) left.push(variable);
    } else if (!values.has(flag) && (name === flagName(flag) || !scope.variables.has(variableName(flag)))) {
      if (!isExported) {
        throw refusal(
          `${variable} is set, but is not passed to etcdctl`,
          'write it directly before "etcdctl", or remove it',
        );
      }
      values.set(flag, valueOf(flag, texts[0], variable, scope));
    }
  }
}

/** @param source the flag or variable as it was written */
function valueOf(flag: ConnectionFlag, written: string, source: string, scope: Scope): unknown {
  const isSecret = secretFlags.some((each) => each === flag);
  const text = fileFlags.some((each) => each === flag) ? inDirectory(scope, written) : written;
  requireKnown(text, source, isSecret);
  const invalid = refusal(`${source} has no valid value in the text`);
  if (written === '' || (!isSecret && /^-|\s--|,$|^~\w/.test(written))) throw invalid;
  try {
    return globalFlags[flag].parse(text);
  } catch {
    throw invalid;
  }
}
