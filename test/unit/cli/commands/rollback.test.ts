import { expect, it } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { FakeStore } from '../../operations/history/fake-store.ts';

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
  expect(await runCli(['rollback', ...line.split(' ')], undefined)).toMatchObject({
    code: 128,
    err: expect.stringContaining(message),
  });
});

it('prints an undo command for the same cluster and only the affected prefix, without the password', async () => {
  const store = new FakeStore().write('/x/a=1 /x/b=1', '/x/a /x/b');
  store.maxOps = 1;
  const client = await store.access().client();
  const { out, err } = await runCli(
    ['rollback', '--undo-rev=3', '--yes', '--endpoints=127.0.0.1:1', '--user=u:secret'],
    () => client,
  );
  const undo = ': etcdctl rollback --to-rev 3 --prefix /x/ --endpoints=127.0.0.1:1 --user=u\n';
  expect([out, err]).toEqual([expect.stringContaining(undo), expect.stringContaining(undo)]);
});
