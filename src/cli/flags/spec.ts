import { formatDuration, parseBool, parseDuration, parseInt64, parseUint64, quote } from '../../base/index.ts';
import { withoutKeyText } from '../../base/text/key-text.ts';
import { formatCsvLine, parseCsvLine } from './csv.ts';

/**
 * What an empty value means, as in `--flag=$UNSET`.
 * - `meaningful`: it has a documented meaning, or Go's tool accepts it. The command gets it without a remark.
 * - `ignored`: the command runs without this setting, after a warning on stderr.
 * - `refused`: the command does not run, and exits with 128.
 * - `invalid`: it fails like any other wrong or missing value of this flag, with the same message and exit code.
 */
type EmptyValue = 'meaningful' | 'ignored' | 'refused' | 'invalid';

/**
 * Defines one flag. `T` is the type of its value: boolean, string, number (int, and durations in
 * milliseconds), bigint (int64, uint64) or string[] (stringSlice).
 */
export interface FlagSpec<T> {
  /** The name of the type in pflag: bool, string, int, uint, duration, strings. */
  readonly typeName: string;
  readonly default: T;
  /** The default as shown in the help; empty to show none. */
  readonly defaultText: string;
  readonly usage: string;
  readonly short?: string;
  /** Values that shell completion suggests. */
  readonly values?: readonly string[];
  /** What shell completion suggests instead of `values`. Every flag with a value has to declare one of the two. */
  readonly completes?: 'contexts' | 'files' | 'keys' | 'kinds' | 'leases' | 'members' | 'namespaces' | 'nothing';
  /** The value of the flag if it is given without one (`true` for bool). If undefined, a value is required. */
  readonly noValueText?: string;
  /** Every flag in a command tree has to declare this, unless `parse` throws for an empty text. */
  readonly empty?: EmptyValue;
  /** Replaces the usual message of `empty: 'refused'`. */
  readonly emptyError?: string;
  /** With this flag, the command takes its arguments as further values, as after a pattern of the shell. */
  readonly takesFurtherWords?: boolean;
  /** Converts text to a value. Throws an Error with Go's message if the text is invalid. */
  parse(text: string): T;
  /** Combines the values of a repeated flag. If undefined, the last value is used. */
  join?(earlier: T, later: T): T;
}

/** A command's flags by camel-case name: `printValueOnly` defines `--print-value-only`. */
export type FlagSpecs = Readonly<Record<string, FlagSpec<unknown>>>;

/** The values of a `FlagSpecs` record, with the same keys. */
export type FlagValues<Specs extends FlagSpecs> = {
  readonly [Name in keyof Specs]: Specs[Name] extends FlagSpec<infer T> ? T : never;
};

type Extra = Pick<FlagSpec<unknown>, 'short' | 'values' | 'completes' | 'empty' | 'emptyError' | 'takesFurtherWords'>;

const spec = <T>(
  typeName: string,
  value: T,
  defaultText: string,
  usage: string,
  parse: (text: string) => T,
  extra: Extra = {},
): FlagSpec<T> => ({
  typeName,
  default: value,
  defaultText,
  usage,
  parse,
  // Only the flag's author knows what a text stands for.
  ...(!typeName.startsWith('string') && { completes: 'nothing' }),
  ...extra,
});

export const bool = (value: boolean, usage: string, extra?: Extra): FlagSpec<boolean> => ({
  ...spec('bool', value, value ? 'true' : '', usage, parseBool, extra),
  noValueText: 'true',
});

export const string = (value: string, usage: string, extra?: Extra): FlagSpec<string> =>
  spec('string', value, value === '' ? '' : quote(value), usage, (text) => text, extra);

/** A text for which the shell has nothing to suggest, such as a password or a new name. */
export const freeText = (value: string, usage: string, extra?: Extra): FlagSpec<string> =>
  string(value, usage, { completes: 'nothing', ...extra });

export const filePath = (usage: string, extra?: Extra): FlagSpec<string> =>
  string('', usage, { completes: 'files', ...extra });

/** A flag that a user might repeat to mean both values. Taking the last value would silently drop the first. */
export const singleString = (usage: string, extra?: Extra): FlagSpec<string> => ({
  ...string('', usage, extra),
  join: onlyOnce,
});

export function onlyOnce(earlier: string, later: string): string {
  if (earlier !== '' && earlier !== later) throw new Error('the flag takes only one value, and is given twice');
  return later;
}

/** One value for each time that the flag is given. A value may have commas. An empty value makes the whole list empty. */
export const stringArray = (usage: string, extra?: Extra): FlagSpec<readonly string[]> => ({
  ...spec<readonly string[]>('stringArray', [], '', usage, (text) => (text === '' ? [] : [text]), extra),
  join: (earlier, later) => (earlier.length === 0 || later.length === 0 ? [] : [...earlier, ...later]),
});

/** The path of a file that may hold a private key. */
export const credentialFile = (usage: string, extra: Extra): FlagSpec<string> =>
  spec('string', '', '', usage, withoutKeyText, { completes: 'files', ...extra });

/** Go's int. Values outside the safe integer range of JavaScript are clamped. */
export const int = (value: number, usage: string, extra?: Extra): FlagSpec<number> =>
  spec('int', value, numberText(value), usage, (text) => toSafe(parseInt64(text, 0)), extra);

export const uint = (value: number, usage: string, extra?: Extra): FlagSpec<number> =>
  spec('uint', value, numberText(value), usage, (text) => toSafe(parseUint64(text, 0)), extra);

export const int64 = (value: bigint, usage: string, extra?: Extra): FlagSpec<bigint> =>
  spec('int', value, numberText(value), usage, (text) => parseInt64(text, 0), extra);

export const uint64 = (value: bigint, usage: string, extra?: Extra): FlagSpec<bigint> =>
  spec('uint', value, numberText(value), usage, (text) => parseUint64(text, 0), extra);

/** A duration in Go's notation, converted to milliseconds. */
export const duration = (defaultValue: string, usage: string, extra?: Extra): FlagSpec<number> => {
  const nanoseconds = parseDuration(defaultValue);
  const defaultText = nanoseconds === 0n ? '' : formatDuration(nanoseconds);
  return spec('duration', toMs(defaultValue), defaultText, usage, toMs, extra);
};

/** A comma-separated list. Repeating the flag appends to the list. */
export const stringSlice = (value: readonly string[], usage: string, extra?: Extra): FlagSpec<readonly string[]> => ({
  ...spec<readonly string[]>(
    'strings',
    value,
    value.length > 0 ? `[${formatCsvLine(value)}]` : '',
    usage,
    parseCsvLine,
    extra,
  ),
  join: (earlier, later) => [...earlier, ...later],
});

const numberText = (value: number | bigint): string => (value === 0 || value === 0n ? '' : String(value));
const toMs = (text: string): number => Number(parseDuration(text)) / 1e6;

/** Clamps to the safe integer range. For these flags, larger values make no practical difference. */
function toSafe(value: bigint): number {
  const largest = BigInt(Number.MAX_SAFE_INTEGER);
  return Number(value > largest ? largest : value < -largest ? -largest : value);
}
