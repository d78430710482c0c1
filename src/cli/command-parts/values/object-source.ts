import { type KeyRange, type PrintedFlags, type ShellCommand } from '../../../base/index.ts';
import type { ReadVersions } from '../../../operations/history/index.ts';
import type { Selection } from '../../../operations/objects/index.ts';
import type { KeySource } from '../../../operations/source/index.ts';
import type { ResponseHeader } from '../../../protocol/wire/index.ts';
import type { ValueOptions } from './flags.ts';
import type { PrintRange } from './print.ts';

/** A cluster or a snapshot. */
export interface ObjectSource {
  readonly store: KeySource;
  /** The current state of the cluster, if `store` is an earlier revision of it. */
  readonly current: KeySource | undefined;
  readonly isSnapshot: boolean;
  /** The revision of `store`, or 0 for the latest. */
  readonly revision: bigint;
  /** The range that `readRange` reads. */
  readonly range: KeyRange;
  /** Reads the history, also beyond `revision`. */
  readonly versions: ReadVersions;
  /** Returns the command line that reads the same objects again. `form` holds the flags that choose its output form. */
  command(form: PrintedFlags): ShellCommand;
  /** The response header to print with the keys that were read from `store`. */
  header(): ResponseHeader | undefined;
  /** Reads the command's range as a plain `get` does. */
  readRange(receive: PrintRange): Promise<unknown>;
}

export interface ObjectOptions {
  readonly selection: Selection | undefined;
  readonly values: ValueOptions;
  readonly limit: bigint;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
  readonly valueOnly: boolean;
}
