import { advice, type Advice, etcdutl, isError } from '../../base/index.ts';

/**
 * Suggests a fix for a failure of an offline command, based on the error's `fault` or `code`.
 * Errors are matched by name, so that the storage modules need not be loaded to report an unrelated
 * failure.
 */
export function offlineHints(error: unknown): Advice[] {
  const known = hints();
  for (let at = error; isError(at); at = at.cause) {
    const hint = known[at.name] && (ownHint(at) ?? known[at.name]?.[keyOf(at)]);
    if (hint !== undefined) return [advice`hint: ${hint}`];
  }
  return [];
}

/** Returns the error's `fault` if it indicates a damaged file, for which `damageHint` has advice. */
export function damageOf(error: unknown): string | undefined {
  for (let at = error; isError(at); at = at.cause) {
    const fault = textOf(at, 'fault') ?? '';
    if (ownHint(at) !== undefined) return undefined;
    if (at.name === 'DecodeError') return 'corrupt';
    if (DAMAGES[at.name]?.includes(fault)) return fault;
  }
  return undefined;
}

const DAMAGES: Readonly<Record<string, readonly string[]>> = {
  SnapshotError: ['digest-missing', 'digest-wrong', 'archive'],
  BboltError: ['invalid', 'checksum', 'truncated', 'corrupt'],
  WalError: ['corrupt', 'gap', 'metadata-conflict', 'snapshot-missing', 'snapshot-mismatch'],
};

const ownHint = (error: Error & { readonly hint?: Advice }): Advice | undefined => error.hint;

const keyOf = (error: Error): string => textOf(error, 'fault') ?? textOf(error, 'code') ?? '';

function textOf(error: Error, field: string): string | undefined {
  const value: unknown = Reflect.get(error, field);
  return typeof value === 'string' ? value : undefined;
}

/**
 * The hints below are used only if the damaged snapshot came from a pipe. They suggest saving it to a file first,
 * because a pipe cannot be salvaged.
 */
const fromFile = (): Advice =>
  advice`save it to a file and recover its data: ${etcdutl`salvage FILE --output=salvaged.db`}`;
const anotherCopy = (): Advice =>
  advice`it was cut short or damaged after it was written; use another copy of it, or ${fromFile()}`;

const hints = (): Readonly<Record<string, Readonly<Record<string, Advice>>>> => ({
  SnapshotError: {
    'digest-missing': advice`it was cut short, or is a database copied from a data directory, which lacks the last writes in the log; accept a copied database with --skip-hash-check, or ${fromFile()}`,
    'digest-wrong': advice`it was damaged after it was written; use another copy of it, accept it anyway with --skip-hash-check, or ${fromFile()}`,
    archive: anotherCopy(),
    exists:
      'a restore creates new directories: move the existing directory away (--as=NAME with --replace does that), or choose another path with --data-dir=DIR or --wal-dir=DIR',
  },
  BboltError: {
    invalid: 'give a snapshot, or member/snap/db of a data directory; if it is encrypted or encoded, decode it first',
    'version-mismatch': 'this is a bbolt database, but in a format version that no etcd writes',
    checksum: anotherCopy(),
    truncated: anotherCopy(),
    corrupt: anotherCopy(),
  },
  WalError: {
    torn: 'the member was stopped in the middle of a write: start etcd on the directory once, which repairs its log',
  },
  FileError: {
    EWOULDBLOCK:
      "stop that process, or wait longer with etcdutl's --timeout=DURATION; if the member is running, take a snapshot of it instead",
    ENOSPC: 'free disk space, or choose another directory',
  },
});
