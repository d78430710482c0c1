import { nodeFiles } from '../../base/files/node-files.ts';
import { systemClock } from '../../base/index.ts';
import { KeyFile, parsePeriod, saveBackup as save } from '../../operations/backup/index.ts';
import { createInspector } from '../../operations/cluster/index.ts';
import { ANY, BOOLEAN, CALL, check, checkFields, FUNCTION, type Rule } from '../check.ts';
import type { CallOptions, ConnectOptions, Login } from '../options.ts';
import { withCluster } from './access.ts';

/** Where `saveBackup` saves the snapshot, and which older backups it keeps. */
export interface BackupOptions extends CallOptions {
  /** The directory for the backups. It must already exist. */
  readonly directory: string;
  /**
   * Keep the last N backups, all within a time such as `48h`, `30d` or `1y`, and one per day, week or month for N of
   * those. Default: keep all.
   */
  readonly keep?:
    | {
        readonly last?: number | undefined;
        readonly within?: string | undefined;
        readonly daily?: number | undefined;
        readonly weekly?: number | undefined;
        readonly monthly?: number | undefined;
      }
    | undefined;
  /** Compress the backup with gzip. */
  readonly compress?: boolean | undefined;
  /** Compress the backup, and encrypt it with age. After an encrypted backup, a plain backup needs `false`. */
  readonly encrypt?: boolean | undefined;
  /** The path of a file of `age-keygen`. Its first key encrypts, and all its keys open earlier backups. */
  readonly identity?: string | undefined;
  /** The free space that must remain beyond etcd's reserve, as a multiple of the snapshot's size. 0 keeps no reserve. */
  readonly minFree?: number | undefined;
  /** Called for each part of the snapshot that is downloaded. */
  readonly onProgress?: ((progress: { readonly doneBytes: number; readonly totalBytes: number }) => void) | undefined;
  /** Limits the whole operation. Default: none. */
  readonly timeoutMs?: number | undefined;
}

/** The verified snapshot that `saveBackup` has saved. */
export interface SavedBackup {
  /** The file in `directory`. */
  readonly path: string;
  /** The size of the file in bytes. */
  readonly size: number;
  /** The SHA-256 digest of the whole file, in hexadecimal. */
  readonly sha256: string;
  /** The revision of the snapshot. */
  readonly revision: bigint;
  /** The number of keys that exist at that revision. */
  readonly keys: number;
  /** The member that sent the snapshot. */
  readonly endpoint: string;
  /**
   * Whether the backup was proved to contain all committed writes. If false, it may be outdated, and no older backup
   * was removed.
   */
  readonly isCurrent: boolean;
  /** The paths of the older backups that were removed. */
  readonly removed: readonly string[];
  /** Problems that did not prevent the backup, one sentence each. */
  readonly warnings: readonly string[];
}

const PATH: Rule = ['a path', (value) => typeof value === 'string' && value !== ''];
const FACTOR: Rule = ['a number of at least 0', (value) => Number.isFinite(value) && Number(value) >= 0];
const PERIOD: Rule = ['a time such as 48h, 30d or 1y', (value) => typeof value === 'string' && !!parsePeriod(value)];
const KEPT: Rule = ['an integer of at least 0', (value) => Number.isSafeInteger(value) && Number(value) >= 0];

/**
 * Saves and verifies a snapshot, then removes the older backups that `keep` does not retain.
 * If the member has no contact with a quorum, the file is kept, and the call rejects with the reason `outdated`.
 * @param cluster the options of `connect`
 * @throws EtcdError, OperationError, errors of the file system
 * @example
 * const { path } = await saveBackup({ endpoints: 'http://127.0.0.1:2379' }, { directory, keep: { last: 3 } });
 */
export async function saveBackup(
  cluster: ConnectOptions<unknown, Login>,
  options: BackupOptions,
): Promise<SavedBackup> {
  checkFields('options', options, {
    ...CALL,
    directory: ANY,
    keep: ANY,
    minFree: FACTOR,
    compress: BOOLEAN,
    encrypt: BOOLEAN,
    identity: PATH,
    onProgress: FUNCTION,
  });
  const { directory, keep = {}, minFree, compress, encrypt, onProgress } = options;
  check('directory', directory, PATH);
  checkFields('keep', keep, { last: KEPT, within: PERIOD, daily: KEPT, weekly: KEPT, monthly: KEPT });
  if (encrypt) check('identity', options.identity, PATH);
  // The caller would take a plain file for encrypted.
  if (options.identity !== undefined) check('encrypt', encrypt, BOOLEAN);
  const identity = options.identity === undefined ? undefined : new KeyFile(options.identity);
  const within = keep.within === undefined ? undefined : parsePeriod(keep.within);
  const saved = await withCluster(cluster, options, (access, signal, config) =>
    save(
      { access, inspector: createInspector(config), files: nodeFiles, clock: systemClock, signal, onProgress },
      { directory, minFree, compress, encrypt, identity, keep: { ...keep, within } },
    ),
  );
  return { ...saved, warnings: saved.warnings.map(({ text }) => text) };
}
