/** The flags of `history` that select changes, on a cluster and on its snapshot. */
import { expect, it } from 'vitest';
import { openClient } from '../../../src/client/index.ts';
import { type CliRun, runPatiently } from '../../support/cli.ts';
import type { FakeIoOptions } from '../../support/fakes/fake-io.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { wordsOf } from '../../support/words.ts';
import { describeTogether } from './harness/scenario.ts';

const widget = (size: number, times: Readonly<Record<string, number>>): string =>
  JSON.stringify({
    apiVersion: 'example.test/v1',
    kind: 'Widget',
    metadata: { managedFields: Object.entries(times).map(([manager, time]) => ({ manager, time: `00:0${time}` })) },
    spec: { size },
  });

describeTogether('history', {}, (scene) => {
  const live = (line: string, options?: FakeIoOptions): Promise<CliRun> =>
    runPatiently([`--endpoints=${scene.cluster.endpoints.join()}`, ...wordsOf(line)], openClient, options);

  /** Saves a snapshot. The returned function runs `history` and its twin, which must print the same. */
  async function twins() {
    const directory = temporaryFolder('history-');
    await live(`snapshot save ${directory}/db`);
    return async (line: string, options?: FakeIoOptions) => {
      const { code, out, err } = await live(`history ${line}`, options);
      // On a terminal, the cluster's progress bar may be on stderr.
      const expected = options?.tty ? { code, out } : { code, out, err };
      expect(await live(`snapshot history ${directory}/db ${line}`, options)).toMatchObject(expected);
      return { code, out, err };
    };
  }

  /** Makes one revision for each change, and returns the revisions. A change without a value is a deletion. */
  async function write(...changes: (readonly [key: string, value?: string])[]): Promise<bigint[]> {
    const { raw } = await scene.client();
    const revisions: bigint[] = [];
    for (const [name, value] of changes) {
      const key = Buffer.from(name);
      const done = value === undefined ? raw.kv.deleteRange({ key }) : raw.kv.put({ key, value: Buffer.from(value) });
      revisions.push((await done).header!.revision);
    }
    return revisions;
  }

  it('history selects by namespace, kind and name, and finds deleted objects', async () => {
    const names = { kind: 'Mouse', shortNames: ['mo'] };
    const definition = { apiVersion: 'v1', kind: 'C', metadata: { name: 'mice.example.test' }, spec: { names } };
    await write(
      ['/registry/apiextensions.k8s.io/customresourcedefinitions/mice.example.test', JSON.stringify(definition)],
      ['/registry/namespaces/shop', ''],
      ['/registry/pods/shop/a', ''],
      ['/registry/pods/shop2/b', ''],
      ['/registry/example.test/mice/shop/b', ''],
      ['/registry/example.test/mice/shop/b'],
    );
    const history = await twins();
    const changes = async (line: string): Promise<string> => {
      const { code, out, err } = await history(`${line} --keys-only`);
      expect({ code, err }).toEqual({ code: 0, err: '' });
      return out.replace(/revision \d+: |\/registry\/| \(version 1\)/g, '');
    };
    const mouse = 'DELETE example.test/mice/shop/b\nPUT example.test/mice/shop/b\n';
    expect(await changes('--namespace=shop')).toBe(`${mouse}PUT pods/shop/a\nPUT namespaces/shop\n`);
    expect(await changes('--kind=mo')).toBe(mouse);
    expect(await changes('b --kind=po')).toBe('PUT pods/shop2/b\n');
    expect(await changes('/registry/pods/ --prefix --namespace=shop')).toBe('PUT pods/shop/a\n');
    expect(await changes('--kind=Pod --namespace=shop --limit=1')).toBe('PUT pods/shop/a\n');
    expect(await history('--kind=podz')).toEqual({
      code: 0,
      out: '',
      err: 'Warning: found no changes of the kind podz\n',
    });
  });

  it('history names the field manager only on a terminal, and says if only managedFields changed', async () => {
    const [, second, third] = await write(
      ['w', widget(1, { helm: 1 })],
      ['w', widget(2, { helm: 1, loop: 2 })],
      ['w', widget(2, { helm: 1, loop: 3 })],
    );
    const history = await twins();
    expect((await history('w --diff --limit=1')).out).toBe(
      `revision ${third}: PUT w (version 3)\n  # only managedFields changed, in the entry of loop\n`,
    );
    const headings = `revision ${third}: PUT w (version 3) by loop\nrevision ${second}: PUT w (version 2) by loop\n`;
    expect((await history(`w --keys-only --rev=${second}`, { tty: true })).out).toBe(headings);
    expect((await history('w', { tty: true })).out).toContain('PUT w (version 1) by helm\n  apiVersion: ');
  });

  it('history formats values in the same way for a pipe and for a terminal', async () => {
    const values = ['', 'plain ~', 'two\nlines', 'tab\t', '\u007f', 'é', '\u202e', 'x'.repeat(70_000)];
    await write(...values.map((value) => ['text', value] as const), ['text']);
    const { out } = await live('history text');
    expect(out).toContain('(version 3)\n  two\n  lines\n');
    expect(out).toBe((await live('history text', { tty: true })).out);
  });

  it('history --keys-only leaves the values out of JSON', async () => {
    await write(['json', 'secret']);
    const { Events } = JSON.parse((await live('history json --keys-only -w json')).out);
    expect(Events.map(({ kv }: { kv: object }) => Object.keys(kv))).toEqual([
      ['key', 'create_revision', 'mod_revision', 'version'],
    ]);
  });

  it.each([
    ['', 'history needs one key'],
    [' k --rev=-1', '--rev must not be negative'],
    [' k --keys-only --diff', '--keys-only cannot be combined with --diff'],
    [' --namespace=', '--namespace must be the name of one Kubernetes namespace'],
    [' a b --kind=po', 'history needs one key'],
  ])('history refuses the arguments %j', async (line, message) => {
    expect(await live(`history${line}`)).toMatchObject({ code: 128, out: '', err: expect.stringContaining(message) });
  });

  it('history --rev compares with earlier versions, and reports only a compaction that affects it', async () => {
    const [, , changed, deleted] = await write(['r/a', '1'], ['r/b', '1'], ['r/a', '2'], ['r/b']);
    const deletion = `revision ${deleted}: DELETE r/b\n  - 1\n`;
    const change = `revision ${changed}: PUT r/a (version 2)\n  - 1\n  + 2\n`;
    let history = await twins();
    expect(await history(`r/ --prefix --diff --rev=${changed}`)).toEqual({ code: 0, out: deletion + change, err: '' });
    expect(await history(`r/a --rev=${deleted! + 5n}`)).toEqual({
      code: 0,
      out: '',
      err: `no versions found: the latest revision is ${deleted}\n`,
    });
    await live(`compaction ${changed} --physical`);
    history = await twins();
    expect(await history(`r/ --prefix --diff --rev=${deleted}`)).toEqual({ code: 0, out: deletion, err: '' });
    expect(await history(`r/ --prefix --diff --rev=${changed}`)).toEqual({
      code: 0,
      out: `${deletion}revision ${changed}: PUT r/a (version 2, previous version compacted)\n  + 2\n`,
      err: `the history is compacted at revision ${changed}: earlier changes may be missing, as may the deletions of that revision\n`,
    });
  });
});
