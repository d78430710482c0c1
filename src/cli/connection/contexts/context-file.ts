import { basename, dirname, resolve } from 'node:path';
import { type JsonObject, type JsonValue, parseJson } from '../../../base/text/parse-json.ts';
import { formatJson } from '../../../base/go/json.ts';
import { advice, decodeSavedText, etcdctl, hint, messageOf, type Warning, warning } from '../../../base/index.ts';
import { withoutPassword } from '../../../base/etcd/endpoint-passwords.ts';
import { expandHome } from '../environment.ts';
import { type CliError, commandError } from '../../errors/errors.ts';
import { flagName, parseCsvLine } from '../../flags/index.ts';
import { nearestFlag } from '../../../base/text/suggest.ts';
import {
  type Connection,
  connectionFlags,
  type Draft,
  fileFlags,
  isInCluster,
  type StoredContext,
  switchFlags,
  textFlags,
} from './connection.ts';

/** The format that this module writes: a JSON object with the names of flags as keys. */
const formatVersion = 1;
/**
 * A context with `kube-pod` is written with this format version, so that older releases refuse it. They would otherwise
 * ignore `kube-pod` and connect directly.
 */
const KUBE_FORMAT_VERSION = 2;
/** Likewise for a context with `known-as`. Older releases would not protect those addresses. */
const KNOWN_AS_FORMAT_VERSION = 3;
const VERSIONS = [formatVersion, KUBE_FORMAT_VERSION, KNOWN_AS_FORMAT_VERSION];

/** A parsed context file, with warnings about its content. */
export interface ReadContext {
  readonly context: StoredContext;
  readonly warnings: readonly Warning[];
}

/**
 * Reads the content of a context's file. Paths of certificates are relative to the file, or to the
 * home directory after `~/`.
 * @throws {CliError} exit code 1 with the path, the cause and what to do
 */
export function parseContext(name: string, path: string, bytes: Buffer, home: string): ReadContext {
  const fields = objectIn(path, bytes);
  const version = fields['version'] ?? formatVersion;
  // The version is converted to a number, because programs that rewrite JSON may write it as 1.0 or "1".
  if (typeof version === 'object' || !VERSIONS.includes(Number(version))) {
    throw unusable(
      path,
      `its version is ${formatJson(version)}, and this etcdctl supports only the versions ${VERSIONS.join(', ')}`,
    );
  }
  const draft: Draft = {};
  const endpoints = fields['endpoints'];
  if (endpoints !== undefined) draft.endpoints = addressList(path, 'endpoints', endpoints).map(withoutPassword);
  const metricsUrls = fields['metrics-urls'];
  if (metricsUrls !== undefined) draft.metricsUrls = addressList(path, 'metrics-urls', metricsUrls);
  for (const flag of textFlags) {
    const value = fields[flagName(flag)];
    if (typeof value === 'string') draft[flag] = value;
    else if (value !== undefined) throw unusable(path, `"${flagName(flag)}" must be a string`);
  }
  for (const flag of switchFlags) {
    const value = fields[flagName(flag)];
    if (value !== undefined) draft[flag] = booleanField(path, flagName(flag), value);
  }
  const isProtected = booleanField(path, 'protected', fields['protected'] ?? false);
  const connection = completed(draft, dirname(path), home);
  const known = fields['known-as'];
  const knownAs = known === undefined ? {} : { knownAs: addressList(path, 'known-as', known).map(withoutPassword) };
  return { context: { name, connection, isProtected, ...knownAs }, warnings: unknownKeys(path, fields) };
}

/** Searches a file that cannot be parsed for the addresses of its cluster. */
export function addressesIn(bytes: Buffer): string[] {
  const lists = decodeSavedText(bytes).matchAll(/"(?:endpoints|known-as)"\s*:((?:[\s,[]*"[^"]*"(?!\s*:))*)/g);
  return [...lists].flatMap(([, list = '']) => list.replace(/^\s*\[/, '').match(/[^\s",]+/g) ?? []);
}

/** Formats the content of a context's file. */
export function formatContext({ connection, isProtected, knownAs = [] }: StoredContext): string {
  const given = connectionFlags.flatMap((flag) =>
    connection[flag] === undefined ? [] : [[flagName(flag), connection[flag]] as const],
  );
  const fields = {
    version: knownAs.length > 0 ? KNOWN_AS_FORMAT_VERSION : connection.kubePod ? KUBE_FORMAT_VERSION : formatVersion,
    ...Object.fromEntries(given),
    ...(knownAs.length > 0 && { 'known-as': knownAs }),
    ...(isProtected && { protected: true }),
  };
  return `${JSON.stringify(fields, undefined, 2)}\n`;
}

/**
 * Returns the connection in its stored form: certificate paths are absolute, and `user:password` is split into two
 * fields.
 */
export function completed(connection: Connection, folder: string, home: string): Connection {
  const whole: Draft = { ...connection };
  const [, user, password] = /^([^:]*):(.*)$/s.exec(connection.user ?? '') ?? [];
  if (user !== undefined && password !== undefined && !connection.password) Object.assign(whole, { user, password });
  for (const flag of [...fileFlags, 'kubeconfig'] as const) {
    const path = connection[flag];
    if (connection.kubePod && isInCluster(path ?? '')) continue;
    if (path) whole[flag] = resolve(folder, expandHome(path, home));
  }
  return whole;
}

/** Whether the connection contains a password or a token. */
export const holdsSecret = ({ password, authJwtToken }: Connection): boolean =>
  Boolean(password) || Boolean(authJwtToken);

/** @param cause what is wrong with the file, without its path */
export const unusable = (
  path: string,
  cause: string,
  fix = advice`correct it, or replace it: ${etcdctl`context add ${basename(path, '.json')} --only-endpoints=URL`}`,
): CliError => commandError(`${path}: ${cause}`, [hint`${fix}`, hint`to run without a context, add --context=""`]);

function objectIn(path: string, bytes: Buffer): JsonObject {
  let value: JsonValue;
  try {
    value = parseJson(decodeSavedText(bytes));
  } catch (error) {
    throw unusable(path, bytes.length === 0 ? 'the file is empty' : messageOf(error));
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw unusable(path, 'the file does not contain a JSON object');
  // Other programs write null for fields that are not set.
  return Object.fromEntries(Object.entries(value).filter(([, field]) => field !== null));
}

const listExamples = {
  endpoints: '["10.0.0.1:2379", "10.0.0.2:2379"]',
  'known-as': '["127.0.0.1:2379"]',
  'metrics-urls': '["http://10.0.0.1:2381"]',
};

function addressList(path: string, key: keyof typeof listExamples, value: JsonValue): readonly string[] {
  const list = typeof value === 'string' ? parseCsvLine(value) : value;
  const texts = Array.isArray(list) ? list.filter((item) => typeof item === 'string') : [];
  if (!Array.isArray(list) || texts.length !== list.length || texts.length === 0) {
    throw unusable(path, `"${key}" must be a list such as ${listExamples[key]}`);
  }
  return texts;
}

function booleanField(path: string, key: string, value: JsonValue): boolean {
  if (typeof value !== 'boolean') throw unusable(path, `"${key}" must be true or false`);
  return value;
}

function unknownKeys(path: string, fields: JsonObject): Warning[] {
  const known = ['version', 'protected', 'known-as', ...connectionFlags.map(flagName)];
  return Object.keys(fields)
    .filter((key) => !known.includes(key))
    .map((key) => {
      const nearest = nearestFlag(key, known);
      const hint = nearest === undefined ? '' : `: did you mean "${nearest}"?`;
      return warning`${path}: the unknown key "${key}" is ignored${hint}`;
    });
}
