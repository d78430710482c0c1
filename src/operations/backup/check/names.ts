/** What the name of a file says about a backup that another tool has made. The content decides wherever it can. */

const PACKED_EXTENSIONS = /(\.(gz|tgz|zip|zst|tar|xz|bz2|lz4|age|gpg))+$/i;
const TEXT = /\.(ya?ml|env|conf|json|txt|sh)\b|(^|[^a-z])logs?([^a-z]|$)/i;
const SUBJECT = /etcd|snap|backup|on-demand|\bdb\b/i;

/** The temporary names of etcdctl, rclone, browsers, WinSCP and the AWS CLI. */
export const isDownload = (name: string): boolean =>
  /\.(part|partial|filepart|tmp|temp|(cr)?download)$|\.(db|gz|zip|zst)\.(?!\d{8})[\da-f]{8}$/i.test(name);

export const mentionsBackup = (name: string): boolean => SUBJECT.test(name) && !TEXT.test(name);

/** Whether a file of this name should be a snapshot, so that other content is damage. */
export function namesSnapshot(name: string): boolean {
  const stem = name.replace(PACKED_EXTENSIONS, '');
  if (/\.(db|snap|snapshot)$|^(db|snapshot|etcd\.backup)$/i.test(stem)) return true;
  return mentionsBackup(stem) && /\dZ?$/.test(stem) && timeInName(stem) !== undefined;
}

export const namesPackedFile = (name: string): boolean => /\.(gz|tgz|zip|zst|age)$/i.test(name) && !TEXT.test(name);

/** Equal for a file and its compressed or encrypted copy. */
export const withoutPacking = (path: string): string => path.replace(PACKED_EXTENSIONS, '');

const DATE = String.raw`(?<year>20\d\d)(?<separator>[-_./\\]?)(?<month>0[1-9]|1[0-2])\k<separator>(?<day>0[1-9]|[12]\d|3[01])`;
const TIME = String.raw`(?<hour>[01]\d|2[0-3])[-_:.h]?(?<minute>[0-5]\d)(?:[-_:.]?(?<second>[0-5]\d)(?:[._]\d{1,9}(?=[Z+])|\.\d{1,9})?)?`;
const ZONE = String.raw`(?<zone>Z|\+[01]\d:?[0-5]\d|-[01]\d:[0-5]\d|(?<=T[\d:.]+)-[01]\d(?:00|30|45))`;
/** Not after a letter, as the revision in the names of `snapshot save --dir` is. */
const UNIX_TIME = String.raw`(?<![a-zA-Z])(?<unix>1[4-9]\d{8})(?:\d{3}){0,3}`;
const TIMES = new RegExp(String.raw`(?<!\d)(?:${DATE}(?:[-T_ ./\\]?${TIME}${ZONE}?)?|${UNIX_TIME})(?!\d)`, 'g');

/** k0s writes its local time, and always a Z after it. */
const K0S = /k0s_backup_[\d-]+T[\d_]+Z/;

/** Bitnami writes UTC, without a zone. */
const BITNAMI = /(^|[/\\])db-\d{4}-\d\d-\d\d_\d\d-\d\d([./\\]|$)/;

/** How long after the time in its name a backup may have been written. */
const WRITING_MS = 15 * 60_000;

/**
 * The last time in a name, in milliseconds since 1970; for a date alone, the end of that day. A time without a zone is
 * local, unless the file was written at that time in UTC, as by a job in a container. For Bitnami it is the reverse.
 */
export function timeInName(name: string, modifiedMs = Number.NaN): number | undefined {
  const found = [...name.matchAll(TIMES)].at(-1)?.groups;
  if (found === undefined) return undefined;
  const { unix, year, month, day, hour, minute, second = '00', zone } = found;
  if (unix !== undefined) return Number(unix) * 1000;
  const text = `${year}-${month}-${day}T${hour === undefined ? '23:59:59' : `${hour}:${minute}:${second}`}`;
  if (zone !== undefined && !K0S.test(name)) return Date.parse(text + zone.replace(/(\d\d):?(\d\d)/, '$1:$2'));
  const [localMs, utcMs] = [Date.parse(text), Date.parse(`${text}Z`)];
  const [usualMs, otherMs] = BITNAMI.test(name) ? [utcMs, localMs] : [localMs, utcMs];
  // k0s names the archive after it has saved the snapshot.
  const earliestMs = K0S.test(name) ? otherMs - WRITING_MS : otherMs;
  const isOther = modifiedMs < otherMs + WRITING_MS && (hour === undefined || modifiedMs >= earliestMs);
  return isOther ? otherMs : usualMs;
}
