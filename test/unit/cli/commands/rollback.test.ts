// @also mutation
import { expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { printedArguments, printedCommands } from '../../../support/printed-commands.ts';
import { wordsOf } from '../../../support/words.ts';
import { WatchedStore } from '../../operations/rollback/store.ts';

it.each([
  ['a', 'needs either'],
  ['a --to-rev=2 --undo-rev=2', 'needs either'],
  ['a --to-rev=0', '--to-rev must be at least 1'],
  ['--undo-rev=0', '--undo-rev must be at least 2'],
  ['--to-rev=2 --prefix', 'needs a key'],
  ['a --to-rev=2 --skip-hash-check', '--skip-hash-check needs --from'],
  ['a --from=', '--from needs a filename'],
  ['a b --prefix --to-rev=2', 'only one of'],
  ['a --to-rev=2 --expired-leases=x', 'must be fail, skip or permanent'],
])('rollback refuses %s', async (line, message) => {
  expect(await runCli(['rollback', ...wordsOf(line)], undefined)).toMatchObject({
    code: 128,
    err: expect.stringContaining(message),
  });
});

async function run(store: WatchedStore, argv: readonly string[], io = fakeIo()) {
  const client = await store.access().client();
  return runCli([...argv.slice(0, 1), '--yes', ...argv.slice(1)], () => client, { io });
}

const rollback = (store: WatchedStore, line: string, io = fakeIo()) => run(store, ['rollback', ...wordsOf(line)], io);
const paste = (store: WatchedStore, command = '') => run(store, printedArguments(command));

it('the undo command that rollback prints repeats the endpoints, lists only the revisions that rollback wrote, and omits the password', async () => {
  const store = new WatchedStore().write('/x/a=1 /x/b=1', '/x/a /x/b');
  store.maxOps = 1;
  store.onTxn = ({ success = [] }) => void (success.length > 0 && store.write(`/x/other=${store.revision}`));
  const { out } = await rollback(store, '--undo-rev=3 --endpoints=127.0.0.1:1 --user=u:secret');
  expect(printedCommands(out)).toEqual([
    'etcdctl rollback --undo-rev 5,7 --prefix /x/ --only-endpoints=127.0.0.1:1 --user=u',
  ]);
});

it.each([
  ['–user=root:hunter2', '–user'],
  ['z=1', 'z=1'],
])('the undo of a rollback up to %s ends at %s, and reverts the rollback', async (typed, printed) => {
  const store = new WatchedStore().write('a=1 z=1', 'a z');
  const [undo = ''] = printedCommands((await rollback(store, `--undo-rev=3 -- a ${typed}`)).out);
  expect([store.state, printedArguments(undo).at(-1)]).toEqual(['a=1 z=1', printed]);
  await paste(store, undo);
  expect(store.state).toBe('');
});

it.each(['–prefix', '–recursive', '\u200b--prefix', '–user=root:hunter2'])(
  'rollback --to-rev refuses the range end %j',
  async (word) => {
    const store = new WatchedStore().write('a=1 z=1', 'a z');
    const { code, err } = await rollback(store, `--to-rev=2 -- a ${word}`);
    expect([code, store.state, err]).toEqual([128, '', expect.stringContaining('is refused as the end of a range')]);
    expect(err).not.toContain('hunter2');
  },
);

it('rollback prints the undo command when it is interrupted', async () => {
  const store = new WatchedStore().write('a=1 b=1 c=1', 'a b c');
  const io = fakeIo();
  store.maxOps = 1;
  store.onTxn = ({ success = [] }) => void (success.length > 0 && store.revision === 4n && io.interrupt('SIGINT'));
  const { code, err } = await rollback(store, '--undo-rev=3', io);
  expect([code, store.state]).toEqual([130, 'a=1 b=1']);
  expect(err).toContain('rollback stopped after 2 of 3 keys: interrupted');
  await paste(store, /^to undo: (.*)/m.exec(err)?.[1]);
  expect(store.state).toBe('');
});

it('rollback reports a conflict, and the command in its hint finishes the rollback with the same flags', async () => {
  const store = new WatchedStore().write('-a=1 -b=1', '-a -b');
  store.onTxn = ({ success = [] }) => void (success.length === 2 && store.write(`-b=${store.revision}`));
  const flags = '--expired-leases=skip --include-locks --allow-volume-deletion --max-request-bytes=9000';
  const { code, err } = await rollback(store, `--to-rev=2 --from-key ${flags} -- -a`);
  expect([code, err]).toEqual([1, expect.stringContaining('\n  modified: -b\n')]);
  const [hint] = printedCommands(err);
  expect(printedArguments(hint!)).toEqual(expect.arrayContaining(wordsOf(flags)));
  const out = expect.stringContaining('! -b: skipped, another client has just modified it');
  expect(await paste(store, hint)).toMatchObject({ code: 0, out });
  expect(store.state).toBe('-a=1 -b=4');
});

it('rollback succeeds with a warning if another client writes to the range at the same time', async () => {
  const store = new WatchedStore().write('/a=1', '/a');
  store.onTxn = () => void store.write('/b=1');
  const err = expect.stringContaining('Warning: another client modified /b');
  expect(await rollback(store, '/ --prefix --to-rev=2')).toMatchObject({ code: 0, err });
});

it.each([
  ['/app/ --to-rev=2', 1],
  ['/app --undo-rev=3', 1],
  ['/ap --to-rev=2', 0],
])('rollback %s suggests --prefix', async (line, code) => {
  const store = new WatchedStore().write('/app/a=1', '/app/a');
  const result = await rollback(store, line);
  expect([result.code, store.state]).toEqual([code, '']);
  await paste(store, printedCommands(result.err)[0]);
  expect(store.state).toBe('/app/a=1');
});

it('a user who may only read gets the plan of --dry-run with a warning, but cannot roll back', async () => {
  const store = new WatchedStore().write('a=1', 'a=2');
  store.onTxn = () => {
    throw new ClientError('rpc', 'etcdserver: permission denied');
  };
  expect(await rollback(store, 'a --to-rev=2 --dry-run')).toMatchObject({
    code: 0,
    out: expect.stringContaining('~ a'),
    err: expect.stringContaining('Warning: this user may not write all these keys'),
  });
  expect([(await rollback(store, 'a --to-rev=2')).code, store.state]).toEqual([1, 'a=2']);
});

it('rollback undoes the revisions of each --undo-rev', async () => {
  const store = new WatchedStore().write('a=1', 'b=1', 'c=1');
  await rollback(store, '--undo-rev=2 --undo-rev=4');
  expect(store.state).toBe('b=1');
});

it('a rollback of several transactions writes before it deletes, and still lists the keys in their order', async () => {
  const store = new WatchedStore().write('old=1', 'old new=1');
  const states: string[] = [];
  store.maxOps = 1;
  store.onTxn = () => void states.push(store.state);
  const { out } = await rollback(store, '--undo-rev=3 -w json');
  expect([states.includes(''), store.state]).toEqual([false, 'old=1']);
  expect(JSON.parse(out).changes.map(({ change }: { change: string }) => change)).toEqual(['removed', 'added']);
});

it("rollback's plan marks the keys that are attached to live leases", async () => {
  const store = new WatchedStore().write('a=1=7 c=1', 'a b=1=7 c lock/7==7');
  store.leases.add(7n);
  expect((await rollback(store, 'a --from-key --to-rev=2 --dry-run')).out).toBe(
    `+ a (live lease)
- b (live lease)
+ c
! lock/7: skipped, it belongs to a lock or an election (see --include-locks)
2 to create, 0 to change, 1 to delete; 2 of them on a live lease
nothing was changed (--dry-run)
`,
  );
});

it('if rollback fails with NOSPACE, its undo command covers the failed transaction too, and it suggests saving a snapshot', async () => {
  const store = new WatchedStore().write('a=1 b=1', 'a b');
  store.maxOps = 1;
  store.onTxn = ({ success = [] }) => {
    if (success.length === 0) return;
    if (store.revision === 3n) store.write('a=1');
    throw new ClientError('rpc', 'etcdserver: mvcc: database space exceeded');
  };
  const { err } = await rollback(store, '--undo-rev=3');
  expect(printedCommands(err.replaceAll(/history-\w+/g, 'history'))).toEqual([
    'etcdctl rollback a --to-rev=3 --dry-run',
    'etcdctl rollback b --to-rev=3 --dry-run',
    'etcdctl rollback --undo-rev 4 --prefix a',
    'etcdctl alarm disarm',
    'etcdctl rollback --undo-rev 3 --save-first=history.db --free-space',
  ]);
  expect(err).not.toContain('may have been applied');
});

it('rollback lists the later revisions that changed the skipped keys, and suggests a command that undoes those revisions too', async () => {
  const store = new WatchedStore().write('a=1 b=1', 'a=2 b=2', 'other=1', 'a=3', 'a', 'other=2', 'b=3');
  const { code, err } = await rollback(store, '--undo-rev=3');
  expect([code, err]).toEqual([1, expect.stringContaining('keys that were modified later: 2, at revisions 5-6,8\n')]);
  expect(await paste(store, printedCommands(err)[0])).toMatchObject({ code: 0 });
  expect(store.state).toBe('a=1 b=1 other=2');
});
