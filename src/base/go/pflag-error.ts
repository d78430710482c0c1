import { messageOf } from '../text/text-error.ts';
import { utf8Encode } from '../text/utf8.ts';
import { quote, quoteRune } from './quote.ts';

/** The kind of error in a flag on the command line. */
export type FlagFault = 'unknown-flag' | 'unknown-shorthand' | 'argument-missing' | 'argument-invalid' | 'bad-syntax';

/** An invalid flag on the command line. The message is identical to pflag's. */
export class FlagError extends Error {
  override readonly name = 'FlagError';
  readonly fault: FlagFault;
  /** The flag as typed, without dashes; for a shorthand, its letter. */
  readonly flag: string;

  /** The value that is invalid; empty for other faults. */
  readonly text: string;

  private constructor(fault: FlagFault, flag: string, message: string, invalid?: { text: string; cause: unknown }) {
    super(message, invalid && { cause: invalid.cause });
    this.text = invalid?.text ?? '';
    this.fault = fault;
    this.flag = flag;
  }

  static unknown(flag: string): FlagError {
    return new FlagError('unknown-flag', flag, `unknown flag: --${flag}`);
  }

  /** @param group the shorthand letters as typed, starting at the unknown letter */
  static unknownShorthand(group: string): FlagError {
    const letter = quoteRune(firstByte(group));
    return new FlagError('unknown-shorthand', group.slice(0, 1), `unknown shorthand flag: ${letter} in -${group}`);
  }

  static argumentMissing(flag: string): FlagError {
    return new FlagError('argument-missing', flag, `flag needs an argument: --${flag}`);
  }

  static shorthandArgumentMissing(group: string): FlagError {
    const letter = quoteRune(firstByte(group));
    return new FlagError('argument-missing', group.slice(0, 1), `flag needs an argument: ${letter} in -${group}`);
  }

  /** @param short the flag's shorthand, which the message includes */
  static argumentInvalid(flag: string, short: string | undefined, text: string, cause: unknown): FlagError {
    const named = short === undefined ? `--${flag}` : `-${short}, --${flag}`;
    const reason = messageOf(cause);
    const message = `invalid argument ${quote(text)} for ${quote(named)} flag: ${reason}`;
    return new FlagError('argument-invalid', flag, message, { text, cause });
  }

  static badSyntax(word: string): FlagError {
    return new FlagError('bad-syntax', word.replace(/^-+/, ''), `bad flag syntax: ${word}`);
  }
}

/** pflag reads shorthands as single bytes, so its message shows the first byte of a multi-byte character. */
function firstByte(group: string): number {
  return utf8Encode(group)[0] ?? 0;
}
