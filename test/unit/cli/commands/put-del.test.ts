import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { utf8 } from '../../../support/bytes.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { type FakeClient, fakeClient } from '../../../support/fakes/fake-client.ts';
import { Home } from '../../../support/home.ts';

/**
 * Runs del on a terminal in a protected context, confirms the context's prompt, and returns the output after that
 * prompt.
 */
async function inProtected(argv: readonly string[], client: FakeClient, answer: string) {
  const home = new Home();
  home.write('prod', { endpoints: ['127.0.0.1:2379'], protected: true });
  const io = fakeIo({ tty: true, env: home.env });
  const lines = Readable.from([utf8('prod\n'), utf8(answer)])[Symbol.asyncIterator]();
  const stdin = { ...io.stdin, [Symbol.asyncIterator]: () => lines };
  const run = await runCli(['del', '--context=prod', ...argv], client, { io: { ...io, stdin } });
  return { ...run, err: run.err.replace(/^prod: .*\n(This context.*\nType prod to go on: )?/, '') };
}

describe('put', () => {
  it.each([
    [['k', 'v'], undefined, { key: utf8('k'), value: utf8('v'), lease: 0n }],
    [['k', ''], undefined, { value: utf8('') }],
    [['k', 'v', 'extra'], undefined, { value: utf8('v') }],
    [['k'], 'from stdin\n', { value: utf8('from stdin\n') }],
    [['--', '-k', '-v'], undefined, { key: utf8('-k'), value: utf8('-v') }],
    [['k', 'v', '--lease', '1f'], undefined, { lease: 31n }],
    [['k', 'v', '--lease=-1'], undefined, { lease: -1n }],
    [['k', 'v', '--prev-kv'], undefined, { prev_kv: true }],
    [['k', '--ignore-value'], undefined, { ignore_value: true, value: utf8('') }],
    [['k', 'v', '--ignore-lease'], undefined, { ignore_lease: true }],
  ])('put %j with stdin %j sends the expected request', async (argv, stdin, request) => {
    const client = fakeClient({ kv: { put: {} } });
    const run = await runCli(['put', ...argv], client, stdin === undefined ? {} : { stdin });
    expect(run).toMatchObject({ code: 0, out: 'OK\n', err: '' });
    expect(client.requests('kv.put')).toMatchObject([request]);
  });

  it('put accepts any bytes from stdin', async () => {
    const client = fakeClient({ kv: { put: {} } });
    const stdin = Uint8Array.from({ length: 256 }, (_, byte) => byte);
    await runCli(['put', 'k'], client, { stdin });
    expect(Buffer.from((client.requests('kv.put')[0] as { value: Uint8Array }).value)).toEqual(Buffer.from(stdin));
  });

  const needs = 'put command needs 1 argument and input from stdin or 2 arguments';
  it.each([
    [[], needs],
    [['k'], needs],
    [['k', 'v', '--ignore-value'], "put command needs only 1 argument when 'ignore-value' is set"],
    [['k', 'v', '--lease=zz'], 'bad lease ID (strconv.ParseInt: parsing "zz": invalid syntax), expecting ID in Hex'],
  ])('put refuses %j', async (argv, message) => {
    expect(await runCli(['put', ...argv], undefined)).toMatchObject({ code: 128, out: '', err: `Error: ${message}\n` });
  });

  it('put says on a terminal that it is waiting for the value', async () => {
    const client = fakeClient({ kv: { put: {} } });
    const { err } = await runCli(['put', 'k'], client, { stdin: 'v', tty: true });
    expect(err).toBe('reading the value from the terminal; end it with Ctrl-D\n');
  });
});

describe('del', () => {
  it.each([
    [['k'], { key: utf8('k'), range_end: utf8('') }, ''],
    [['k', '--prefix'], { range_end: utf8('l') }, ''],
    [['k', '--from-key'], { range_end: utf8('\0') }, ''],
    [['', '--prefix'], { key: utf8('\0'), range_end: utf8('\0') }, ''],
    [['a', 'b', '--range'], { range_end: utf8('b') }, ''],
    [['a', 'b'], { range_end: utf8('b') }, ''],
    [['k', '--prev-kv'], { prev_kv: true }, ''],
  ])('del %j sends the expected request', async (argv, request, err) => {
    const client = fakeClient({ kv: { deleteRange: { deleted: 2n } } });
    expect(await runCli(['del', ...argv], client)).toMatchObject({ code: 0, out: '2\n', err });
    expect(client.requests('kv.deleteRange')).toMatchObject([request]);
  });

  it('del warns on a terminal before it deletes a range without --range', async () => {
    const io = fakeIo({ tty: true });
    const piped = { ...io, stdin: { ...io.stdin, isTty: false } };
    const run = await runCli(['del', 'a', 'b'], fakeClient({ kv: { deleteRange: {} } }), { io: piped });
    expect(run.err).toBe(
      'Warning: Keys between "a" and "b" will be deleted. You can provide `--range` flag to avoid the delay.\n',
    );
  });

  it('del --dry-run prints what del would print, and deletes nothing', async () => {
    const kvs = [{ key: utf8('k1'), value: utf8('v1') }];
    const client = fakeClient({ kv: { range: [{ count: 2n }, { count: 1n, kvs }] } });
    expect(await runCli(['del', 'k', '--prefix', '--dry-run'], client)).toMatchObject({ code: 0, out: '2\n', err: '' });
    const { out } = await runCli(['del', 'k', '--prefix', '--dry-run', '--prev-kv'], client);
    expect(out).toBe('1\nk1\nv1\n');
    expect(client.requests('kv.range')).toEqual([
      { key: utf8('k'), range_end: utf8('l'), count_only: true },
      { key: utf8('k'), range_end: utf8('l'), count_only: false },
    ]);
    client.verify();
  });

  it.each(['--prefix', '--from-key'])('del %s does not prompt on a terminal', async (flag) => {
    const client = fakeClient({ kv: { deleteRange: { deleted: 3n } } });
    expect(await runCli(['del', '', flag], client, { tty: true })).toMatchObject({ code: 0, out: '3\n', err: '' });
  });

  it.each([
    [true, "to undo: etcdctl rollback --undo-rev 7 --prefix --only-endpoints=127.0.0.1:1 --user=me -- '-a b'\n"],
    [false, ''],
  ])('del shows the undo command only in an interactive shell: %s', async (isJob, err) => {
    const client = fakeClient({ kv: { deleteRange: { deleted: 3n, header: { revision: 7n } } } });
    const io = { ...fakeIo({ tty: true }), isShellJob: () => isJob };
    const argv = ['del', '--endpoints=127.0.0.1:1', '--user=me:secret', '--prefix', '--', '-a b'];
    expect(await runCli(argv, client, { io })).toMatchObject({ code: 0, out: '3\n', err });
  });

  const ask = 'This deletes 348 keys';
  it.each([
    [['/r/', '--prefix'], 'y\n', `${ask} under "/r/" on prod. Go on? [y/N] `],
    [['a', '--from-key'], 'yes\n', `${ask} from "a" to the last key on prod. Go on? [y/N] `],
    [['a', 'c'], 'y\n', `${ask} from "a" to before "c" on prod. Go on? [y/N] `],
    [['', '--prefix'], '348\n', `${ask} of the whole store on prod.\nType 348 to go on: `],
    [['a', 'c', '--range'], '', ''],
    [['/r/', '--prefix', '--yes'], '', ''],
    [['one'], '', ''],
  ])('del asks for confirmation before deleting a range in a protected context: %j', async (argv, stdin, err) => {
    const client = fakeClient({ kv: { range: { count: 348n }, deleteRange: { deleted: 348n } } });
    const run = await inProtected(argv, client, stdin);
    expect(run).toMatchObject({ code: 0, out: '348\n', err });
  });

  it.each([
    [['/r/', '--prefix'], '\n'],
    [['/r/', '--prefix'], ''],
    [['', '--from-key'], 'y\n'],
  ])('del deletes nothing unless the user confirms: %j, %j', async (argv, stdin) => {
    const client = fakeClient({ kv: { range: { count: 348n } } });
    const run = await inProtected(argv, client, stdin);
    expect(run).toMatchObject({ code: 1, out: '', err: expect.stringContaining('not confirmed: nothing was done') });
    client.verify();
  });

  it("del's confirmation prompt omits the number of keys if the user may not read them", async () => {
    const denied = new ClientError('rpc', 'etcdserver: permission denied', { code: StatusCode.PermissionDenied });
    const client = fakeClient({ kv: { range: denied, deleteRange: { deleted: 3n } } });
    const run = await inProtected(['k', '--prefix'], client, 'y\n');
    expect(run).toMatchObject({ code: 0, err: expect.stringContaining('This deletes all keys under "k" on') });
  });

  const needs = 'del command needs one argument as key and an optional argument as range_end';
  it.each([
    [[], needs],
    [['a', 'b', 'c'], needs],
    [['k', '--prefix', '--from-key'], '`--prefix` and `--from-key` cannot be set at the same time, choose one'],
    [['a', 'b', '--prefix'], 'too many arguments, only accept one argument when `--prefix` or `--from-key` is set'],
  ])('del refuses %j', async (argv, message) => {
    expect(await runCli(['del', ...argv], undefined)).toMatchObject({ code: 128, err: `Error: ${message}\n` });
  });
});

describe('compaction', () => {
  it.each([
    [['5'], { revision: 5n, physical: false }],
    [['5', '--physical'], { revision: 5n, physical: true }],
  ])('compaction %j sends the expected request', async (argv, request) => {
    const client = fakeClient({ kv: { compact: {} } });
    expect(await runCli(['compaction', ...argv], client)).toMatchObject({ code: 0, out: 'compacted revision 5\n' });
    expect(client.requests('kv.compact')).toEqual([request]);
  });

  it.each([
    [
      [],
      128,
      'compaction command needs 1 argument\n  hint: give a revision, or --latest to discard all history. --latest --keep=N keeps the last N revisions',
    ],
    [['1', '2'], 128, 'compaction command needs 1 argument'],
    [['abc'], 1, 'strconv.ParseInt: parsing "abc": invalid syntax'],
  ])('compaction refuses %j', async (argv, code, message) => {
    expect(await runCli(['compaction', ...argv], undefined)).toMatchObject({ code, err: `Error: ${message}\n` });
  });
});
