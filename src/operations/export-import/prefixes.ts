/** Selects and renames the keys of an input. `import` and the test clusters share this, so that one file gives the same keys. */
import { hasPrefix, hint, quote } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';

export interface Prefixes<Text = Uint8Array> {
  /** Only the keys with this prefix are taken. */
  readonly fromPrefix: Text;
  /** Replaces `fromPrefix`. */
  readonly toPrefix: Text;
}

interface GivenPrefixes extends Partial<Prefixes<string | undefined>> {
  readonly flatten?: boolean | undefined;
}

export function prefixesOf({ flatten, fromPrefix = '', toPrefix = fromPrefix }: GivenPrefixes): Prefixes<string> {
  // Flattened keys begin with a slash, which a prefix such as /app/ must not double.
  return { fromPrefix: fromPrefix || (flatten && toPrefix.endsWith('/') ? '/' : ''), toPrefix };
}

/** Returns undefined for a key that is left out. @throws OperationError `invalid-prefix` */
export function renamedKey(key: Uint8Array, { fromPrefix, toPrefix }: Prefixes): Uint8Array | undefined {
  if (!hasPrefix(key, fromPrefix)) return undefined;
  const renamed = Buffer.concat([toPrefix, key.subarray(fromPrefix.length)]);
  if (renamed.length > 0) return renamed;
  const problem = `the key ${quote(key)} would be empty without its prefix: nothing was imported`;
  throw new OperationError('invalid-prefix', problem, { details: [hint`give --to-prefix=PREFIX`] });
}

/** @param count the number of keys that were taken. @throws OperationError `invalid-prefix` */
export function requireSelected(count: number, { fromPrefix }: Prefixes): void {
  if (count === 0 && fromPrefix.length > 0)
    throw new OperationError('invalid-prefix', `no key of the export begins with ${quote(fromPrefix)}`);
}
