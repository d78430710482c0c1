import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { Metrics } from '../../../../src/server/metrics/index.ts';
import { measuredFiles } from '../../../../src/server/process/metrics/measured-files.ts';
import { parseGates } from '../../../../src/server/process/flags/gates.ts';
import { gateFamily } from '../../../../src/server/process/metrics/gate-metrics.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

describe('files on their way', () => {
  let directory = '';
  beforeAll(() => {
    directory = temporaryFolder('measured-');
  });

  /** Returns the metrics that are not zero. */
  const told = (metrics: Metrics): Record<string, number | bigint> =>
    Object.fromEntries(
      metrics
        .families()
        .flatMap(({ name, samples }) =>
          samples
            .filter(({ suffix, value }) => suffix !== '_bucket' && value !== 0)
            .map(({ suffix = '', value }) => [`${name}${suffix}`, value]),
        ),
    );

  it('disk metrics count WAL writes, WAL syncs and snapshot syncs, and ignore other files', async () => {
    const metrics = new Metrics();
    const files = measuredFiles(nodeFiles, new VirtualClock(), metrics);
    const log = files.open(join(directory, '0.wal'), 'create');
    expect(log.writeAt(Buffer.from('abc'), 0)).toBe(3);
    expect(await log.writeAtAsync(Buffer.from('de'), 3)).toBe(2);
    log.fdatasync();
    await log.fdatasyncAsync();
    log.fsync();
    log.close();
    const snap = files.open(join(directory, '1.snap'), 'create');
    snap.writeAt(Buffer.from('xyz'), 0);
    snap.fsync();
    snap.close();
    const image = files.open(join(directory, 'tmp0123456789'), 'create');
    await image.fdatasyncAsync();
    image.close();
    const other = files.open(join(directory, 'db'), 'create');
    other.writeAt(Buffer.from('xyz'), 0);
    other.fdatasync();
    other.close();
    expect(readFileSync(join(directory, '0.wal'), 'utf8')).toBe('abcde');
    expect(told(metrics)).toEqual({
      etcd_disk_wal_fsync_duration_seconds_count: 3,
      etcd_disk_wal_write_duration_seconds_count: 2,
      etcd_snap_fsync_duration_seconds_count: 1,
      etcd_snap_db_fsync_duration_seconds_count: 1,
      etcd_disk_wal_write_bytes_total: 5,
    });
  });

  it('files that are wrapped to collect disk metrics behave like ordinary files', () => {
    const files = measuredFiles(nodeFiles, new VirtualClock(), new Metrics());
    const path = join(directory, 'a', 'b.wal');
    files.makeDirectories(join(directory, 'a'));
    const file = files.open(path, 'create');
    file.writeAt(Buffer.from('0123456789'), 0);
    file.truncate(4);
    const into = Buffer.alloc(8);
    expect(file.readAt(into, 1)).toBe(3);
    expect([file.size(), file.path, into.toString('latin1', 0, 3)]).toEqual([4, path, '123']);
    file.close();
    files.chmod(path, 0o640);
    expect(files.stat(path)).toMatchObject({ kind: 'file', size: 4, mode: 0o640 });
    files.rename(path, `${path}.broken`);
    files.syncDirectory(join(directory, 'a'));
    expect(files.list(join(directory, 'a'))).toEqual(['b.wal.broken']);
    files.remove(`${path}.broken`);
    files.removeTree(join(directory, 'a'));
    expect(files.stat(path)).toBeUndefined();
  });
});

describe('feature gates among the metrics', () => {
  it('the feature gate metric is 1 for an enabled gate and 0 for a disabled gate', () => {
    const { samples } = gateFamily(parseGates('InitialCorruptCheck=true'));
    expect(samples).toContainEqual({ labels: { name: 'InitialCorruptCheck', stage: 'ALPHA' }, value: 1 });
    expect(samples).toContainEqual({ labels: { name: 'CompactHashCheck', stage: 'ALPHA' }, value: 0 });
    expect(samples).toContainEqual({ labels: { name: 'FastLeaseKeepAlive', stage: 'BETA' }, value: 1 });
  });
});
