import type { PrintedFlags } from '../../../base/index.ts';
import type { Selection } from '../../../operations/objects/index.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, filePath, type FlagValues, freeText, singleString, stringSlice } from '../../flags/index.ts';

/** The flags of all commands that print values. */
export const valueFlags = {
  decode: bool(false, 'print values decoded: Kubernetes objects, JSON and text'),
  encryptionConfig: filePath("file with the API server's EncryptionConfiguration, to decrypt encrypted values", {
    empty: 'ignored',
  }),
} as const;

/** The flags that narrow a command to some of Kubernetes' objects. */
export const selectionFlags = {
  namespace: singleString('only the Kubernetes objects of this namespace', {
    completes: 'namespaces',
    empty: 'invalid',
  }),
  kind: stringSlice([], 'only Kubernetes objects of these kinds, written as in kubectl get', {
    completes: 'kinds',
    empty: 'refused',
    emptyError: '--kind must not be empty',
  }),
} as const;

/** `selectionFlags` for the commands that otherwise need a key. */
export const selectionFlagsForKey = {
  namespace: singleString('only the Kubernetes objects of this namespace; the key is then optional', {
    completes: 'namespaces',
    empty: 'invalid',
  }),
  kind: stringSlice([], 'only Kubernetes objects of these kinds, written as in kubectl get; the key is then optional', {
    completes: 'kinds',
    empty: 'refused',
    emptyError: '--kind must not be empty',
  }),
} as const;

/** The flags of commands that read values once, as `get` does, instead of watching them. */
export const objectFlags = {
  ...valueFlags,
  manifest: bool(false, 'print Kubernetes objects for kubectl create, or kubectl apply --server-side'),
  fieldManagers: bool(false, 'print a shell script that restores the field managers, to run after --manifest'),
  kubernetesVersion: freeText(
    '',
    'write --manifest for this Kubernetes release, such as 1.16 (default: the release of the stored cluster)',
    {
      empty: 'refused',
    },
  ),
  ...selectionFlagsForKey,
  raw: bool(false, 'print the bytes of one value and nothing else'),
} as const;

/** How values are printed. `auto`: as stored, but Kubernetes objects decoded with --write-out=yaml. */
export type ValueForm = 'auto' | 'stored' | 'decoded' | 'manifest' | 'raw';

export interface ValueOptions {
  readonly form: ValueForm;
  /** With the form `manifest`: print the script that restores field managers instead of the manifests. */
  readonly isFieldManagers?: boolean;
  /** With the form `manifest`: the target's release as typed, or empty. */
  readonly kubernetesVersion?: string;
  /** A path; empty if there is none. */
  readonly encryptionConfig: string;
}

export function valueOptions(flags: FlagValues<typeof valueFlags>, given: ReadonlySet<string>): ValueOptions {
  const { decode, encryptionConfig } = flags;
  if (given.has('decode') && !decode) {
    if (encryptionConfig !== '')
      throw badArgs('--encryption-config needs values to be decoded: leave out --decode=false');
    return { form: 'stored', encryptionConfig };
  }
  return { form: decode || encryptionConfig !== '' ? 'decoded' : 'auto', encryptionConfig };
}

type ObjectFlags = FlagValues<typeof objectFlags> & { readonly keysOnly: boolean; readonly countOnly: boolean };

/** @throws {CliError} exit code 128 if the flags ask for two output forms */
export function objectOptions(flags: ObjectFlags, given: ReadonlySet<string>): ValueOptions {
  const { fieldManagers, raw, decode, keysOnly, countOnly, encryptionConfig, kubernetesVersion } = flags;
  const manifest = flags.manifest || fieldManagers;
  if (kubernetesVersion !== '' && !manifest) throw badArgs('--kubernetes-version needs --manifest or --field-managers');
  if ((keysOnly || countOnly) && (manifest || raw)) {
    const flag = keysOnly ? '--keys-only' : '--count-only';
    throw badArgs(`${flag} cannot be combined with --manifest or --raw, which print values`);
  }
  if (countOnly) return { form: 'stored', encryptionConfig };
  if (Number(manifest) + Number(raw) + Number(decode) > 1)
    throw badArgs('only one of --decode, --manifest and --raw can be given');
  if (raw && encryptionConfig !== '')
    throw badArgs('--raw prints a value as it is stored, so it cannot be combined with --encryption-config');
  if (manifest) return { form: 'manifest', isFieldManagers: fieldManagers, kubernetesVersion, encryptionConfig };
  if (raw) return { form: 'raw', isFieldManagers: false, encryptionConfig };
  return valueOptions(flags, given);
}

/** The arguments and flags with which the user selected keys. */
export interface TypedRead {
  /** The `args` of a `TypedRange`. */
  readonly args: readonly string[];
  readonly flags: PrintedFlags;
}

/** Returns the given flags that select keys, so that a suggested command can read the same keys. */
export function readingFlags(flags: Readonly<Record<string, unknown>>, given: ReadonlySet<string>): PrintedFlags {
  const names = ['prefix', 'fromKey', 'namespace', 'kind', 'rev', 'limit', 'encryptionConfig', 'kubernetesVersion'];
  return Object.fromEntries(
    [...names, ...orderFlags]
      .filter((name) => given.has(name))
      .map((name) => [name, typeof flags[name] === 'boolean' ? flags[name] : String(flags[name])]),
  );
}

export const orderFlags = ['order', 'sortBy', 'minCreateRev', 'maxCreateRev', 'minModRev', 'maxModRev'];

export const selectsObjects = (given: ReadonlySet<string>): boolean => given.has('namespace') || given.has('kind');

/**
 * Validates --namespace and --kind. An empty value, as from an unset variable, must not select everything.
 * @param range undefined if the user gave no key or prefix
 * @returns undefined if neither flag is given
 */
export function selectionOf(
  { namespace, kind: kinds }: FlagValues<typeof selectionFlags>,
  given: ReadonlySet<string>,
  range: Selection['range'],
): Selection | undefined {
  if (!selectsObjects(given)) return undefined;
  if (given.has('namespace') && !/^[a-z\d][a-z\d-]*$/.test(namespace)) {
    throw badArgs('--namespace must be the name of one Kubernetes namespace');
  }
  if (kinds.includes('')) throw badArgs('--kind must not be empty');
  const key = range === undefined || range.range_end.length > 0 ? '' : Buffer.from(range.key).toString();
  // Every Kubernetes key contains a slash, so an argument without a slash is an object name, as in kubectl.
  const isName = /^[^/]+$/.test(key);
  return {
    ...(isName ? { range: undefined, name: key } : { range }),
    namespace: namespace === '' ? undefined : namespace,
    kinds,
  };
}

/** As `selectionOf`, and refuses the flags of `get` that cannot be combined with a selection. */
export function objectSelectionOf(
  flags: ObjectFlags,
  given: ReadonlySet<string>,
  range: Selection['range'],
): Selection | undefined {
  const selection = selectionOf(flags, given, range);
  if (selection === undefined) return undefined;
  if ([...orderFlags, 'stream'].some((name) => given.has(name))) {
    throw badArgs('--namespace and --kind cannot be combined with sorting, revision filters or --stream');
  }
  if ((flags.manifest || flags.fieldManagers) && given.has('limit'))
    throw badArgs('--limit would make the manifests incomplete');
  return selection;
}
