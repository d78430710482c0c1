/**
 * Draws conclusions from the file names of other tools' backups. The names matter only if a file's content is
 * inconclusive.
 */
import { seriesOf } from '../../../offline/snapshot/index.ts';
import { asPlainName } from '../files.ts';
import { locateDate, MONTH_NAMES, WEEKDAY_NAMES } from './dates.ts';
import { withoutSummerTime } from './zones.ts';

const PACKED_EXTENSIONS = /(\.(gz|tgz|zip|zst|tar|t?xz|t?bz2?|lz4|age|gpg|pgp|enc|aes|encrypted))+$/i;
const TEXT = /\.(ya?ml|env|conf|json|txt|sh)\b|(^|[^a-z])logs?([^a-z]|$)/i;
const SUBJECT = /etcd|snap|backup|on-demand|\bdb\b/i;

/** Whether this is a temporary name that etcdctl, rclone, a browser, WinSCP or the AWS CLI uses during a download. */
export const isDownload = (name: string): boolean =>
  /\.(part|partial|filepart|tmp|temp|(cr)?download)$|\.(db|gz|zip|zst|xz|bz2)\.(?!\d{8})[\da-f]{8}$/i.test(name);

export const mentionsBackup = (name: string): boolean => SUBJECT.test(name) && !TEXT.test(name);

export const hasSnapshotExtension = (name: string): boolean =>
  /\.(db|snap|snapshot)$|^(db|snapshot|etcd\.backup)$/i.test(withoutPacking(name));

/** Whether a file with this name should be a snapshot, so that any other content counts as damage. */
export function namesSnapshot(name: string): boolean {
  const stem = withoutPacking(name);
  // Only a counter may follow the date. Any other suffix, such as .sha256, marks a companion file.
  return (
    hasSnapshotExtension(name) || (mentionsBackup(stem) && /^([-_.]\d+)*$/.test(stem.slice(locateDate(stem)?.end)))
  );
}

export const namesPackedFile = (name: string): boolean =>
  /\.(gz|tgz|zip|zst|t?xz|t?bz2?|lz4|age)$/i.test(name) && !TEXT.test(name);

/** These extensions are used for ciphers whose output has no header. */
export const namesEncryptedFile = (name: string): boolean => /\.(enc|aes|encrypted)$/i.test(name);

/** Removes the extensions for compression and encryption, so that a file and its packed copy get the same path. */
export const withoutPacking = (path: string): string => asPlainName(path).replace(PACKED_EXTENSIONS, '');

/** Returns the same text for names that differ only in numbers, months and weekdays. */
export const formOf = (name: string): string =>
  seriesOf(asPlainName(name).replace(MONTH_NAMES, '0').replace(WEEKDAY_NAMES, '0'));

/**
 * Returns the same text for paths that differ only in their dates and in the numbers after a date, such as a revision.
 */
export function withoutDates(path: string): string {
  const date = locateDate(path);
  if (date === undefined)
    return path.replace(WEEKDAY_NAMES, '*').replace(/(?<=^|[/\\])20\d\d([-/\\]\d\d)?(?=[/\\])/, '*');
  const rest = path.slice(date.end).replace(/^[^/\\]*/, (end) => seriesOf(end).replace(/-h0(?=-r0)/, ''));
  return `${withoutDates(path.slice(0, date.start))}*${rest}`;
}

/** Returns the same text for all files of one backup job. Names without a date are assumed to differ in a counter. */
export function jobOf(path: string): string {
  const plain = asPlainName(path);
  const undated = withoutDates(plain);
  return withoutSummerTime(undated === plain ? plain.replace(/[^/\\]*$/, seriesOf) : undated);
}

/** Like `jobOf`, but also tells the entries of an archive apart. */
export const jobKeyOf = ({ path, entry = '' }: { path: string; entry?: string | undefined }): string =>
  jobOf(path) + formOf(entry);
