/** Simulates nightly backup jobs and their failures, and checks the folders that the jobs leave. */
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, vi } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { type BackupCheck, checkBackups } from '../../../../src/operations/backup/check/index.ts';
import { useScratch } from '../../../support/offline/scratch.ts';
import { ClusterModel } from './cluster-model.ts';

export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;
export const MAX_AGE_MS = 26 * HOUR;

/** What `date +%Z` prints in those zones, by the offset. */
const ZONE_NAMES: Readonly<Record<string, string>> = {
  '+0000': 'UTC',
  '+0900': 'JST',
  '-0800': 'PST',
  '-0700': 'PDT',
  '+0100': 'CET',
  '+0200': 'CEST',
};
export const WRONG_CLUSTERS = ['empty cluster', 'other cluster', 'wiped cluster'] as const;
export const FAILURES = ['stopped', 'copies an old file', 'cut short', ...WRONG_CLUSTERS] as const;
export type Failure = (typeof FAILURES)[number];

/** Formats a time like date(1), in the zone that TZ names. */
export function nameAt(scheme: string, ms: number): string {
  const time = new Date(ms);
  const [a = '', b = '', d = '', Y = '', H = '', M = '', S = ''] = time.toString().split(/[ :]/);
  const m = String(time.getMonth() + 1).padStart(2, '0');
  const z = /GMT(\S+)/.exec(time.toString())?.[1] ?? '';
  const fields: Record<string, string> = {
    z,
    Z: ZONE_NAMES[z] ?? '',
    a,
    b,
    d,
    Y,
    H,
    M,
    S,
    m,
    y: Y.slice(2),
    s: String(Math.floor(ms / 1000)),
  };
  return scheme.replace(/%(.)/g, (_, letter: string) => fields[letter] ?? '');
}

interface StoredFile {
  readonly bytes: Buffer | string;
  readonly modifiedMs: number;
}

export interface Run {
  readonly files: Readonly<Record<string, StoredFile>>;
  /** When this run read the cluster's data. Undefined if that data cannot be restored from this run. */
  readonly dataMs: number | undefined;
  readonly failure: Failure | undefined;
  readonly startMs: number;
  readonly bytes: Buffer;
}

export class Job {
  readonly runs = new Map<string, Run>();
  readonly #scheme: string;
  readonly #cluster: ClusterModel;
  readonly #wrongClusters: Readonly<Record<(typeof WRONG_CLUSTERS)[number], ClusterModel>>;
  #saved = { bytes: Buffer.alloc(0) as Buffer, dataMs: 0 };
  #nights = 0;
  drill: Record<string, StoredFile> = {};

  constructor(scheme: string, release: '3.3' | '3.5', name: string) {
    this.#scheme = scheme;
    this.#cluster = new ClusterModel(release).write('first', name);
    for (let key = 0; key < 6; key++) this.#cluster.write(`${name}/${key}`, 'value');
    this.#wrongClusters = {
      'empty cluster': new ClusterModel(release),
      'other cluster': new ClusterModel(release, 'b').write('other', 'key'),
      'wiped cluster': new ClusterModel(release).write('first', name),
    };
  }

  run(nowMs: number, failure: Failure | undefined, isIdle: boolean): void {
    const night = this.#nights++;
    if (!isIdle) this.#cluster.write(`key${night % 7}`, String(night));
    this.#cluster.history.compact(this.#cluster.history.revision);
    if (failure === 'stopped') return;
    if (failure === undefined) this.#saved = { bytes: this.#cluster.snapshot(), dataMs: nowMs };
    let bytes = this.#saved.bytes;
    if (failure === 'cut short') bytes = bytes.subarray(0, 2500);
    if (failure === 'empty cluster' || failure === 'other cluster' || failure === 'wiped cluster')
      bytes = this.#wrongClusters[failure].snapshot();
    const name = nameAt(this.#scheme, nowMs);
    if (name.endsWith('.gz')) bytes = gzipSync(bytes);
    const checksum = `${createHash('sha256').update(bytes).digest('hex')}  ${basename(name)}\n`;
    const modifiedMs = nowMs + 2000;
    const files = { [name]: { bytes, modifiedMs }, [`${name}.sha256`]: { bytes: checksum, modifiedMs } };
    const dataMs = failure === undefined || failure === 'copies an old file' ? this.#saved.dataMs : undefined;
    this.runs.delete(name);
    this.runs.set(name, { files, dataMs, failure, startMs: nowMs, bytes });
    for (const old of [...this.runs.keys()].slice(0, -7)) this.runs.delete(old);
  }

  /** Leaves the data directory of a restore in the folder. */
  rehearse(nowMs: number, name: string): void {
    const restored = new ClusterModel('3.5').write('first', 'key').restore();
    this.drill = { [`${name}/member/snap/db`]: { bytes: restored.database(), modifiedMs: nowMs } };
  }
}

export const isWrongCluster = ({ failure }: Pick<Run, 'failure'>): boolean =>
  WRONG_CLUSTERS.some((each) => each === failure);

export type Folder = Readonly<Record<string, StoredFile>>;

/** Returns the files of the jobs. A copy that lost its mtimes is written in the order of the names. */
export function folderOf(jobs: readonly Pick<Job, 'runs' | 'drill'>[], copiedAtMs?: number): Folder {
  const files = jobs
    .flatMap((job) => [...job.runs.values(), { files: job.drill }])
    .flatMap((run) => Object.entries(run.files))
    .toSorted(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(
    files.map(([name, file], at) => [
      name,
      copiedAtMs === undefined ? file : { ...file, modifiedMs: copiedAtMs + 100 * at },
    ]),
  );
}

/** Returns a function that writes folders, and gives each folder as an argument to a strict check. */
export function useStrictCheck(): (nowMs: number, zone: string, ...folders: Folder[]) => Promise<BackupCheck> {
  const scratch = useScratch();
  afterEach(() => void vi.unstubAllEnvs());

  function write(folder: Folder): string {
    // The check reads the name of the folder, and a random name could contain a month or a time zone.
    const root = join(mkdtempSync(join(scratch.directory, 'check')), 'backups');
    for (const [name, { bytes, modifiedMs }] of Object.entries(folder)) {
      const path = join(root, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, bytes);
      utimesSync(path, new Date(modifiedMs), new Date(modifiedMs));
    }
    return root;
  }

  return async (nowMs, zone, ...folders) => {
    const roots = folders.map(write);
    vi.stubEnv('TZ', zone);
    const check = await checkBackups(roots, {
      files: nodeFiles,
      clock: { wallMs: () => nowMs },
      lockTimeoutMs: 0,
      maxAgeMs: MAX_AGE_MS,
      strict: true,
    });
    for (const root of roots) rmSync(dirname(root), { recursive: true });
    return check;
  };
}

/** The advice for each kind of folder that a healthy job and a failed job can both leave. */
export const ADVICE = {
  idle: /let the job write a key before each snapshot/,
  time: /date \+%FT%H%M%z/,
  zone: /set TZ .* or put the zone in the names/,
  twin: /give each cluster its own folder/,
  leftovers: /move the backups of the other history out of the folder/,
};

/** The names of a job that follows the advice on times and zones. */
export const ADVISED_SCHEME = 'etcd-%Y-%m-%dT%H%M%z.db';
