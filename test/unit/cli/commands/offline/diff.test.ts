import { beforeAll, describe, expect, it } from 'vitest';
import { tryLockFile } from '../../../../../src/base/files/file-lock.ts';
import { runOffline } from '../../../../support/cli.ts';
import { History } from '../../../../support/offline/history.ts';
import { databaseOf, someHistory, useScratch, withDigest } from '../../../../support/offline/scratch.ts';
import { itWith } from '../../../../support/skipped.ts';
import { LOCKS } from '../../../../support/system.ts';

const scratch = useScratch();

function later(): Buffer {
  const history = someHistory();
  history.commit([
    ['a/1', undefined],
    ['a/2', 'two'],
  ]); // 7: the lease is gone
  history.commit([['b', '']]); // 8: the same once more
  history.commit([['c', 'new']]); // 9
  return withDigest(databaseOf(history));
}

let old: string;
let recent: string;
beforeAll(() => {
  old = scratch.put('old.db', withDigest(databaseOf(someHistory())));
  recent = scratch.put('new.db', later());
});

const diff = (...argv: string[]) => runOffline('etcdutl', ['snapshot', 'diff', ...argv]);

describe('snapshot diff', () => {
  it('snapshot diff reports removed, new and changed keys', async () => {
    expect(await diff(old, recent)).toMatchObject({ code: 0, out: '- a/1\n~ a/2\n+ c\n', err: '' });
    expect(await diff(recent, old)).toMatchObject({ code: 0, out: '+ a/1\n~ a/2\n- c\n', err: '' });
    expect(await diff(old, recent, 'a/', '--prefix')).toMatchObject({ out: '- a/1\n~ a/2\n' });
    expect(await diff(old, recent, '--prefix', 'a/')).toMatchObject({ out: '- a/1\n~ a/2\n' });
    expect(await diff(old, recent, 'c')).toMatchObject({ out: '+ c\n' });
    expect(await diff(old, old)).toMatchObject({ code: 0, out: '', err: '' });
  });

  it('snapshot diff -w json shows the old and the new key-value pair', async () => {
    const lines = (await diff(old, recent, '-w', 'json')).out.trimEnd().split('\n');
    expect(JSON.parse(lines[1] ?? '')).toEqual({
      change: 'changed',
      key: 'YS8y',
      before: { key: 'YS8y', create_revision: 3, mod_revision: 3, version: 1, value: 'dHdv', lease: 0x1234 },
      after: { key: 'YS8y', create_revision: 3, mod_revision: 7, version: 2, value: 'dHdv' },
    });
    expect((await diff(old, recent, '-w', 'table')).out).toContain('│ removed │ a/1 │            5 │      3 B │');
    expect((await diff(old, old, '-w', 'table')).out).toContain('CHANGE');
    expect(await diff(old, recent, '-w', 'protobuf')).toMatchObject({ code: 4, out: '' });
  });

  describe('--decode', () => {
    const object = (replicas: number, managedBy: string): string =>
      JSON.stringify({
        apiVersion: 'example.io/v1',
        kind: 'Web',
        metadata: { name: 'a', managedFields: [{ manager: managedBy }] },
        spec: { replicas, image: 'nginx:1.29' },
      });
    let monday: string;
    let tuesday: string;
    beforeAll(() => {
      const history = new History();
      history.commit([['/web/a', object(3, 'kubectl')]]);
      history.commit([['/web/b', object(3, 'kubectl')]]);
      history.commit([['/web/gone', 'x']]);
      monday = scratch.put('monday.db', withDigest(databaseOf(history)));
      history.commit([['/web/a', object(5, 'helm')]]);
      history.commit([['/web/b', object(3, 'helm')]]);
      history.commit([['/web/gone', undefined]]);
      history.commit([['/web/new', 'x']]);
      tuesday = scratch.put('tuesday.db', withDigest(databaseOf(history)));
    });

    it('snapshot diff --decode shows the changed lines of an object, without managedFields', async () => {
      expect(await diff(monday, tuesday, '--decode')).toMatchObject({
        code: 0,
        out: '~ /web/a\n    spec:\n  -   replicas: 3\n  +   replicas: 5\n~ /web/b\n- /web/gone\n+ /web/new\n',
        err: '',
      });
      expect(await diff(monday, tuesday)).toMatchObject({ out: '~ /web/a\n~ /web/b\n- /web/gone\n+ /web/new\n' });
    });

    it('snapshot diff --decode says on a terminal that only managedFields changed', async () => {
      const { out } = await runOffline('etcdutl', ['snapshot', 'diff', monday, tuesday, '--decode'], { tty: true });
      expect(out).toContain('~ /web/b\n  # only managedFields changed, in the entries of kubectl, helm\n');
    });

    it('snapshot diff --decode has both objects in JSON and YAML, and the changed lines in a table', async () => {
      const [first = '', , gone = ''] = (await diff(monday, tuesday, '--decode', '-w', 'json')).out.split('\n');
      expect(JSON.parse(first)).toMatchObject({
        change: 'changed',
        before: { key: '/web/a', value: { spec: { replicas: 3 } } },
        after: { key: '/web/a', value: { spec: { replicas: 5 } } },
      });
      expect(JSON.parse(gone)).toMatchObject({ change: 'removed', before: { value_type: 'text', value: 'x' } });
      expect((await diff(monday, tuesday, '--decode', '-w', 'yaml')).out.match(/^---$/gm)).toHaveLength(3);
      expect((await diff(monday, tuesday, '--decode', '-w', 'table')).out).toContain('│ -   replicas: 3 │');
    });

    it('snapshot diff fails if --encryption-config cannot be read', async () => {
      const path = scratch.path('missing.yaml');
      expect(await diff(monday, tuesday, `--encryption-config=${path}`)).toMatchObject({
        code: 1,
        out: '',
        err: expect.stringContaining(`Error: --encryption-config=${path}: `),
      });
    });
  });

  it('snapshot diff --exit-code exits with 8 only if there are differences', async () => {
    expect(await diff(old, recent, '--exit-code')).toMatchObject({ code: 8, err: '' });
    expect(await diff(old, recent, '--exit-code', 'b')).toMatchObject({ code: 0 });
  });

  it('snapshot diff reads one of the two snapshots from stdin', async () => {
    const options = { stdin: later(), env: { TMPDIR: scratch.directory } };
    const run = await runOffline('etcdctl', ['snapshot', 'diff', old, '-'], options);
    expect(run).toMatchObject({ code: 0, out: '- a/1\n~ a/2\n+ c\n' });
    expect(await diff('-', '-')).toMatchObject({ code: 128 });
  });

  it.each([[[]], [['a']], [['a', 'b', 'c', 'd']]])('snapshot diff %j exits with 128', async (argv) => {
    const message = 'Error: snapshot diff needs two filenames as arguments and an optional key\n';
    expect(await diff(...argv)).toMatchObject({ code: 128, out: '', err: expect.stringContaining(message) });
  });

  itWith(LOCKS)('snapshot diff releases the locks of both files after any failure', async () => {
    const paths = ['a', 'b'].map((name) => scratch.put(name, databaseOf(someHistory())));
    const [first = '', second = ''] = paths;
    const lock = tryLockFile(second, 'exclusive');
    const refused = await diff(first, second, '--timeout=1ms');
    lock?.release();
    expect(refused).toMatchObject({ code: 1, out: '' });
    expect(refused.err).toContain(`Error: lock ${second}: `);
    expect(await diff(first, second)).toMatchObject({ code: 0, out: '' });
    for (const path of paths) {
      const again = tryLockFile(path, 'exclusive');
      expect(again).toBeDefined();
      again?.release();
    }
  });
});
