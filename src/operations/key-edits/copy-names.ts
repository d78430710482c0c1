/** What the source and the target of a copy or a move mean, and the hints if they cannot be meant as typed. */
import {
  correction,
  type Detail,
  etcdctl,
  explained,
  hasPrefix,
  hint,
  type Message,
  prefixRange,
  printable,
  type PrintedFlags,
  type ShellCommand,
  warning,
} from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { asFolder, baseName, isFolder, type KeyReader } from '../keys/index.ts';

export interface CopyOptions {
  readonly source: Uint8Array;
  readonly target: Uint8Array;
  /** Whether `source` and `target` are prefixes. */
  readonly isPrefix: boolean;
  /** Whether the transaction that writes a target also deletes its source. */
  readonly isMove: boolean;
  readonly ifExists: 'fail' | 'skip' | 'replace';
  readonly dryRun: boolean;
  /** Further flags that a suggested command repeats. */
  readonly otherFlags?: PrintedFlags;
}

export function copyCommand(options: CopyOptions): ShellCommand {
  const { source, target, isPrefix: prefix, isMove, ifExists, dryRun, otherFlags } = options;
  const flags = { prefix, ifExists: ifExists === 'fail' ? undefined : ifExists, ...otherFlags, dryRun };
  return isMove ? etcdctl`mv ${source} ${target} ${{ ...flags }}` : etcdctl`cp ${source} ${target} ${{ ...flags }}`;
}

export const asFolders = (options: CopyOptions): CopyOptions => ({
  ...options,
  source: asFolder(options.source),
  target: asFolder(options.target),
  isPrefix: true,
});

/** As in Unix, a single key keeps its name in a target that is a folder. Returns undefined in all other cases. */
export const targetInFolder = ({ source, target, isPrefix }: CopyOptions): Uint8Array | undefined =>
  isPrefix || isFolder(source) || !isFolder(target) ? undefined : Buffer.concat([target, baseName(source)]);

const overlaps = ({ source, target }: CopyOptions): boolean => hasPrefix(target, source) || hasPrefix(source, target);

/** @throws OperationError `overlap` */
export function requireSeparate(options: CopyOptions): void {
  const { source, target, isPrefix } = options;
  if (!overlaps(options)) return;
  if (source.length === target.length)
    throw new OperationError('overlap', 'the source and the target are the same: nothing was changed');
  if (!isPrefix) return;
  const [longer, shorter] = target.length > source.length ? [target, source] : [source, target];
  const folders = asFolders(options);
  throw new OperationError('overlap', 'the prefixes overlap: nothing was changed', {
    details: [
      `the keys that begin with "${printable(longer)}" also begin with "${printable(shorter)}"`,
      overlaps(folders)
        ? hint`take two steps through a third prefix`
        : hint`to treat the prefixes as folders: ${correction('end both with a slash', copyCommand(folders))}`,
    ],
  });
}

/** The count only decides a hint, so it is 0 if the user may not read the range. */
const countUnder = (reader: KeyReader, prefix: Uint8Array): Promise<bigint> =>
  reader.range({ ...prefixRange(prefix), count_only: true }).then(
    ({ count }) => count,
    () => 0n,
  );

const folderHint = (options: CopyOptions): Message =>
  hint`for the keys in that folder: ${correction('end both names with a slash, and add --prefix', copyCommand(asFolders(options)))}`;

export async function missingSource(reader: KeyReader, options: CopyOptions): Promise<OperationError> {
  const { source, isPrefix } = options;
  const what = isPrefix ? `no key begins with ${printable(source)}` : `there is no key ${printable(source)}`;
  const details = isPrefix ? [] : await prefixHints(reader, options);
  return new OperationError('missing-source', `${what}: nothing was changed`, { details });
}

async function prefixHints(reader: KeyReader, options: CopyOptions): Promise<Detail[]> {
  if ((await countUnder(reader, asFolder(options.source))) > 0n) return [folderHint(options)];
  if ((await countUnder(reader, options.source)) === 0n) return [];
  return [
    hint`for the keys that begin with it: ${correction('add --prefix', copyCommand({ ...options, isPrefix: true }))}`,
  ];
}

/** Warns if the source is an existing single key that looks like a folder, and other keys lie below it. */
export async function folderKeyWarning(reader: KeyReader, options: CopyOptions): Promise<Message | undefined> {
  const { source, isPrefix } = options;
  const below = isPrefix || !isFolder(source) ? 0n : (await countUnder(reader, source)) - 1n;
  if (below <= 0n) return undefined;
  const oneKey = warning`without --prefix, ${printable(source)} is one key. The keys below it are left alone: ${below}`;
  return explained(oneKey, [folderHint(options)]);
}
