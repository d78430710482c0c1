/** Hints for arguments that are valid keys, but were probably meant as something else. */
import { nodeFiles } from '../../base/files/node-files.ts';
import {
  attempt,
  correction,
  etcdctl,
  hint,
  type Message,
  prefixRange,
  printable,
  quote,
  rawText,
  type ShellCommand,
  shellWord,
} from '../../base/index.ts';
import { counted } from '../../base/text/plural.ts';
import { hasDigest } from '../../offline/snapshot/source/digest.ts';
import type { Init, RangeRequest } from '../../protocol/wire/index.ts';
import type { Context } from '../program/context.ts';
import { mistypedFlag } from '../flags/typographic-dash.ts';
import { isPersonAtShell, showsRemarks } from '../io/audience.ts';

const [ASTERISK, SLASH] = [0x2a, 0x2f];

/** The count only decides a hint, so errors such as a missing permission give undefined. */
const countKeys = (context: Context, range: Init<RangeRequest>): Promise<bigint | undefined> =>
  context
    .client()
    .then(async ({ kv }) => (await kv.range({ ...range, count_only: true }, context.freshBounds())).count)
    .catch(() => undefined);

/** A flag with a typographic dash has its own warning. A hint would repeat the flag's value, which may be a password. */
const hasDashedFlag = (...words: string[]): boolean => words.some(mistypedFlag);

/**
 * For a key that has matched nothing, tells a person that `*` is a wildcard only with `--glob`.
 * @param command the running command, if it has that flag itself
 */
export function hintAtWildcard(context: Context, key: Uint8Array, command?: 'ls'): void {
  const hint = wildcardHint(context, key, command);
  if (hint !== undefined) context.report(hint);
}

function wildcardHint(context: Context, key: Uint8Array, command?: 'get' | 'del' | 'ls'): Message | undefined {
  if (!key.includes(ASTERISK) || !showsRemarks(context) || hasDashedFlag(rawText(key))) return undefined;
  const matches = {
    get: correction('add --glob', etcdctl`get ${key} --glob`),
    del: correction('add --glob --dry-run --prev-kv', etcdctl`del ${key} --glob --dry-run --prev-kv`),
    ls: correction('add --glob', etcdctl`ls ${key} --glob`),
    other: etcdctl`ls ${key} --glob`,
  }[command ?? 'other'];
  return hint`* is a wildcard only with --glob, where ** also crosses levels. To see the matches: ${matches}`;
}

/** For a request that has matched nothing, returns a hint for a person if its key looks like a pattern, or is a folder of keys. */
export async function missingKeyHint(
  context: Context,
  command: 'get' | 'del',
  { key = new Uint8Array(0), range_end: end, revision = 0n, serializable = false }: Init<RangeRequest>,
): Promise<Message | undefined> {
  if (key.includes(ASTERISK)) return wildcardHint(context, key, command);
  if (end?.length || !isPersonAtShell(context.io)) return undefined;
  const folder = key.at(-1) === SLASH ? key : Buffer.concat([key, Uint8Array.of(SLASH)]);
  const count = await countKeys(context, { ...prefixRange(folder), revision, serializable });
  if (!count) return undefined;
  const keys = counted(count, 'key begins', 'keys begin');
  const finding = `there is no key ${printable(key)}, but ${keys} with ${printable(folder)}`;
  const flags = command === 'del' ? '--prefix --dry-run --prev-kv' : '--prefix';
  const change = folder === key ? `add ${flags}` : `use ${shellWord(folder)} with ${flags}`;
  return hint`${finding}. To see them, ${change}`;
}

/** Returns the hint for a person that several arguments of `get` are not several keys. */
export function rangeHint(context: Context, [first = '', end = '']: readonly string[]): Message | undefined {
  if (!isPersonAtShell(context.io) || hasDashedFlag(first, end)) return undefined;
  return hint`get reads the range from ${quote(first)} to before ${quote(end)}. To read several keys, use --prefix, --glob, or one get for each key`;
}

/** Tells a person how to look into the only folder. The prefix `/registry` selects the folder `/registry/`, not its entries. */
export function hintAtNextLevel(context: Context, folder: Uint8Array): void {
  if (isPersonAtShell(context.io)) context.report(hint`to list the entries of this folder, use ${shellWord(folder)}`);
}

/** Tells a person if the argument of `export` matches no key, and looks like a pattern or the name of an output file. */
export async function hintAtExportArgument(context: Context, prefix: Uint8Array): Promise<void> {
  const path = rawText(prefix);
  if (!/\*|\.\w+$/.test(path) || !isPersonAtShell(context.io) || hasDashedFlag(path)) return;
  if ((await countKeys(context, prefixRange(prefix))) !== 0n) return;
  if (prefix.includes(ASTERISK)) return hintAtWildcard(context, prefix);
  const finding = `no key begins with ${printable(path)}, which export takes as a prefix`;
  context.report(hint`${finding}. To write all keys to that file, use >${shellWord(path)}`);
}

/**
 * Says that a command reads the cluster although its argument names a snapshot. The hint comes before any request,
 * because a user who has a snapshot may have no cluster.
 * @param commandFor returns the command that reads the file
 */
export function hintAtSnapshot(
  context: Context,
  argument: Uint8Array,
  commandFor: (path: string) => ShellCommand,
): void {
  const path = rawText(argument);
  const file = path === '' ? undefined : attempt(() => nodeFiles.stat(path));
  if (file?.kind !== 'file' || !(path.endsWith('.db') || hasDigest(file.size))) return;
  context.report(hint`${printable(path)} is taken as a key of the cluster. To read that file: ${commandFor(path)}`);
}
