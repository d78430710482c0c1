import { etcdctl, explained, hint, prefixRange, TextError, warning } from '../../../base/index.ts';
import { counted } from '../../../base/text/plural.ts';
import {
  compilePattern,
  type Pattern,
  searchKeys,
  type SearchOptions,
  type SelectedKey,
} from '../../../operations/search/index.ts';
import { hintAtSnapshot, hintAtWildcard } from '../../command-parts/argument-hints.ts';
import { groupFlags } from '../../command-parts/key-reading.ts';
import { keyBytes } from '../../command-parts/ranges.ts';
import { defineTwins, type Origin, withKeySource, withListPrinter } from '../../command-parts/twins.ts';
import { readEncryptionConfig } from '../../command-parts/values/encryption-config.ts';
import { valueFlags } from '../../command-parts/values/flags.ts';
import { UndecryptedValues } from '../../command-parts/values/undecrypted.ts';
import { badArgs, commandError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { bool, type FlagValues } from '../../flags/index.ts';
import type { Context } from '../../program/context.ts';
import { countReport, selectedReport } from './report.ts';

const flags = {
  fixedStrings: bool(false, 'take the pattern as plain text', { short: 'F' }),
  ignoreCase: bool(false, 'ignore the case of letters', { short: 'i' }),
  wordRegexp: bool(false, 'match only whole words'),
  filesWithMatches: bool(false, 'print only the keys that have a match', { short: 'l' }),
  filesWithoutMatch: bool(false, 'print only the keys that have no match', { short: 'L' }),
  count: bool(false, 'print only the number of selected keys', { short: 'c' }),
  raw: bool(false, 'search the stored bytes as one line, without decoding or decrypting them'),
  encryptionConfig: valueFlags.encryptionConfig,
  rev: groupFlags.rev,
} as const;

interface Options extends Pick<SearchOptions, 'pattern' | 'isRaw' | 'selects'> {
  readonly prefix: Uint8Array;
  readonly counts: boolean;
  readonly encryptionConfig: string;
  readonly revision: bigint;
}

function patternOf(text: string, { fixedStrings, ignoreCase, wordRegexp }: FlagValues<typeof flags>): Pattern {
  try {
    return compilePattern(text, { isFixed: fixedStrings, ignoresCase: ignoreCase, isWord: wordRegexp });
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    throw badArgs(`invalid pattern: ${error.message}`, [
      hint`a pattern has the syntax of RE2. To search for the text as it is, add -F`,
    ]);
  }
}

/** Prints the keys as they are found, and returns their number. */
function printKeys(context: Context, options: Options & Origin, pages: AsyncIterable<SelectedKey[]>): Promise<number> {
  return withListPrinter(context, options, async (print) => {
    // The widest cell determines the width of a table's column.
    const isTable = context.settings.format === 'table';
    const held: SelectedKey[][] = [];
    let count = 0;
    for await (const keys of pages) {
      count += keys.length;
      if (options.counts) continue;
      if (isTable) held.push(keys);
      else await print(selectedReport(keys));
    }
    if (options.counts) await print(countReport(count));
    else if (isTable) await print(selectedReport(held.flat()));
    return count;
  });
}

async function run(context: Context, options: Options & Origin): Promise<number> {
  const { prefix, path, selects } = options;
  if (path === undefined) hintAtSnapshot(context, prefix, (file) => etcdctl`snapshot grep ${file} PATTERN`);
  const range = prefixRange(prefix);
  const encryption = await readEncryptionConfig(options.encryptionConfig);
  const undecrypted = new UndecryptedValues();
  const tally = { keys: 0, partlyDecoded: 0 };
  const search = { ...options, range, encryption, tally, onUndecrypted: undecrypted.add };
  const count = await withKeySource(context, { ...options, range }, (source) =>
    printKeys(context, options, searchKeys(source, search)),
  );
  if (undecrypted.count > 0) {
    const text = `the search is incomplete: ${undecrypted.text}`;
    // A match is certain anyway, but "none", a list of keys and a number would be taken for the whole answer.
    if (count === 0 || selects !== 'lines') throw commandError(text, undecrypted.details);
    context.report(explained(warning`${text}`, undecrypted.details));
  }
  if (tally.partlyDecoded > 0 && (count === 0 || selects !== 'lines')) {
    const objects = counted(tally.partlyDecoded, 'object');
    context.report(warning`the unknown fields of ${objects} were searched as bytes, without their names`);
  }
  // The prefix is not repeated, because it is the pattern if the user has swapped the two, and may then be a password.
  if (tally.keys === 0 && prefix.length > 0)
    context.report(warning`no key begins with the prefix. The pattern comes first, and the prefix after it`);
  if (count === 0 && path === undefined) hintAtWildcard(context, prefix);
  return count > 0 ? ExitCode.Success : ExitCode.ConditionFalse;
}

export const { command, snapshotCommand } = defineTwins({
  name: 'grep',
  argument: 'pattern',
  flags,
  prints: () => ['report'],
  options(prefix, values, { args: [pattern = ''] }): Options {
    const { filesWithMatches, filesWithoutMatch, count, raw, encryptionConfig, rev } = values;
    if (filesWithMatches && filesWithoutMatch) throw badArgs('-l and -L cannot be set at the same time, choose one');
    if (raw && encryptionConfig !== '')
      throw badArgs('--raw searches values as they are stored, so it cannot be combined with --encryption-config');
    return {
      pattern: patternOf(pattern, values),
      prefix: keyBytes(prefix),
      isRaw: raw,
      selects: filesWithoutMatch ? 'others' : filesWithMatches || count ? 'matching' : 'lines',
      counts: count,
      encryptionConfig,
      revision: rev > 0n ? rev : 0n,
    };
  },
  run,
});
