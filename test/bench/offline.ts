import { createHash } from 'node:crypto';
import { closeSync, fsyncSync, mkdtempSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeFiles } from '../../src/base/files/node-files.ts';
import { BulkWriter } from '../../src/storage/bbolt/index.ts';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { encodeKeyValue, revisionBytes } from '../support/offline/history.ts';
import { AS_GO, copyOf, offlineTools, type Tools } from './contenders.ts';
import { type Contender, inTurn, median } from './measure.ts';
import type { Report } from './report.ts';

const MEBIBYTE = 2 ** 20;
/** A tenth, the usual size, ten times as much. */
const SIZES = [30 * MEBIBYTE, 300 * MEBIBYTE, 3000 * MEBIBYTE];
const EXTRA_CERTIFICATES =
  'NODE_EXTRA_CA_CERTS was set: every start of Node read those certificates first, which counts as ours.';

/** Benchmarks the time and memory of etcdutl's snapshot commands against Go's. */
export async function offlineBench(report: Report, release: EtcdRelease): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  const tools = offlineTools(release);
  const cpuUsOfMib = new Map<string, number[]>();
  try {
    for (const bytes of SIZES) {
      const mib = bytes / MEBIBYTE;
      const path = join(directory, 'snap.db');
      const [runs, warmUps] = mib > 1000 ? ([2, 0] as const) : ([5, 1] as const);
      const records = writeSnapshot(path, bytes);
      const section = (command: string): void => {
        report.section(`etcdutl ${command} of ${mib} MiB`, { goal: `${AS_GO}, 200 MB of memory` });
        report.note(`The snapshot has ${records} records.`);
        if (process.env['NODE_EXTRA_CA_CERTS'] !== undefined) report.note(EXTRA_CERTIFICATES);
      };
      section('snapshot status');
      const status = await inTurn(tools(['snapshot', 'status', path], { quiet: true }), runs, { warmUps });
      report.compare(status);
      for (const [name, samples] of status) {
        const us = (1000 * median(samples.map(({ cpuMs = 0 }) => cpuMs))) / mib;
        cpuUsOfMib.set(name, [...(cpuUsOfMib.get(name) ?? []), us]);
      }
      if (mib >= 300) {
        section('snapshot restore');
        report.compare(await inTurn(restores(tools, path, join(directory, 'restored')), runs, { warmUps }));
      }
      rmSync(path);
    }
    report.section('etcdutl snapshot status as snapshots grow');
    for (const [name, each] of cpuUsOfMib) {
      const sizes = SIZES.map((bytes) => bytes / MEBIBYTE);
      report.growth({ label: `MiB of snapshot status: ${name}`, unit: 'us', sizes, each });
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Returns contenders that each restore into an empty directory. */
function restores(tools: Tools, path: string, to: string): readonly Contender[] {
  const prepare = (): void => rmSync(to, { recursive: true, force: true });
  const words = ['snapshot', 'restore', path, `--data-dir=${to}`];
  return [...tools(words, { prepare, quiet: true }), { ...copyOf(path, to), prepare }];
}

/**
 * Writes a snapshot with values of 100 bytes to 2 KiB, and four versions of each key. Returns the number of records.
 */
export function writeSnapshot(path: string, bytes: number): number {
  const file = nodeFiles.open(path, 'create');
  const writer = new BulkWriter(file, { freelist: 'absent' });
  const uint64 = (value: bigint): Buffer => {
    const encoded = Buffer.alloc(8);
    encoded.writeBigUInt64BE(value);
    return encoded;
  };
  for (const name of ['alarm', 'auth', 'authRoles', 'authUsers', 'cluster']) {
    writer.beginBucket(name);
    writer.endBucket();
  }
  const expected = Math.floor(bytes / 1400);
  const lifetimes = Math.ceil(expected / 4);
  writer.beginBucket('key');
  let records = 0;
  while (writer.size < bytes) {
    const main = BigInt(records + 2);
    const index = records % lifetimes;
    const version = BigInt(Math.floor(records / lifetimes) + 1);
    const value = 'v'.repeat(100 + ((records * 7919) % 1948));
    const key = `/registry/things/namespace-${index % 100}/thing-${index}`;
    writer.put(
      revisionBytes({ main, sub: 0n }),
      encodeKeyValue({ key, created: BigInt(index + 2), main, version, value }),
    );
    records++;
  }
  writer.endBucket();
  for (const name of ['lease', 'members', 'members_removed']) {
    writer.beginBucket(name);
    writer.endBucket();
  }
  writer.beginBucket('meta');
  writer.put('consistent_index', uint64(BigInt(records)));
  writer.put('term', uint64(2n));
  writer.endBucket();
  writer.finish();
  file.close();
  appendDigest(path);
  return records;
}

/** Appends the digest and flushes the file, so that no write-back happens while the file is being read. */
function appendDigest(path: string): void {
  const hash = createHash('sha256');
  const chunk = Buffer.alloc(MEBIBYTE);
  const descriptor = openSync(path, 'a+');
  for (let at = 0, got = -1; got !== 0; at += got) {
    got = readSync(descriptor, chunk, 0, chunk.length, at);
    hash.update(chunk.subarray(0, got));
  }
  writeSync(descriptor, hash.digest());
  fsyncSync(descriptor);
  closeSync(descriptor);
}
