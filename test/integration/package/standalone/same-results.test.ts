/** The executable has another runtime, of which parts are removed. So it has to meet the same inputs as the build for Node.js. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { etcdutlTree } from '../../../../src/cli/etcdutl-tree.ts';
import { textOf } from '../../../support/advice.ts';
import { tarOf, zipOf, zstdOf } from '../../../support/archives.ts';
import { runCli } from '../../../support/cli.ts';
import { allCommands, examplesOf } from '../../../support/command-tree.ts';
import { RECORDED_RELEASES, recordedLogs } from '../../../support/etcd-logs/recorded.ts';
import { run, shellQuote } from '../../../support/processes/run.ts';
import { needs } from '../../../support/skipped.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { normalized } from '../examples/pages/shown-output.ts';
import { builtFile } from './file.ts';

vi.setConfig({ maxConcurrency: 3 });

const journal = (month: string): string =>
  ['etcd Version: 3.3.15', 'listen tcp 127.0.0.1:2380: bind: address already in use']
    .map((line) => `${month} 05 10:00:00 node1 etcd[7]: ${line}\n`)
    .join('');

it.each([
  ...RECORDED_RELEASES.map((release) => [`the logs of etcd ${release}`, Object.values(recordedLogs(release))] as const),
  ['foreign and cut journals', ['Dez', 'déc.', 'дек', 'de gen.', '12月', 'srp', 'ec', '1:Dec'].map(journal)] as const,
])('the executable reads %s as the source does', async (_, logs) => {
  expect(logs.length).toBeGreaterThan(5);
  const words = ['doctor', '--log=-'];
  for (const text of logs) {
    const [ours, source] = await Promise.all([
      run({ argv: [builtFile(), ...words], stdin: { text } }),
      runCli(words, undefined, { stdin: text }),
    ]);
    const printed = [ours.stdout.toString() + ours.stderr.toString(), source.out + source.err];
    const [actual, expected] = printed.map((each) => each.replace(/ in [\d.]+ s$/m, ''));
    expect([ours.exitCode, actual]).toEqual([source.code, expected]);
  }
});

const RECORDED = 'test/integration/offline/files/testdata/etcd-3.7';
const snapshot = gunzipSync(readFileSync(`${RECORDED}/snapshot.db.gz`));
const EXPORT = readFileSync('test/unit/operations/export-import/testdata/export-v1.jsonl', 'utf8');

/** A text file as the editors and shells of Windows save it. */
const savedForms = (name: string, text: string): Record<string, string | Buffer> => ({
  [name]: text,
  [`crlf-${name}`]: `\ufeff${text.replaceAll('\n', '\r\n')}`,
  [`utf16le-${name}`]: Buffer.from(`\ufeff${text}`, 'utf16le'),
  [`utf16be-${name}`]: Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
  [`latin1-${name}`]: Buffer.from(text, 'latin1'),
});

const ENCRYPTION = `kind: EncryptionConfiguration
resources: [{ resources: [secrets], providers: [{ aescbc: { keys: [{ name: a, secret: ${btoa('k'.repeat(32))} }] } }] }]\n`;
const MANIFEST = 'kind: Pod\nspec:\n  containers: [{ name: etcd, command: [etcd, --enable-v2=true] }]\n';

/** Each command reads its samples as "$file". */
const SAMPLES: Record<string, Record<string, string | Buffer>> = {
  'etcdctl import "$file" --if-exists=replace; etcdctl get "" --prefix': {
    ...savedForms('keys.jsonl', EXPORT),
    ...savedForms('config.yaml', 'db: { city: Zürich, port: 5432 }\n'),
    ...savedForms('config.json', '{ "city": "Zürich", /* a comment */ }\n'),
  },
  'etcdutl snapshot status "$file"': {
    'backup.db': snapshot,
    'a.db.gz': gzipSync(snapshot),
    'a.db.zst': zstdOf(snapshot),
    'a.tar': tarOf({ 'a.db': snapshot }),
    'a.zip': zipOf({ 'a.db': snapshot }),
    'cut.db': snapshot.subarray(0, 9000),
  },
  'etcdctl doctor --log "$file"': {
    ...savedForms('etcd.log', journal('Mär')),
    'etcd.log.gz': gzipSync(journal('Dec')),
  },
  'etcdctl get /app/config --decode --encryption-config="$file"': savedForms('encryption.yaml', ENCRYPTION),
  'etcdutl inspect --upgrade-to=3.7 --definition="$file" var/lib/etcd': savedForms('etcd.yaml', MANIFEST),
  'etcdctl context show staging': {
    '.config/etcdctl/contexts/staging.json': readFileSync('test/unit/cli/connection/contexts/format-1/prod.json.txt'),
  },
  'etcdctl make-mirror --once --checkpoint="$file" --prefix=/app/ --dest-prefix=/b/ ${ETCDCTL_ENDPOINTS%%,*}': {
    'checkpoint.json': readFileSync('test/unit/operations/mirror/testdata/checkpoint-v1.json'),
  },
};

/** These examples do not end soon, so only their first seconds are compared. */
const LONG = /^etcdctl (watch|elect|member replace|check perf|top.*--for|lock \S+ --ttl|make-mirror|sandbox(?! -- ))/;
/** These examples print their build, or what they have measured. */
const VARIES = /--build|^etcdctl (check|sandbox(?! -- ))|-w prometheus/;
/** Durations vary, and the size of the database depends on when the server last committed. */
const MEASURED_FIELD = /((?:_ms|"db_size)": ?)[\d.]+/g;

/** Members are listed by their IDs, and the ID of a new member depends on the time. */
const withSortedMembers = (text: string): string =>
  text.replaceAll(/m\d=http[^,"\s]+(,m\d=http[^,"\s]+)+/g, (list) => list.split(',').toSorted().join(','));

const examples = [
  ...(await allCommands(etcdctlTree, 'etcdctl')),
  ...(await allCommands(etcdutlTree, 'etcdutl')),
].flatMap(([name]) => examplesOf(name));

describe('both builds', () => {
  needs('namespaces');
  const directory = temporaryFolder('same-');
  const given = join(directory, 'given');

  beforeAll(async () => {
    const files = {
      ...Object.assign({}, ...Object.values(SAMPLES)),
      ...Object.fromEntries(['monday.db', 'tuesday.db', 'last-night.db'].map((name) => [name, snapshot])),
      ...Object.fromEntries(
        ['kubectl', 'systemctl', 'npm', 'vi', 'migrate.sh', 'job.sh'].map((name) => [name, '#!/bin/sh\n']),
      ),
      journalctl: '#!/bin/sh\ncat etcd.log\n',
      'password.txt': 'secret\n',
      'etc/kubernetes/encryption.yaml': ENCRYPTION,
      'etc/kubernetes/manifests/etcd.yaml': MANIFEST,
    };
    for (const [name, content] of Object.entries<string | Buffer>(files)) {
      mkdirSync(dirname(join(given, name)), { recursive: true });
      writeFileSync(join(given, name), content, { mode: 0o700 });
    }
    cpSync(`${RECORDED}/member`, join(given, 'var/lib/etcd/member'), { recursive: true });
    await run({ argv: ['gunzip', '-r', join(given, 'var')], env: { PATH: process.env.PATH } });
    for (const name of ['backup', 'var/backups/etcd'])
      cpSync('test/unit/operations/backup/testdata/format-1', join(given, name), { recursive: true });
  });

  /** Runs a line in a copy of the files, in a sandbox that has a network of its own. */
  async function resultOf(line: string, isStandalone: boolean) {
    const home = mkdtempSync(join(directory, 'home-'));
    for (const tool of ['etcdctl', 'etcdutl'] as const)
      symlinkSync(isStandalone ? builtFile(tool) : resolve(`bin/${tool}.js`), join(home, tool));
    const program = shellQuote(builtFile());
    const local = line
      .replaceAll(/(?<=[ =])\/(?=(var|etc|backup|wal)\b)/g, './')
      .replaceAll(/10\.0\.0\.\d|\w+\.example\.com/g, '127.0.0.9')
      .replace(/^etcdctl doctor(?!.*--(only|skip|log))/, '$& --skip=disk,load,network');
    const limit = LONG.test(line) ? 'timeout --foreground -s KILL 4 ' : '';
    const inner = `for words in 'put /app/config 1' 'role add app'; do ${program} $words >&-; done; ${limit}${local}`;
    const size = /\bm[234]\b/.test(line) ? 3 : 1;
    const script = `cp -a ../given/. . && ip link set lo up && ${program} sandbox --size ${size} -- bash -c ${shellQuote(inner)}`;
    const { exitCode, stdout, stderr } = await run({
      argv: ['unshare', '-rnpf', '--mount-proc', '--kill-child', 'sh', '-c', script],
      cwd: home,
      env: { PATH: `${home}:${process.env.PATH}`, HOME: home, XDG_CONFIG_HOME: join(home, '.config') },
      timeoutMs: 120_000,
    });
    rmSync(home, { recursive: true });
    const text = normalized(`${stdout.toString()}\n${stderr.toString()}`.replaceAll(home, 'HOME'));
    return { exitCode, text: VARIES.test(line) ? '' : withSortedMembers(text).replaceAll(MEASURED_FIELD, '$1') };
  }

  it('the comparison runs each build, and sees the keys of its sandbox', async () => {
    const results = await Promise.all(
      [true, false].map((each) => resultOf('etcdctl get /app/config; head -c2 etcdctl', each)),
    );
    expect(results.map(({ text }) => text)).toEqual(['/app/config\n1\n\u007fE\n', '/app/config\n1\n#!\n']);
  });

  it.concurrent.for([
    ...Object.entries(SAMPLES).map(
      ([line, files]) => `for file in ${Object.keys(files).join(' ')}; do ${line}; echo $?; done`,
    ),
    // bash cannot run the rest of PowerShell's pipe, and reports its two errors in any order.
    ...new Set(examples.map((example) => textOf(example).replace(/ \| Out-String .*/, ''))),
  ])('both builds give the same result for: %s', async (line, context) => {
    const [standalone, node] = await Promise.all([resultOf(line, true), resultOf(line, false)]);
    context.expect(standalone).toEqual(node);
  });
});
