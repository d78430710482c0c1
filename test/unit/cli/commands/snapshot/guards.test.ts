/** The guards of every download of a snapshot, and the lines that have to work in spite of them. */
import { existsSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { ClientError } from '../../../../../src/client/index.ts';
import { localDisk } from '../../../../../src/operations/backup/disk.ts';
import { TemporaryFileError } from '../../../../../src/base/files/temporary-space.ts';
import { UnpackedCopies } from '../../../../../src/operations/backup/unpacked-copies.ts';
import { decrypted, newKey } from '../../../../support/age.ts';
import { runCli, runOffline } from '../../../../support/cli.ts';
import { fakeClient, stream } from '../../../../support/fakes/fake-client.ts';
import { fakeIo } from '../../../../support/fakes/fake-io.ts';
import { Home } from '../../../../support/home.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';
import { flipped, snapshotAfter } from '../../../operations/backup/bench.ts';

const ALIAS = '--endpoints=127.0.0.1:1,127.0.0.1:2,127.0.0.1:3';
const snapshot = snapshotAfter('a=1');
const timeout = new ClientError('rpc', 'context deadline exceeded');

let directory: string;
let file: string;
beforeEach(() => {
  directory = temporaryFolder('guards-');
  file = join(directory, 'last.db');
});

const member = ({ range = {}, status = (): object => ({}), sent = () => snapshot } = {}) =>
  fakeClient({
    kv: { range },
    cluster: { memberList: {} },
    maintenance: {
      status: () => ({ leader: 1n, version: '3.6.0', dbSize: 4096n, ...status() }),
      snapshot: () => stream([{ blob: sent() }]),
    },
  });
const withoutQuorum = () => member({ range: timeout });
const save = (words: string[], client = member(), options = {}) =>
  runCli(['snapshot', 'save', ...words], () => client, options);
const outdated = { code: 1, err: expect.stringContaining('but it may lack committed writes') };
const noSpace = { code: 5, err: expect.stringContaining('--min-free=0x') };

function fillDisk(): void {
  const spy = vi.spyOn(localDisk, 'volumeOf').mockReturnValue({ totalBytes: 1e12, freeBytes: 1e6 });
  onTestFinished(() => spy.mockRestore());
}

it('without a quorum, a save with several endpoints keeps the data under a marked name, and fails', async () => {
  const marked = join(directory, 'last-unconfirmed.db');
  const run = await save([ALIAS, file], withoutQuorum());
  expect(run).toMatchObject({ code: 1, out: '', err: expect.stringContaining(`${marked} was kept, but it may lack`) });
  expect([existsSync(file), readFileSync(marked).equals(snapshot)]).toEqual([false, true]);
});

it.each([
  ['last.db', [ALIAS], 'last-unconfirmed.db'],
  ['last.db.gz', ['--compress'], 'last-unconfirmed.db.gz'],
  ['last.db', ['--quiet'], 'last-unconfirmed.db'],
  ['last', [ALIAS], 'last-unconfirmed'],
])('without a quorum, a save to %s %j leaves that file alone, and names %s', async (name, words, beside) => {
  const path = join(directory, name);
  writeFileSync(path, 'newer');
  const { code, err } = await save([...words, path], withoutQuorum());
  expect([code, readFileSync(path, 'utf8')]).toEqual([1, 'newer']);
  expect(err).toContain(`${join(directory, beside)} was kept`);
  await save([...words, path], withoutQuorum());
  expect(readdirSync(directory)).toHaveLength(3);
});

it('without a quorum, --skip-existing leaves its name free for the next attempt', async () => {
  expect(await save([ALIAS, file, '--skip-existing'], withoutQuorum())).toMatchObject(outdated);
  expect(readdirSync(directory)).toEqual(['last-unconfirmed.db']);
});

it('a snapshot that may lack writes does not count as a recent backup', async () => {
  const verify = () => runCli(['snapshot', 'verify', directory, '--max-age=1h'], undefined);
  await save([ALIAS, file]);
  expect((await verify()).code).toBe(0);
  utimesSync(file, 1e9, 1e9);
  await save([ALIAS, file], withoutQuorum());
  const { code, out, err } = await verify();
  expect([code, out + err]).toEqual([1, expect.stringContaining('may lack committed writes')]);
});

it('behind a balancer, a compressed snapshot replaces no file if there is no room to check it', async () => {
  let statuses = 0n;
  const header = () => ({ revision: 2n, member_id: ++statuses });
  const noRoom = new TemporaryFileError('write', directory, 'ENOSPC', 'too little space is left there');
  const spy = vi.spyOn(UnpackedCopies.prototype, 'open').mockRejectedValue(noRoom);
  onTestFinished(() => spy.mockRestore());
  writeFileSync(file, 'newer');
  const balancer = member({ range: { header: { revision: 2n } }, status: () => ({ header: header() }) });
  expect(await save([file, '--compress'], balancer)).toMatchObject(outdated);
  expect(readFileSync(file, 'utf8')).toBe('newer');
});

/** Each kind of line with one endpoint, and the guards that do not apply to it. */
const EXEMPTIONS: [string, string[], Record<string, string>, string[]][] = [
  ["Go's line", [], {}, ['reserve', 'failure', 'replacing']],
  ["Go's line with a login", [], { ETCDCTL_USER: 'a:b' }, ['reserve', 'failure', 'replacing']],
  ['the current context', [], { CURRENT: 'node' }, ['reserve']],
  ['ETCDCTL_CONTEXT', [], { ETCDCTL_CONTEXT: 'node' }, ['reserve']],
  ['--context', ['--context=node'], {}, []],
  ['--only-endpoints', [ALIAS, '--only-endpoints=127.0.0.1:1'], {}, ['failure']],
  ['ETCDCTL_ONLY_ENDPOINTS', [], { ETCDCTL_ONLY_ENDPOINTS: '127.0.0.1:1' }, ['reserve', 'failure']],
  ['--min-free=0x', ['--min-free=0x'], {}, ['reserve']],
];

it.each(EXEMPTIONS)(
  'a save with %s %j %j is exempt from exactly these guards: %j',
  async (_, words, variables, lifted) => {
    const home = new Home();
    const { CURRENT = '', ...env } = variables;
    home.write('node', { endpoints: ['127.0.0.1:1'] });
    home.use(CURRENT);
    const codeOf = async (client: ReturnType<typeof member>) =>
      (await save([...words, file], client, { env: { ...home.env, ...env } })).code;
    const failure = await codeOf(withoutQuorum());
    const first = failure === 0 ? file : join(directory, 'last-unconfirmed.db');
    expect(readFileSync(first).equals(snapshot)).toBe(true);
    rmSync(first);
    writeFileSync(file, 'newer');
    const digest = await codeOf(member({ sent: () => flipped(snapshot) }));
    const replacing = await codeOf(withoutQuorum());
    const kept = [readFileSync(file, 'utf8') === 'newer', existsSync(join(directory, 'last-unconfirmed.db'))];
    expect(kept).toEqual([replacing !== 0, replacing !== 0]);
    fillDisk();
    const codes = { reserve: await codeOf(member()), failure, replacing, digest };
    const passed = Object.fromEntries(lifted.map((guard) => [guard, 0]));
    expect(codes).toEqual({ reserve: 5, failure: 1, replacing: 1, digest: 5, ...passed });
  },
);

it('with --only-endpoints and --skip-existing, unconfirmed data does not get the name that ends later attempts', async () => {
  expect(await save(['--only-endpoints=127.0.0.1:1', file, '--skip-existing'], withoutQuorum())).toMatchObject(
    outdated,
  );
  expect(readdirSync(directory)).toEqual(['last-unconfirmed.db']);
});

it.each([0, 9])('a CORRUPT alarm with the member ID %i leaves a snapshot unconfirmed', async (id) => {
  const errors = [`${id ? `memberID:${id} ` : ''}alarm:CORRUPT `];
  const alarmed = () => member({ status: () => ({ header: { member_id: 1n }, errors }) });
  writeFileSync(file, 'newer');
  expect(await save([ALIAS, file], alarmed())).toMatchObject(outdated);
  expect(await save(['-'], alarmed())).toMatchObject(outdated);
  expect(readFileSync(file, 'utf8')).toBe('newer');
});

it('without a quorum, a save to stdout writes the whole snapshot, and fails', async () => {
  const run = await save(['-'], withoutQuorum());
  expect(run).toMatchObject(outdated);
  expect(run.io.outBytes().equals(snapshot)).toBe(true);
});

it.each([[[]], [[ALIAS]], [['--compress']]])('a save %j with a wrong digest replaces no file', async (words) => {
  writeFileSync(file, 'older');
  expect(await save([...words, file], member({ sent: () => flipped(snapshot) }))).toMatchObject({ code: 5 });
  expect([readdirSync(directory), readFileSync(file, 'utf8')]).toEqual([['last.db'], 'older']);
});

it('a learner that has a leader can be saved with several endpoints, and to stdout', async () => {
  const learner = () => member({ range: timeout, status: () => ({ isLearner: true }) });
  expect(await save([ALIAS, file], learner())).toMatchObject({ code: 0 });
  expect(await save(['-'], learner())).toMatchObject({ code: 0 });
});

it.each([
  [['-'], 1, 0],
  [['-', '--compress'], 1, 0],
  [['-', '--encrypt'], 1, 0],
  [['FILE', '--compress'], 1, 0],
  [['FILE', '--encrypt'], 1, 0],
  [['-'], 9, 1],
  [['FILE', '--compress'], 9, 1],
])('behind a balancer, a save %j after %i outdated snapshots exits with %i', async (words, behind, code) => {
  let [statuses, downloads] = [0n, 0];
  const current = snapshotAfter('a=1 a=2');
  const temporary = temporaryFolder('balanced-');
  const balancer = member({
    range: { header: { revision: 3n } },
    status: () => ({ header: { revision: 3n, member_id: ++statuses } }),
    sent: () => {
      expect(readdirSync(temporary)).toEqual([]);
      return downloads++ < behind ? snapshot : current;
    },
  });
  const [key, keyFile] = [await newKey(), join(directory, 'key')];
  writeFileSync(keyFile, key.text);
  const run = await save([words[0]!.replace('FILE', file), ...words.slice(1)], balancer, {
    env: { TMPDIR: temporary, ETCDCTL_IDENTITY: keyFile },
  });
  const path = code === 0 ? file : join(directory, 'last-unconfirmed.db');
  const stored = words[0] === '-' ? run.io.outBytes() : readFileSync(path);
  const bytes = words.includes('--encrypt') ? await decrypted(stored, key.secret) : stored;
  const plain = words.length > 1 ? gunzipSync(bytes) : bytes;
  expect([run.code, plain.equals(code === 0 ? current : snapshot)]).toEqual([code, true]);
});

it.each([[[ALIAS]], [['--compress']], [['--min-free=1x']]])(
  'a save %j leaves the reserve of the disk, unless it gets --min-free=0x',
  async (words) => {
    fillDisk();
    expect(await save([...words, file])).toMatchObject(noSpace);
    expect(readdirSync(directory)).toEqual([]);
    expect(await save([...words, file, '--min-free=0x'])).toMatchObject({ code: 0 });
  },
);

it('a save to stdout leaves the reserve only if stdout is a file', async () => {
  fillDisk();
  const io = fakeIo();
  const redirected = { io: { ...io, stdout: { ...io.stdout, redirectedTo: () => file } } };
  expect(await save(['-'], member(), redirected)).toMatchObject({ ...noSpace, out: '' });
  expect(await save(['-', '--min-free=0x'], member(), redirected)).toMatchObject({ code: 0 });
  expect(await save(['-'])).toMatchObject({ code: 0 });
});

it('a disk that cannot be measured stops no save to stdout', async () => {
  const io = fakeIo();
  const redirected = { io: { ...io, stdout: { ...io.stdout, redirectedTo: () => join(directory, 'hidden/last.db') } } };
  expect(await save(['-'], member(), redirected)).toMatchObject({ code: 0, err: '' });
  expect(io.outBytes().equals(snapshot)).toBe(true);
});

it('a save stops if the disk fills after the download has begun', async () => {
  const sent = () => (fillDisk(), snapshot);
  expect(await save([ALIAS, file], member({ sent }))).toMatchObject(noSpace);
  expect(readdirSync(directory)).toEqual([]);
});

it.each([[['del', 'a']], [['rollback', 'a', '--to-rev=1', '--yes']]])(
  '%j with --save-first leaves the reserve of the disk, unless it gets --min-free=0x',
  async (words) => {
    fillDisk();
    const run = (...more: string[]) => runCli([...words, `--save-first=${file}`, ...more], () => member());
    expect(await run()).toMatchObject(noSpace);
    expect(existsSync(file)).toBe(false);
    await run('--min-free=0x');
    expect(existsSync(file)).toBe(true);
  },
);

it('without --compress, a name that ends in .gz gets a plain file, as in Go', async () => {
  await save([`${file}.gz`]);
  expect(readFileSync(`${file}.gz`).equals(snapshot)).toBe(true);
});

it('snapshot save --compress - writes gzip to stdout', async () => {
  const run = await save(['--compress', '-']);
  expect([run.code, gunzipSync(run.io.outBytes()).equals(snapshot)]).toEqual([0, true]);
});

it.each([
  [['snapshot', 'save', 'FILE', '--compress']],
  [['snapshot', 'save', 'FILE', '--quiet']],
  [['snapshot', 'save', 'FILE', '--encrypt=false']],
  [['del', 'a', '--save-first', 'FILE']],
  [['rollback', 'a', '--to-rev=1', '--yes', '--save-first', 'FILE']],
])('%j writes no plain file whose name ends with .age', async (words) => {
  const run = await runCli(
    words.map((word) => word.replace('FILE', `${file}.age`)),
    () => member(),
  );
  expect(run).toMatchObject({ code: 128, err: expect.stringContaining('would not be encrypted') });
  expect(readdirSync(directory)).toEqual([]);
});

it('salvage writes no plain file whose name ends with .age', async () => {
  writeFileSync(file, snapshot);
  expect(await runOffline('etcdutl', ['salvage', file, `--output=${file}.age`])).toMatchObject({ code: 128 });
  expect(readdirSync(directory)).toEqual(['last.db']);
});

it("Go's line writes a plain file whose name ends with .age", async () => {
  await save([`${file}.age`]);
  expect(readFileSync(`${file}.age`).equals(snapshot)).toBe(true);
});

it('snapshot save refuses a second, different --dir, and accepts the same folder twice', async () => {
  const other = temporaryFolder('other-');
  expect((await save([`--dir=${directory}`, `--dir=${other}`])).err).toContain('is given twice');
  expect([readdirSync(directory), readdirSync(other)]).toEqual([[], []]);
  expect(await save([`--dir=${other}`, `--dir=${other}`])).toMatchObject({ code: 0 });
});
