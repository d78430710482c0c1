import type { BackupOptions, DownloadOptions } from '../../../operations/backup/index.ts';
import { only } from '../../command-parts/arguments.ts';
import { identityFlag } from '../../command-parts/lock-flags.ts';
import { minFreeFlag, parseMinFree } from '../../command-parts/min-free.ts';
import { quietFlag } from '../../command-parts/quiet-flag.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, type FlagValues, singleString } from '../../flags/index.ts';
import type { Arguments } from '../../program/command.ts';
import { keepFlags, retentionOf } from './keep-flags.ts';

export const flags = {
  dir: singleString('save a verified, dated file in this folder, which must exist', {
    completes: 'files',
    empty: 'refused',
  }),
  ...keepFlags,
  compress: bool(false, 'compress the snapshot with gzip'),
  encrypt: bool(false, 'compress the snapshot, and encrypt it with the key of --identity'),
  identity: {
    ...identityFlag.identity,
    usage: 'key file from age-keygen; its first key encrypts, and all its keys open earlier backups',
  },
  ...minFreeFlag(),
  skipExisting: bool(false, 'if the file exists, keep it and save nothing'),
  ...quietFlag,
} as const;

export interface Options {
  /** A file name, or `-` for stdout; empty with --dir. */
  readonly path: string;
  readonly backup: BackupOptions | undefined;
  readonly skipExisting: boolean;
  readonly download: DownloadOptions;
}

function packingOf({ compress, encrypt }: FlagValues<typeof flags>, given: ReadonlySet<string>) {
  // The user would take a plain file for encrypted.
  if (given.has('identity') && !given.has('encrypt')) throw badArgs('--identity needs --encrypt');
  return { compress: compress || encrypt, encrypt: given.has('encrypt') ? encrypt : undefined };
}

function backupOptions(values: FlagValues<typeof flags>, given: ReadonlySet<string>): BackupOptions | undefined {
  if (!given.has('dir')) {
    if (Object.keys(keepFlags).some((name) => given.has(name))) throw badArgs('the --keep flags need --dir');
    return undefined;
  }
  const { dir: directory, minFree } = values;
  return { directory, minFree: parseMinFree(minFree), keep: retentionOf(values), ...packingOf(values, given) };
}

export function options(values: FlagValues<typeof flags>, parsed: Arguments): Options {
  const backup = backupOptions(values, parsed.given);
  if (backup !== undefined && parsed.args.length > 0) throw badArgs('snapshot save takes either a filename or --dir');
  const path = backup === undefined ? only(parsed, 'snapshot save expects one argument <filename>') : '';
  const { skipExisting } = values;
  if (skipExisting && (path === '' || path === '-')) throw badArgs('--skip-existing needs a filename');
  return {
    path,
    backup,
    skipExisting,
    download: {
      ...packingOf(values, parsed.given),
      minFree: parseMinFree(values.minFree),
      isNameFinal: skipExisting,
    },
  };
}
