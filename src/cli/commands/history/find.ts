/** Reads the history of a range, or of a selection of Kubernetes objects. */
import { type KeyRange, prefixRange } from '../../../base/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { ClientError } from '../../../client/index.ts';
import type { EncryptionConfig } from '../../../ecosystem/kubernetes/index.ts';
import type { HistoryOptions, KeyHistory } from '../../../operations/history/index.ts';
import { keyFilterOf, type Selection } from '../../../operations/objects/index.ts';
import type { KeySource } from '../../../operations/source/index.ts';
import type { ValueOptions } from '../../command-parts/values/flags.ts';

export interface Options extends Pick<HistoryOptions, 'limit' | 'spool'> {
  readonly range: KeyRange;
  /** If it is set, it replaces `range`. */
  readonly selection: Selection | undefined;
  readonly fromRevision: bigint;
  readonly isDiff: boolean;
  readonly keysOnly: boolean;
  readonly showsManagers: boolean;
  readonly values: ValueOptions;
}

export interface Found extends KeyHistory {
  /** Whether the key has no history, but is the prefix of other keys. */
  readonly isOnlyPrefix: boolean;
  readonly unknownKinds: readonly string[];
}

export async function findHistory(
  source: KeySource,
  options: Options & HistoryOptions,
  encryption: EncryptionConfig | undefined,
): Promise<Found> {
  const { range, selection } = options;
  if (selection === undefined) {
    const history = await source.history(range, options);
    // With --rev, an empty history does not show that the key is missing.
    const isMissingKey = history.events.length === 0 && range.range_end.length === 0 && options.fromRevision === 0n;
    return { ...history, isOnlyPrefix: isMissingKey && (await hasKeysBelow(source, range.key)), unknownKinds: [] };
  }
  const filter = await keyFilterOf(source, selection, encryption);
  const history = await source.history(filter.range, { ...options, matches: filter.matches });
  return { ...history, isOnlyPrefix: false, unknownKinds: filter.unknownKinds() };
}

/**
 * Whether keys with this prefix exist or once existed. This only decides a hint, so errors such as a missing permission
 * are ignored.
 */
async function hasKeysBelow(source: KeySource, prefix: Uint8Array): Promise<boolean> {
  const range = prefixRange(prefix);
  try {
    for await (const [first] of source.scan(range, true)) if (first !== undefined) return true;
    return (await source.history(range, { limit: 1, withPrevious: false })).events.length > 0;
  } catch (error) {
    if (error instanceof ClientError || error instanceof OperationError) return false;
    throw error;
  }
}
