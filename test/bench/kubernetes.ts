/** Benchmarks on a store of Pods, which are copies of a Pod that a real API server has stored. */
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { linkSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client } from '../../src/client/index.ts';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { at, fill, onServer } from './bulk.ts';
import { allTools, goName, lookup } from './contenders.ts';
import { inTurn } from './measure.ts';
import type { Report } from './report.ts';

const PODS = 100_000;
/** augerctl takes minutes to print a hundred thousand Pods as YAML. */
const DECODED_PODS = 10_000;
const SNAPSHOT_BYTES = 1e9;
const PODS_PER_STEP = 10_000;
const BACKUPS = 30;
const RANDOM_VALUE_BYTES = 100_000;

/** The flags of `get` that decode, and the format in which augerctl does the same work. */
export const DECODING_FORMS = { '--decode -w json': 'json', '--decode': 'yaml', '--manifest': 'yaml' };

export const decodeSection = (flags: string): string => `etcdctl get ${flags} of ${DECODED_PODS} Pods`;
export const TABLE_SECTION = `etcdctl get -w table of ${PODS} Pods`;
export const COMPRESS_SECTION = 'etcdctl snapshot save --compress of 1 GB';
export const ENCRYPT_SECTION = 'etcdctl snapshot save --encrypt of 1 GB';

/** Writes Pods that differ in their names and UIDs. Fifty Pods share an owner. */
function writePods(client: Client, first: number, count: number): Promise<void> {
  const { name, value } = JSON.parse(readFileSync('test/bench/testdata/pod.json', 'utf8'));
  const template = Buffer.from(value, 'base64').toString('latin1');
  const [, owner = ''] = /^shop-([\da-f]+)/.exec(name) ?? [];
  const hex = (seed: string): string => createHash('sha1').update(seed).digest('hex');
  return fill(client, count, (offset) => {
    const index = first + offset;
    const ownOwner = hex(`${Math.floor(index / 50)}`).slice(0, owner.length);
    const ownName = `${name.slice(0, -5).replace(owner, ownOwner)}${index.toString(36).padStart(5, 'x')}`;
    const text = template
      .replace(name, ownName)
      .replaceAll(owner, ownOwner)
      .replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/, (uid) =>
        uid.replaceAll(/[\da-f]/g, (_, digit) => hex(ownName)[digit]!),
      );
    return { key: Buffer.from(`/registry/pods/default/${ownName}`), value: Buffer.from(text, 'latin1') };
  });
}

/** Benchmarks the forms of `get` that decode each value, against augerctl. */
export async function decodeBench(report: Report, release: EtcdRelease): Promise<void> {
  const [augerctl] = lookup(process.env, 'AUGERCTL', 'augerctl');
  if (augerctl === undefined) {
    report.section('etcdctl get --decode and --manifest');
    return report.note('Not measured: augerctl is not on PATH or in AUGERCTL.');
  }
  await onServer(release, async (endpoint, client) => {
    await writePods(client, 0, DECODED_PODS);
    const list = ['--endpoints', endpoint, 'get', 'pods', `--chunk-size=${2 * DECODED_PODS}`];
    for (const [flags, format] of Object.entries(DECODING_FORMS)) {
      report.section(decodeSection(flags));
      const peer = { name: `augerctl, ${format.toUpperCase()}`, argv: [augerctl, ...list, '-o', format] as const };
      const get = at(endpoint, 'get', '/registry/pods/', '--prefix', ...flags.split(' '));
      report.compare(await inTurn([peer, ...allTools([])(get, { quiet: true })], 3, { warmUps: 0 }));
    }
  });
}

/** Benchmarks a table, for which each value is measured, against Go's plain `get`. */
export const podsBench = (report: Report, release: EtcdRelease): Promise<void> =>
  onServer(release, async (endpoint, client) => {
    await writePods(client, 0, PODS);
    const get = at(endpoint, 'get', '/registry/pods/', '--prefix');
    report.section(TABLE_SECTION);
    const plain = { name: `${goName(release)}, plain`, argv: [release.etcdctl, ...get] as const };
    report.compare(await inTurn([plain, ...allTools([])([...get, '-w', 'table'], { quiet: true })], 2, { warmUps: 0 }));
  });

function writeRandomValues(client: Client, bytes: number): Promise<void> {
  const put = (index: number) => ({ key: Buffer.from(`/secrets/${index}`), value: randomBytes(RANDOM_VALUE_BYTES) });
  return fill(client, Math.round(bytes / RANDOM_VALUE_BYTES), put, 10);
}

async function compareEncrypted(
  report: Report,
  release: EtcdRelease,
  save: string[],
  directory: string,
): Promise<void> {
  const [key, plain, ours] = [join(directory, 'key'), join(directory, 'go.db'), join(directory, 'ours.age')];
  writeFileSync(key, execFileSync('age-keygen', { stdio: 'pipe' }));
  const script = '"${@:2}" "$0" && gzip -c "$0" | age -e -i "$1" >"$0.age"';
  const go = {
    name: `${goName(release)}, gzip, age`,
    argv: ['bash', '-c', script, plain, key, release.etcdctl, ...save] as const,
  };
  const contenders = [go, ...allTools([])([...save, '--encrypt', `--identity=${key}`, ours])];
  report.compare(
    await inTurn(
      contenders.map((each) => ({ ...each, quiet: true })),
      2,
      { warmUps: 0 },
    ),
  );
  report.note(`The data compresses ${(statSync(plain).size / statSync(ours).size).toFixed(1)} to 1.`);
}

/** Benchmarks a compressed and an encrypted save against Go's save followed by gzip and age, and then a rotation over many such backups. */
export async function compressBench(report: Report, release: EtcdRelease): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  const [plain, ours, folder] = [join(directory, 'go.db'), join(directory, 'ours.db.gz'), join(directory, 'backups')];
  try {
    await onServer(release, async (endpoint, client) => {
      for (let pods = 0; (await client.maintenance.status({})).dbSize < SNAPSHOT_BYTES; pods += PODS_PER_STEP)
        await writePods(client, pods, PODS_PER_STEP);
      const save = ['--endpoints', endpoint, 'snapshot', 'save'];
      const script = '"$@" "$0" && gzip -f "$0"';
      const go = {
        name: `${goName(release)}, gzip`,
        argv: ['sh', '-c', script, plain, release.etcdctl, ...save] as const,
      };
      report.section(COMPRESS_SECTION, { goal: "at most the time of Go's, a file at most 25% larger, under 200 MB" });
      const contenders = [go, ...allTools([])([...save, '--compress', ours])];
      report.compare(
        await inTurn(
          contenders.map((each) => ({ ...each, quiet: true })),
          2,
          { warmUps: 0 },
        ),
      );
      const megabytes = (path: string): string => (statSync(path).size / 1e6).toFixed(1);
      report.note(`Our file has ${megabytes(ours)} MB, and the file of gzip ${megabytes(`${plain}.gz`)} MB.`);

      mkdirSync(folder);
      const rotation = allTools([], false)([...save, '--compress', `--dir=${folder}`, `--keep-last=${BACKUPS}`]);
      report.section('etcdctl snapshot save --compress --dir of 1 GB, into an empty folder');
      report.compare(await inTurn(rotation, 1, { warmUps: 0 }));
      // Copies under earlier names take as long to check as real backups.
      const first = readdirSync(folder).find((name) => name.startsWith('etcd-')) ?? '';
      for (let day = 1; day < BACKUPS; day++)
        linkSync(join(folder, first), join(folder, first.replace(/-\d{8}T/, `-${20_000_100 + day}T`)));
      report.section(`etcdctl snapshot save --compress --dir of 1 GB, with a rotation over ${BACKUPS} backups`);
      report.note('An earlier run has compared these backups.');
      report.compare(await inTurn(rotation, 1, { warmUps: 1 }));

      // With these values, which stand for encrypted Secrets, the data compresses about 14 to 1.
      await writeRandomValues(client, 0.06 * SNAPSHOT_BYTES);
      report.section(ENCRYPT_SECTION, { goal: "at most half the time of Go's, under 200 MB" });
      await compareEncrypted(report, release, save, directory);
    });
    await onServer(release, async (endpoint, client) => {
      await writeRandomValues(client, SNAPSHOT_BYTES);
      report.section(`${ENCRYPT_SECTION} that does not compress`);
      await compareEncrypted(report, release, ['--endpoints', endpoint, 'snapshot', 'save'], directory);
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
