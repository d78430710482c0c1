import { load } from 'js-yaml';
import { type LogEvent, messageOf, quote, TextError } from '../../../base/index.ts';
import { checkExpansion, exceededYamlLimit, yamlLimits } from '../../../base/input/yaml-limits.ts';
import { checkValue } from './check-value.ts';
import type { Flag } from './flag.ts';
import { findFlag } from './table.ts';

/** The configuration file is invalid. The server exits with code 1. */
export class ConfigFileError extends Error {
  override readonly name = 'ConfigFileError';
}

export interface FileValues {
  readonly values: ReadonlyMap<string, string>;
  readonly clientCommonNames: readonly string[];
  readonly notes: readonly LogEvent[];
}

/** The nested sections of the file, with the flag that each field corresponds to. */
const SECTIONS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'client-transport-security': {
    'cert-file': 'cert-file',
    'key-file': 'key-file',
    'client-cert-file': 'client-cert-file',
    'client-key-file': 'client-key-file',
    'client-cert-auth': 'client-cert-auth',
    'trusted-ca-file': 'trusted-ca-file',
    'auto-tls': 'auto-tls',
    'allowed-hostname': 'client-cert-allowed-hostname',
  },
  'peer-transport-security': {
    'cert-file': 'peer-cert-file',
    'key-file': 'peer-key-file',
    'client-cert-file': 'peer-client-cert-file',
    'client-key-file': 'peer-client-key-file',
    'client-cert-auth': 'peer-client-cert-auth',
    'trusted-ca-file': 'peer-trusted-ca-file',
    'auto-tls': 'peer-auto-tls',
    'allowed-cn': 'peer-cert-allowed-cn',
    'allowed-hostname': 'peer-cert-allowed-hostname',
    'skip-client-san-verification': 'peer-skip-client-san-verification',
  },
  'socket-options': { 'reuse-port': 'socket-reuse-port', 'reuse-address': 'socket-reuse-address' },
};

/** etcd has no flag for this field. */
const CLIENT_NAMES = 'client-transport-security.allowed-cn';

/**
 * Parses etcd's configuration file. Its fields have the names of the flags; durations are whole nanoseconds.
 * @throws ConfigFileError
 */
export function readConfigFile(text: string): FileValues {
  const root = parseYaml(text);
  const values = new Map<string, string>();
  const unknown: string[] = [];
  for (const [field, value] of Object.entries(root)) {
    const section = Object.hasOwn(SECTIONS, field) ? SECTIONS[field] : undefined;
    if (section !== undefined) readSection(field, section, value, values, unknown);
    else readField(field, field, value, values, unknown);
  }
  const message = 'the configuration file has a field that this server does not know; it has no effect';
  const notes = unknown.map((field): LogEvent => ({ level: 'warn', message, fields: { field } }));
  return { values, clientCommonNames: readClientCommonNames(root), notes };
}

function readClientCommonNames(root: object): string[] {
  const names: unknown = Reflect.get(Reflect.get(root, 'client-transport-security') ?? {}, 'allowed-cn') ?? '';
  // An item of a list may contain a comma, so it must not be split like the value of a flag.
  if (Array.isArray(names) && names.every((name) => typeof name !== 'object')) return names.map(String);
  if (typeof names !== 'string') throw mismatch(CLIENT_NAMES, names, kindInWords.list);
  return names === '' ? [] : names.split(',');
}

function parseYaml(text: string): object {
  let root: unknown;
  try {
    root = load(text, yamlLimits);
    checkExpansion(root);
  } catch (error) {
    throw new ConfigFileError(
      `error converting YAML to JSON: ${exceededYamlLimit(messageOf(error)) ?? messageOf(error)}`,
    );
  }
  if (root === undefined || root === null) return {};
  if (typeof root !== 'object' || Array.isArray(root)) {
    throw new ConfigFileError('error unmarshaling JSON: the configuration file is not a mapping of fields to values');
  }
  return root;
}

function readSection(
  name: string,
  fields: Readonly<Record<string, string>>,
  section: unknown,
  values: Map<string, string>,
  unknown: string[],
): void {
  if (section === null) return;
  if (typeof section !== 'object' || Array.isArray(section)) throw new ConfigFileError(`invalid ${name}`);
  for (const [field, value] of Object.entries(section)) {
    const flag = Object.hasOwn(fields, field) ? fields[field] : undefined;
    if (flag !== undefined) readField(`${name}.${field}`, flag, value, values, unknown);
    else if (`${name}.${field}` !== CLIENT_NAMES) unknown.push(`${name}.${field}`);
  }
}

function readField(field: string, name: string, value: unknown, values: Map<string, string>, unknown: string[]): void {
  const flag = findFlag(name);
  if (flag === undefined) return void unknown.push(field);
  if (value === null) return;
  const text = asTyped(flag, field, value);
  // For self-signed-cert-validity, 0 in the configuration file means the default, although etcd rejects 0 on the
  // command line.
  if (name === 'self-signed-cert-validity' && text === '0') return;
  // As in etcd, an empty string means that the field is not set. A list with one empty item is set.
  const hasItem = Array.isArray(value) && value.length > 0;
  if (text === '' && !hasItem && (flag.kind === 'urls' || flag.kind === 'list')) return;
  // A setting may stand both in its section and at the top level. Neither place turns the other off.
  if (values.has(name) && (text === '' || text === 'false')) return;
  try {
    checkValue(flag, text);
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    throw new ConfigFileError(`unexpected error setting up ${field}: ${error.message}`, { cause: error });
  }
  values.set(name, text);
}

/**
 * Returns the value as it would be written on the command line.
 * @throws ConfigFileError if the value has the wrong type
 */
function asTyped(flag: Flag, field: string, value: unknown): string {
  switch (flag.kind) {
    case 'switch':
      if (typeof value === 'boolean') return String(value);
      break;
    case 'count':
    case 'integer':
      if (typeof value === 'number' && Number.isSafeInteger(value)) return String(value);
      break;
    case 'duration':
      if (typeof value === 'number' && Number.isSafeInteger(value)) return `${value}ns`;
      throw mismatch(field, value, 'whole nanoseconds, such as 600000000000 for 10m');
    case 'list':
      if (Array.isArray(value) && !value.some((item) => typeof item === 'object' && item !== null))
        return value.map(String).join(',');
      if (typeof value === 'string') return value;
      break;
    case 'text':
    case 'urls':
    case 'gates':
      if (typeof value === 'string') return value;
      if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  }
  throw mismatch(field, value, kindInWords[flag.kind]);
}

const kindInWords = {
  switch: 'true or false',
  count: 'a whole number',
  integer: 'a whole number',
  list: 'a list of strings',
  text: 'a string',
  urls: 'a string of comma-separated URLs',
  gates: 'a string such as InitialCorruptCheck=true',
} as const;

function mismatch(field: string, value: unknown, wanted: string): ConfigFileError {
  const given = typeof value === 'string' ? quote(value) : Array.isArray(value) ? 'a list' : `a ${typeof value}`;
  return new ConfigFileError(`error unmarshaling JSON: field ${quote(field)} is ${given}, but has to be ${wanted}`);
}
