import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  closeSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { leadsToDevice } from '../../../../../src/base/files/special-paths.ts';
import { etcdctlTree } from '../../../../../src/cli/etcdctl-tree.ts';
import type { ClientNotices } from '../../../../../src/cli/program/live-context.ts';
import { main } from '../../../../../src/cli/main.ts';
import { ClientError } from '../../../../../src/client/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient, stream } from '../../../../support/fakes/fake-client.ts';
import { fakeIo } from '../../../../support/fakes/fake-io.ts';
import { itWith } from '../../../../support/skipped.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';

let dir: string;
beforeEach(() => {
  dir = temporaryFolder('save-');
});

const database = Buffer.alloc(3 * 1024 * 1024, 'pages');
const digest = createHash('sha256').update(database).digest();
const whole = Buffer.concat([database, digest]);

/** A fake member that sends these bytes in chunks of the given size. */
function member(bytes: Uint8Array, ends?: Error, chunk = 700_000) {
  const blobs: (Error | { blob: Uint8Array; remaining_bytes: bigint; version: string })[] = [];
  for (let at = 0; at < bytes.length; at += chunk) {
    const blob = bytes.subarray(at, at + chunk);
    blobs.push({ blob, remaining_bytes: BigInt(bytes.length - at - blob.length), version: '3.6.1' });
  }
  return fakeClient({
    kv: { range: {} },
    maintenance: { status: { leader: 1n }, snapshot: stream(ends ? [...blobs, ends] : blobs) },
  });
}

const save = (path: string, bytes: Uint8Array, ends?: Error, options = {}) =>
  runCli(['snapshot', 'save', path], member(bytes, ends), options);

describe('snapshot save to a file', () => {
  it.each([700_000, 100, 2 ** 21])(
    'snapshot save writes the whole snapshot to a private file when it arrives in chunks of %i bytes',
    async (chunk) => {
      const path = join(dir, 's.db');
      const run = await runCli(['snapshot', 'save', path], member(whole, undefined, chunk));
      expect(run).toMatchObject({ code: 0, out: `Snapshot saved at ${path}\nServer version 3.6.1\n`, err: '' });
      expect(readFileSync(path).equals(whole)).toBe(true);
      expect(statSync(path).mode & 0o777).toBe(0o600);
      expect(readdirSync(dir)).toEqual(['s.db']);
    },
  );

  it.each([
    ['no digest', database, undefined, `sha256 checksum not found [bytes: ${database.length}]`],
    ['an end too soon', whole, new Error('connection lost'), 'connection lost'],
  ] as const)('snapshot save leaves an existing file unchanged after %s', async (_what, bytes, ends, message) => {
    const path = join(dir, 's.db');
    writeFileSync(path, 'old');
    expect(await save(path, bytes, ends)).toMatchObject({ code: 5, out: '', err: `Error: ${message}\n` });
    expect(readdirSync(dir)).toEqual(['s.db']);
    expect(readFileSync(path, 'utf8')).toBe('old');
  });

  it.each([
    [[], true],
    [['--command-timeout=9s'], false],
  ])('snapshot save %j waits for an unreachable server and says so: %j', async (flags, isTold) => {
    let notices: ClientNotices | undefined;
    const code = await main(
      etcdctlTree,
      ['snapshot', 'save', join(dir, 's.db'), ...flags],
      fakeIo(),
      async (_, given) => {
        notices = given;
        return member(whole);
      },
    );
    expect({ code, isTold: notices?.onRetry !== undefined }).toEqual({ code: 0, isTold });
  });

  it.each([
    ['an interactive shell', {}, true],
    ['a script with a terminal', { isBehindExec: true }, false],
  ])('snapshot save waits for a member that does not answer, and tells %s why: %j %j', async (_, options, isTold) => {
    let calls = 0;
    const silence = new ClientError('rpc', 'context deadline exceeded', { code: 4 });
    const client = fakeClient({
      kv: { range: {} },
      maintenance: {
        status: () => (++calls <= 20 ? silence : { leader: 1n }),
        snapshot: stream([{ blob: whole, remaining_bytes: 0n, version: '' }]),
      },
    });
    const { code, err } = await runCli(['snapshot', 'save', join(dir, 's.db')], client, { tty: true, ...options });
    expect([code, err.split('still waiting').length - 1]).toEqual([0, Number(isTold)]);
  });

  const refused = { code: 128, err: expect.stringContaining('snapshot save -') };

  it('snapshot save does not replace a pipe', async () => {
    const path = join(dir, 'pipe');
    execFileSync('mkfifo', [path]);
    expect(await save(path, whole)).toMatchObject(refused);
    expect(lstatSync(path).isFIFO()).toBe(true);
  });

  itWith('/proc')('snapshot save does not replace a link that leads through /proc to a regular file', async () => {
    const descriptor = openSync(join(dir, 'redirected'), 'w');
    onTestFinished(() => closeSync(descriptor));
    const path = join(dir, 'stdout');
    symlinkSync(`/proc/self/fd/${descriptor}`, path);
    expect(await save(path, whole)).toMatchObject(refused);
    expect(lstatSync(path).isSymbolicLink()).toBe(true);
  });

  it('snapshot save accepts a link to a regular file', async () => {
    const path = join(dir, 'latest.db');
    writeFileSync(join(dir, 'old.db'), 'old');
    symlinkSync('old.db', path);
    expect(await save(path, whole)).toMatchObject({ code: 0 });
    expect(readFileSync(path).equals(whole)).toBe(true);
  });

  it('a new file in /dev/shm is no device', () => {
    expect(leadsToDevice('/dev/shm/no-such-backup.db')).toBe(false);
  });

  it('snapshot save reports a path that it cannot write', async () => {
    const nowhere = join(dir, 'no/s.db');
    const reason = `could not open ${nowhere}.part (open ${nowhere}.part: no such file or directory)`;
    expect(await runCli(['snapshot', 'save', nowhere], undefined)).toMatchObject({
      code: 5,
      err: `Error: ${reason}\n`,
    });
    const taken = join(dir, 'taken');
    mkdirSync(join(taken, 'full'), { recursive: true });
    const { code, err } = await save(taken, whole);
    expect(code).toBe(5);
    expect(err).toContain(`Error: could not rename ${taken}.part to ${taken} (rename ${taken}.part ${taken}: `);
    expect(err).toContain('hint: name a file, or use --dir');
    expect(readdirSync(dir)).toEqual(['taken']);
  });

  it('snapshot save leaves no file when it is interrupted', async () => {
    const io = fakeIo({ tty: true });
    const blob = whole.subarray(0, 5000);
    const items = (async function* () {
      yield { blob, remaining_bytes: 7n, version: '' };
      io.interrupt('SIGINT');
      yield new Error('cancelled');
    })();
    const client = fakeClient({ kv: { range: {} }, maintenance: { status: { leader: 1n }, snapshot: stream(items) } });
    const run = await runCli(['snapshot', 'save', join(dir, 's.db')], client, { io });
    expect(run).toMatchObject({ code: 130, out: '' });
    expect(run.err).toContain('snapshot');
    expect(run.err).not.toContain('Error');
    expect(readdirSync(dir)).toEqual([]);
  });

  it.each([[[]], [['a', 'b']]])('snapshot save %j is refused unless there is exactly one filename', async (argv) => {
    const message = 'Error: snapshot save expects one argument <filename>\n';
    expect(await runCli(['snapshot', 'save', ...argv], undefined)).toMatchObject({ code: 128, err: message });
  });

  it('snapshot save exits with 128 if the certificate files are unusable', async () => {
    const unusable = (): never => {
      throw new ClientError('config', 'KeyFile and CertFile must both be present');
    };
    expect(await runCli(['snapshot', 'save', join(dir, 's.db')], unusable)).toMatchObject({ code: 128, out: '' });
    expect(readdirSync(dir)).toEqual([]);
  });

  it('with several endpoints, snapshot save picks an up-to-date follower, and says so on a terminal', async () => {
    const blobs = stream([{ blob: whole, remaining_bytes: 0n, version: '3.6.1' }]);
    const state = (id: bigint, isCurrent: boolean) =>
      fakeClient({
        kv: { range: isCurrent ? {} : new ClientError('rpc', 'etcdserver: request timed out') },
        maintenance: { status: { header: { member_id: id }, leader: 1n }, snapshot: blobs },
      });
    const clients = { 'a:1': state(1n, true), 'b:1': state(2n, false), 'c:1': state(3n, true) };
    const argv = ['snapshot', 'save', join(dir, 's.db'), `--endpoints=${Object.keys(clients).join(',')}`];
    for (const tty of [true, false]) {
      const run = await runCli(argv, ({ endpoints: [one = ''] }) => Reflect.get(clients, one), { tty });
      expect(run.code).toBe(0);
      expect(run.err.includes('The snapshot is taken from c:1\n')).toBe(tty);
    }
    expect(Object.values(clients).map((client) => client.requests('maintenance.snapshot').length)).toEqual([0, 0, 2]);
  });
});

describe('snapshot save -', () => {
  it('"snapshot save -" writes only the snapshot to stdout', async () => {
    const run = await save('-', whole);
    expect(run).toMatchObject({ code: 0, err: '' });
    expect(run.io.outBytes().equals(whole)).toBe(true);
  });

  it.each([
    ['a changed byte', Buffer.concat([Buffer.from('x'), whole.subarray(1)]), undefined, /^the snapshot is damaged/],
    ['no digest', database, undefined, /^sha256 checksum not found \[bytes: 3145728\]/],
    ['an end too soon', whole.subarray(0, 4096), new Error('connection lost'), /^connection lost/],
    ['nothing at all', new Uint8Array(0), undefined, /^sha256 checksum not found \[bytes: 0\]/],
  ] as const)('"snapshot save -" exits with 5 after %s', async (_what, bytes, ends, message) => {
    const run = await save('-', bytes, ends);
    expect(run.code).toBe(5);
    expect(run.err.replace('Error: ', '')).toMatch(message);
  });

  it('"snapshot save -" refuses to write to a terminal', async () => {
    const run = await runCli(['snapshot', 'save', '-'], undefined, { tty: true });
    expect(run.code).toBe(128);
    expect(run.err).toContain('stdout, which is a terminal');
  });

  it('"snapshot save -" shows its progress if only stderr is a terminal', async () => {
    const io = fakeIo({ tty: true });
    const run = await save('-', whole, undefined, { io: { ...io, stdout: { ...io.stdout, isTty: false } } });
    expect(run.code).toBe(0);
    expect(run.err).toContain('% of 3.1 MB');
    expect(run.io.outBytes().equals(whole)).toBe(true);
  });
});
