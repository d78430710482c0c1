import { createSecretKey, type KeyObject } from 'node:crypto';
import { decodeSavedText, messageOf, quote, TextError } from '../../../base/index.ts';
import { isObject } from '../../../base/is-object.ts';
import { checkExpansion, exceededYamlLimit, yamlLimits } from '../../../base/input/yaml-limits.ts';

/** A key of the API server's EncryptionConfiguration. */
export interface EncryptionKey {
  readonly provider: KeyProvider;
  readonly name: string;
  /** A KeyObject does not reveal its content when it is printed, so the key cannot leak into logs or messages. */
  readonly secret: KeyObject;
}

/** The providers with which the API server reads a resource. */
export interface Providers {
  readonly keys: readonly EncryptionKey[];
  readonly kmsPlugins: readonly string[];
  /** Without the provider `identity`, the API server cannot read a value that is not encrypted. */
  readonly hasIdentity: boolean;
}

export interface EncryptionConfig {
  /** In the order of the file. Several resources may have different keys with the same name. */
  readonly keys: readonly EncryptionKey[];
  /** The items of the file's list `resources`. Their names are like `secrets`, `deployments.apps` or `*.*`. */
  readonly rules: readonly (Providers & { readonly resources: readonly unknown[] })[];
}

/** The providers whose keys are in the file, with the lengths of a key in bytes. */
const keyLengths = { aescbc: [16, 24, 32], aesgcm: [16, 24, 32], secretbox: [32] } as const;
export type KeyProvider = keyof typeof keyLengths;

/**
 * The maximum number of providers and keys in a file. The file's size is no limit, because YAML aliases let a small
 * file list any number of them.
 */
const MAX_ENTRIES = 10_000;

/** The providers without keys in the file: `identity` does not encrypt, and `kms` keeps its keys in a plugin. */
const withoutKeys: ReadonlySet<string> = new Set(['identity', 'kms']);

/**
 * Reads an EncryptionConfiguration in YAML or JSON, in any common text encoding.
 * @throws TextError that says what is wrong and where, and never contains part of a key
 */
export async function parseEncryptionConfig(bytes: Uint8Array): Promise<EncryptionConfig> {
  const root = await parse(decodeSavedText(bytes));
  const kind = fieldOf(root, 'kind');
  if (kind !== 'EncryptionConfiguration' && kind !== 'EncryptionConfig') {
    const found = typeof kind === 'string' ? `its kind is ${quote(kind)}` : 'it has no kind';
    throw new TextError(`this is not an EncryptionConfiguration: ${found}`);
  }
  let entries = 0;
  const rules = listOf(root, 'resources', '').map(([resource, path]) => {
    const providers = listOf(resource, 'providers', `${path}.`);
    const keys = providers.flatMap(([provider, at]) => {
      const found = keysOf(provider, at);
      entries += 1 + found.length;
      if (entries > MAX_ENTRIES) throw new TextError(`the file has more than ${MAX_ENTRIES} providers and keys`);
      return found;
    });
    const names = fieldOf(resource, 'resources');
    return {
      resources: Array.isArray(names) ? names : [],
      keys,
      kmsPlugins: providers
        .map(([each]) => fieldOf(fieldOf(each, 'kms'), 'name'))
        .filter((name) => typeof name === 'string'),
      hasIdentity: providers.some(([each]) => fieldOf(each, 'identity') !== undefined),
    };
  });
  checkExpansion(root);
  return { keys: rules.flatMap(({ keys }) => keys), rules };
}

/**
 * Returns the providers that the API server uses for a resource. A rule that names the resource takes precedence over a
 * wildcard rule. A resource that no rule matches is read without decryption.
 * @param group empty for the core group
 */
export function providersFor({ rules }: EncryptionConfig, plural: string, group: string): Providers {
  // Old releases served some resources in the group `extensions` too.
  const ownNames = group === '' ? [plural, `${plural}.`] : [`${plural}.${group}`, `${plural}.extensions`];
  for (const names of [ownNames, [`*.${group}`], ['*.*']]) {
    const matching = rules.filter(({ resources }) => names.some((name) => resources.includes(name)));
    if (matching.length === 0) continue;
    return {
      keys: matching.flatMap(({ keys }) => keys),
      kmsPlugins: matching.flatMap(({ kmsPlugins }) => kmsPlugins),
      hasIdentity: matching.some(({ hasIdentity }) => hasIdentity),
    };
  }
  return { keys: [], kmsPlugins: [], hasIdentity: true };
}

async function parse(text: string): Promise<unknown> {
  const { CORE_SCHEMA, loadAll, Type, YAMLException } = await import('js-yaml');
  try {
    // As for the API server, a date is text, and only the first document counts.
    const merge = new Type('tag:yaml.org,2002:merge', { kind: 'scalar', resolve: (key: unknown) => key === '<<' });
    const schema = CORE_SCHEMA.extend({ implicit: [merge] });
    return loadAll(text, null, { ...yamlLimits, schema }).find((document) => document !== null);
  } catch (error) {
    // Do not use the parser's message, because it quotes the lines around the error, which may contain keys.
    const line = error instanceof YAMLException ? ` (line ${error.mark.line + 1})` : '';
    throw new TextError(`${exceededYamlLimit(messageOf(error)) ?? 'the file is neither valid YAML nor JSON'}${line}`);
  }
}

function keysOf(provider: unknown, path: string): EncryptionKey[] {
  if (!isObject(provider)) throw new TextError(`${path} is not a provider`);
  return Object.entries(provider).flatMap(([name, settings]) => {
    if (withoutKeys.has(name)) return [];
    if (!isKeyProvider(name)) {
      const known = [...Object.keys(keyLengths), ...withoutKeys].join(', ');
      throw new TextError(`${path} has the unknown provider ${quote(name)}; known providers: ${known}`);
    }
    return listOf(settings, 'keys', `${path}.${name}.`).map(([key, at]) => keyOf(name, key, at));
  });
}

function keyOf(provider: KeyProvider, key: unknown, path: string): EncryptionKey {
  const [name, secret] = [fieldOf(key, 'name'), fieldOf(key, 'secret')];
  if (typeof name !== 'string' || name === '') throw new TextError(`${path}.name is missing or not a string`);
  const where = `${path}.secret (${quote(name)})`;
  if (typeof secret !== 'string' || secret === '') throw new TextError(`${where} is missing or not a string`);
  const bytes = decodeBase64(secret);
  if (bytes === undefined) throw new TextError(`${where} is not base64`);
  const lengths: readonly number[] = keyLengths[provider];
  if (!lengths.includes(bytes.length)) {
    const wanted = lengths.join(', ').replace(/, (\d+)$/, ' or $1');
    throw new TextError(`${where} has ${bytes.length} bytes, but a key of ${provider} has ${wanted}`);
  }
  return { provider, name, secret: createSecretKey(bytes) };
}

/** Decodes strictly, like Go and unlike Buffer: missing padding and characters outside base64 are refused. */
function decodeBase64(text: string): Buffer | undefined {
  const digits = text.replaceAll(/[\r\n]/g, '');
  const isValid = digits.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(digits);
  return isValid ? Buffer.from(digits, 'base64') : undefined;
}

/** Returns the items of a list, each with its path. @throws TextError if there are none */
function listOf(parent: unknown, name: string, path: string): [item: unknown, path: string][] {
  const list = fieldOf(parent, name);
  if (!Array.isArray(list) || list.length === 0) throw new TextError(`${path}${name} is missing, empty or not a list`);
  return list.map((item: unknown, index) => [item, `${path}${name}[${index}]`]);
}

const fieldOf = (parent: unknown, name: string): unknown =>
  isObject(parent) && Object.hasOwn(parent, name) ? parent[name] : undefined;

const isKeyProvider = (name: string): name is KeyProvider => Object.hasOwn(keyLengths, name);
