import { etcdutl } from '../base/index.ts';
import { SPOOL_PREFIX } from '../snapshot/source/spool-prefix.ts';

/**
 * Suggests a fix for a failure of an offline command, based on the error's `fault` or `code`.
 * Errors are matched by name, so that the storage modules need not be loaded to report an unrelated
 * failure.
 * @param file the snapshot or data directory that the command read, if that is known
 */
export function offlineHints(error: unknown, file?: string): string[] {
  const hints = hintsFor(file);
  for (let at = error; at instanceof Error; at = at.cause) {
    const hint = hints[at.name] && (textOf(at, 'hint') ?? hints[at.name]?.[keyOf(at)]);
    if (hint !== undefined) return [`hint: ${hint}`];
  }
  return [];
}

function keyOf(error: Error): string {
  const key = textOf(error, 'fault') ?? textOf(error, 'code') ?? '';
  return key === 'ENOSPC' && textOf(error, 'path')?.includes(SPOOL_PREFIX) ? 'ENOSPC of a spool' : key;
}

function textOf(error: Error, field: string): string | undefined {
  const value: unknown = Reflect.get(error, field);
  return typeof value === 'string' ? value : undefined;
}

/** Stdin and pipes cannot be read again. */
export const salvageCommand = (file = '-'): string =>
  etcdutl`salvage ${/^(-$|\/dev\/|\/proc\/)/.test(file) ? 'FILE' : file} --output=salvaged.db`;

function hintsFor(file: string | undefined): Readonly<Record<string, Readonly<Record<string, string>>>> {
  const salvage = salvageCommand(file);
  const damaged = 'the file was cut short or damaged after it was written: use another copy of it';
  const anotherCopy = `${damaged}, or recover its data: ${salvage}`;
  const damagedLog = `to see what can be done: ${etcdutl`inspect ${file ?? 'DATA-DIR'}`}`;
  return {
    SnapshotError: {
      'digest-missing': `the file was cut short, or is a database copied from a data directory, which lacks the last writes in the log: accept a copied database with --skip-hash-check, or recover its data: ${salvage}`,
      'digest-wrong': `${damaged}, or take it as it is with --skip-hash-check, or recover its data: ${salvage}`,
      exists:
        'a restore makes new directories: move the old one away (--replace does, with --as), or name another with --data-dir or --wal-dir',
    },
    BboltError: {
      invalid: `give a file that snapshot save wrote, or member/snap/db of a data directory; if it is one, recover its data: ${salvage}`,
      'version-mismatch': 'this is a database of bbolt, but of a format that no etcd writes',
      checksum: anotherCopy,
      truncated: anotherCopy,
      corrupt: anotherCopy,
    },
    WalError: {
      torn: 'the member was stopped while it wrote: start etcd on the directory once, which repairs its log',
      corrupt: damagedLog,
      gap: damagedLog,
      'metadata-conflict': damagedLog,
      'snapshot-missing': damagedLog,
      'snapshot-mismatch': damagedLog,
    },
    FileError: {
      EWOULDBLOCK: "stop that process, or wait longer with etcdutl's --timeout; of a member that runs, take a snapshot",
      ENOSPC: 'free disk space, or choose another directory',
      'ENOSPC of a spool': 'a snapshot from stdin needs a temporary file: set TMPDIR to a directory with enough space',
    },
  };
}
