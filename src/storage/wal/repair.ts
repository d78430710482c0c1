import { readFully, writeFully } from '../../base/files/read-write.ts';
import { type FileSystem, type LogSink, workError } from '../../base/index.ts';
import { WalError } from './errors.ts';
import { listSegments, type Segments } from './names.ts';
import { RecordReader, type TornTail } from './record-reader.ts';
import { RecordType } from './records.ts';

const COPY_BYTES = 1024 * 1024;
const TYPES: ReadonlySet<number> = new Set(Object.values(RecordType));

export interface Repair {
  readonly torn: TornTail;
  /** The copy of the segment from before the repair. */
  readonly brokenPath: string;
}

/**
 * Repairs a log whose last record was cut short by a crash: copies the last segment to `<segment>.broken` (or
 * `.broken-2` and so on if that exists), then truncates the segment before the record. No acknowledged data is lost,
 * because a write is acknowledged only after it is durable. Returns undefined if there is nothing to repair. For any
 * other damage it throws `corrupt` and does not change the log.
 */
export function repairLog(files: FileSystem, directory: string, log: LogSink = () => {}): Repair | undefined {
  const segments = listSegments(files, directory);
  const last = segments.at(-1) ?? segments[0];
  log({ level: 'info', message: 'repairing', fields: { path: last.path } });
  try {
    const { torn, hasStart } = readToEnd(files, last);
    if (!torn) return undefined;
    if (torn.offset === 0 && segments.length === 1)
      throw new WalError('corrupt', 'wal: no whole record in the log', torn);
    if (!hasStart) throw new WalError('corrupt', 'wal: the first records of the log are damaged', torn);
    const brokenPath = freePath(files, `${last.path}.broken`);
    cutOff(files, directory, torn, brokenPath);
    log({ level: 'info', message: 'repaired', fields: { path: last.path, error: 'unexpected EOF' } });
    return { torn, brokenPath };
  } catch (error) {
    throw workError(error);
  }
}

function readToEnd(files: FileSystem, segment: Segments[number]): { torn: TornTail | undefined; hasStart: boolean } {
  using reader = new RecordReader(files, [segment]);
  // The first segment gets its name only when its snapshot record is durable, so no crash can tear it before that.
  let hasStart = segment.sequence > 0n;
  for (let record = reader.next(); record; record = reader.next()) {
    // The checksum does not cover the type. After such a record, the rest of the log may only look torn.
    if (!TYPES.has(record.type)) throw new WalError('corrupt', `unexpected block type ${record.type}`, record.position);
    hasStart ||= record.type === RecordType.SNAPSHOT;
  }
  return { torn: reader.tornTail, hasStart };
}

function freePath(files: FileSystem, path: string): string {
  if (!files.stat(path)) return path;
  let n = 2;
  while (files.stat(`${path}-${n}`)) n++;
  return `${path}-${n}`;
}

function cutOff(files: FileSystem, directory: string, torn: TornTail, brokenPath: string): void {
  using segment = files.open(torn.path, 'update');
  {
    using copy = files.open(brokenPath, 'create');
    const chunk = new Uint8Array(COPY_BYTES);
    for (let at = 0, count = 0; (count = readFully(segment, chunk, at)) > 0; at += count) {
      writeFully(copy, chunk.subarray(0, count), at);
    }
    copy.fsync();
  }
  // The copy's directory entry must be durable before the original changes.
  files.syncDirectory(directory);
  segment.truncate(torn.offset);
  segment.fsync();
}
