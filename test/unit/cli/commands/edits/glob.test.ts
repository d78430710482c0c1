import { describe, expect, it } from 'vitest';
import type { RangeRequest } from '../../../../../src/protocol/wire/index.ts';
import { fakeIo } from '../../../../support/fakes/fake-io.ts';
import { denied, text } from '../../../../support/fakes/key-store.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';
import { besideWayBack, Cluster, numbered } from './cluster.ts';

const services = {
  '/r': '0',
  '/s/a/host': '1',
  '/s/a/port': '2',
  '/s/b/port': '3',
  '/s/b/tls/port': '4',
  '/s/c/port': '5',
  '/t': '6',
};
const PORTS = '/s/*/port --glob';

describe('get and ls', () => {
  it.each([
    [`get ${PORTS}`, '/s/a/port\n2\n/s/b/port\n3\n/s/c/port\n5\n'],
    [`get ${PORTS} --limit=1`, '/s/a/port\n2\n'],
    [`get ${PORTS} --keys-only --limit=2`, '/s/a/port\n\n/s/b/port\n\n'],
    [`get ${PORTS} --rev=4 --print-value-only`, '2\n'],
    ['get /s/**/port --glob --print-value-only', '2\n3\n4\n5\n'],
    ['get /t --glob', '/t\n6\n'],
    ['get /s/* --glob', ''],
    [`ls ${PORTS}`, '/s/a/port\n/s/b/port\n/s/c/port\n'],
    ['ls /? --glob --rev=2 -w json', '{"name":"L3I=","prefix":false,"keys":1,"modRevision":2}\n'],
    ['ls /s/* --glob', ''],
  ])('%s prints the matches, and a hint only if there are none', async (line, out) => {
    const err = expect.stringMatching(out === '' ? /^hint: no key matches.*\n$/ : /^$/);
    expect(await new Cluster(services).run(line, { tty: true })).toMatchObject({ code: 0, out, err });
  });

  it.each([
    ['', { count: 3, kvs: { length: 3 } }, undefined],
    [' --limit=2', { count: 3, kvs: { length: 2 } }, true],
  ])('the response of get%s counts the matches', async (flags, expected, more) => {
    const response = JSON.parse((await new Cluster(services).run(`get ${PORTS} -w json${flags}`)).out);
    expect([response.count, response.kvs.length, response.more]).toEqual([expected.count, expected.kvs.length, more]);
  });

  it('--count-only and --must-exist are about the matches', async () => {
    const cluster = new Cluster(services);
    const { out } = await cluster.run(`get ${PORTS} --count-only -w fields`);
    expect(out).toMatch(/"Revision" : 8\n[^K]*"More" : false\n"Count" : 3\n$/);
    expect(await cluster.run('get /s/* --glob --must-exist')).toMatchObject({ code: 8 });
  });

  it('get reads only the range of the literal beginning, and only the values of the matches, at one revision', async () => {
    const cluster = new Cluster(services);
    const requests: string[] = [];
    cluster.before = (_, request) => {
      const { key, range_end: end, keys_only: keysOnly, serializable }: Partial<RangeRequest> = request;
      requests.push(`${text(key!)} ${text(end!)} ${keysOnly ? 'keys' : 'values'} ${serializable}`);
      if (!keysOnly) cluster.put({ '/s/c/port': 'later' });
    };
    expect((await cluster.run(`get ${PORTS} --consistency=s --print-value-only`)).out).toBe('2\n3\n5\n');
    expect(requests).toEqual([
      '/s/ /s0 keys true',
      '/s/a/port /s/b/port\0 values true',
      '/s/c/port /s/c/port\0 values true',
    ]);
  });

  it('the limit of get applies across pages', async () => {
    const { out } = await new Cluster(numbered('/k', 100)).run('get /k??1 --glob --limit=3 --keys-only');
    expect(out).toBe('/k001\n\n/k011\n\n/k021\n\n');
  });
});

describe('del', () => {
  const others = { '/r': '0', '/s/a/host': '1', '/s/b/tls/port': '4', '/t': '6' };

  it('del deletes exactly the matches, and shows how to undo that', async () => {
    const cluster = new Cluster(services);
    expect(await cluster.run(`del ${PORTS} --prev-kv`, { tty: true })).toMatchObject({
      code: 0,
      out: '3\n/s/a/port\n2\n/s/b/port\n3\n/s/c/port\n5\n',
      err: 'to undo: etcdctl rollback --undo-rev 9 --prefix /s/\n',
    });
    expect(cluster.keys()).toEqual(others);
    expect((await cluster.run('del /t --glob', { tty: true })).err).toBe(
      'to undo: etcdctl rollback --undo-rev 10 /t\n',
    );
  });

  it('del takes several transactions for many keys, and prints the last revision', async () => {
    const cluster = new Cluster(numbered('/k', 300));
    const { header, deleted, prev_kvs: previous } = JSON.parse((await cluster.run('del /k* --glob -w json')).out);
    expect([header.revision, deleted, previous, cluster.keys()]).toEqual([305, 300, undefined, {}]);
  });

  it.each([
    [`del ${PORTS} --dry-run`, '3\n', 'nothing was deleted (--dry-run)\n'],
    ['del /s/a/h* --glob --dry-run --prev-kv', '1\n/s/a/host\n1\n', 'nothing was deleted (--dry-run)\n'],
    ['del /x* --glob', '0\n', expect.stringContaining('hint: no key matches')],
  ])('%s deletes nothing', async (line, out, err) => {
    const cluster = new Cluster(services);
    expect(await cluster.run(line, { tty: true })).toMatchObject({ code: 0, out, err });
    expect(cluster.keys()).toEqual(services);
  });

  it('keys that other clients write or create meanwhile stay', async () => {
    const cluster = new Cluster(services);
    const theirs = { '/s/b/port': 'theirs', '/s/bb/port': 'new' };
    cluster.beforeWrite(1, () => (cluster.put(theirs), cluster.del('/s/c/port')));
    expect(await cluster.run(`del ${PORTS} --prev-kv`)).toMatchObject({
      code: 1,
      out: '1\n/s/a/port\n2\n',
      err: "Error: some keys were not deleted\n  keys that other clients wrote meanwhile: 1\n    /s/b/port\n  hint: to delete them too: etcdctl del '/s/*/port' --glob\n",
    });
    expect(cluster.keys()).toEqual({ ...others, ...theirs });
  });

  it('a user who may not delete every match deletes none', async () => {
    const cluster = new Cluster(services);
    cluster.before = (method) => (method === 'txn' ? denied() : undefined);
    expect(await cluster.run(`del ${PORTS}`)).toMatchObject({ code: 1, out: '' });
    expect(cluster.writes).toEqual([]);
  });

  it('Ctrl-C stops del between two transactions', async () => {
    const [cluster, io] = [Object.assign(new Cluster(services), { maxTxnOps: 2 }), fakeIo()];
    cluster.beforeWrite(1, () => io.interrupt('SIGINT'));
    const err =
      "Error: del stopped after 2 of 3 keys: interrupted\n  hint: to continue: etcdctl del '/s/*/port' --glob\n";
    expect(besideWayBack(await cluster.run(`del ${PORTS}`, { io }))).toEqual({ code: 130, out: '2\n', err });
  });

  it.each([
    ['', true, 0],
    [' --range', false, 1],
  ])('in a protected context, del --glob%s names the number of matches and asks: %s', async (flags, asks, writes) => {
    const home = temporaryFolder('glob-');
    const [cluster, env] = [new Cluster(services), { XDG_CONFIG_HOME: home }];
    await cluster.run('context add prod --endpoints=127.0.0.1:2379 --protected', { env });
    const { err } = await cluster.run(`del ${PORTS} --context=prod${flags}`, { env, tty: true, stdin: 'prod\n' });
    expect(err.includes('This deletes 3 keys matching "/s/*/port" on prod. Go on?')).toBe(asks);
    expect(cluster.writes).toHaveLength(writes);
  });
});

it.each([
  ['get a* --glob --prefix', '--glob cannot be combined with --prefix'],
  ['del a* --glob --from-key', '--glob cannot be combined with --from-key'],
  ['get a* --glob --sort-by=KEY', '--glob cannot be combined with --sort-by'],
  ['get a* --glob --kind=pods', '--glob cannot be combined with --kind'],
  ['ls a* --glob --tree', '--glob cannot be combined with --tree'],
  ['del a1 a2 --glob', '--glob needs one pattern\n  hint: quote the pattern, so that the shell does not expand it'],
  ['del  --glob', '--glob needs one pattern'],
  ['ls --glob', '--glob needs one pattern'],
])('"%s" is refused before it connects', async (line, message) => {
  expect(await new Cluster().run(line)).toMatchObject({
    code: 128,
    configs: [],
    err: expect.stringContaining(message),
  });
});
