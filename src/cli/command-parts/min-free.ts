/** `--min-free`, which every command takes that saves a snapshot. */
import { badArgs } from '../errors/errors.ts';
import { freeText } from '../flags/index.ts';

export const minFreeFlag = (condition = '') =>
  ({
    minFree: freeText(
      '',
      `${condition}keep disk space free for etcd and for this many more snapshots, such as 2x; 0x lets the disk fill`,
      { empty: 'ignored' },
    ),
  }) as const;

/** Returns undefined if the flag was not given. @throws {CliError} exit code 128 */
export function parseMinFree(text: string): number | undefined {
  if (text === '') return undefined;
  const times = /^(\d{1,6}(?:\.\d+)?)x?$/.exec(text)?.[1];
  if (times === undefined) throw badArgs(`invalid --min-free "${text}": give a number such as 2x`);
  return Number(times);
}

/** The snapshot of `--save-first`. */
export interface SaveFirst {
  readonly saveFirst: string;
  readonly minFree: string;
}

/** @throws {CliError} exit code 128 */
export function checkSaveFirst({ saveFirst, minFree }: SaveFirst): void {
  if (saveFirst === '-') throw badArgs('--save-first needs a filename');
  if (parseMinFree(minFree) !== undefined && saveFirst === '') throw badArgs('--min-free needs --save-first');
}
