import { type Clock, type File, type FileSystem, secondsSince } from '../../../base/index.ts';
import type { Metrics } from '../../metrics/index.ts';
import { isLogFileName } from '../../../storage/schema/index.ts';

type Syncs =
  'etcd_disk_wal_fsync_duration_seconds' | 'etcd_snap_fsync_duration_seconds' | 'etcd_snap_db_fsync_duration_seconds';

/** The temporary file of a database snapshot from another member. */
const IMAGE = /[/\\]tmp[0-9a-f]+$/;

/**
 * Returns a file system that measures writes and syncs of the log and the snapshots for etcd's disk metrics.
 * @param inner must have its methods as own properties, as `nodeFiles` has
 */
export function measuredFiles(inner: FileSystem, clock: Clock, metrics: Metrics): FileSystem {
  return {
    ...inner,
    open(path, mode) {
      const file = inner.open(path, mode);
      if (isLogFileName(path)) return measured(file, 'etcd_disk_wal_fsync_duration_seconds', true);
      if (/\.snap(\.tmp)?$/.test(path)) return measured(file, 'etcd_snap_fsync_duration_seconds', false);
      return IMAGE.test(path) ? measured(file, 'etcd_snap_db_fsync_duration_seconds', false) : file;
    },
  };

  function measured(file: File, syncs: Syncs, isLog: boolean): File {
    const wrote = (sinceMs: number, bytes: number): number => {
      if (isLog) metrics.observe('etcd_disk_wal_write_duration_seconds', secondsSince(clock, sinceMs));
      if (isLog) metrics.add('etcd_disk_wal_write_bytes_total', bytes);
      return bytes;
    };
    const timed = (sync: () => void): void => {
      const sinceMs = clock.nowMs();
      sync();
      metrics.observe(syncs, secondsSince(clock, sinceMs));
    };
    return {
      path: file.path,
      size: () => file.size(),
      readAt: (into, position) => file.readAt(into, position),
      readAtAsync: (into, position) => file.readAtAsync(into, position),
      writeAt: (bytes, position) => wrote(clock.nowMs(), file.writeAt(bytes, position)),
      writeAtAsync: async (bytes, position) => {
        const sinceMs = clock.nowMs();
        return wrote(sinceMs, await file.writeAtAsync(bytes, position));
      },
      truncate: (size) => file.truncate(size),
      fsync: () => timed(() => file.fsync()),
      fdatasync: () => timed(() => file.fdatasync()),
      fdatasyncAsync: async () => {
        const sinceMs = clock.nowMs();
        await file.fdatasyncAsync();
        metrics.observe(syncs, secondsSince(clock, sinceMs));
      },
      close: () => file.close(),
      [Symbol.dispose]: () => file.close(),
    };
  }
}
