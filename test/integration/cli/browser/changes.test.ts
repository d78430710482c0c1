/** How the browser shows writes, histories and long keys in a pseudo-terminal of 80x24, with both builds. */
import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { runPrinted } from '../../../support/printed-commands.ts';
import { builds, commandOn, DOWN, ENTER, LEFT, SECRET, setUpFor, temporaryFile } from './set-up.ts';

describe.each(builds)('browse, %s', (_build, etcdctl) => {
  const setUp = setUpFor(etcdctl);

  it('browse shows live changes, and continues after a lost connection', async () => {
    const { cluster, client, open } = await setUp();
    const screen = open(['browse', '/']);
    await screen.shows('> app/');
    await client.put('/app/new').value('1');
    await screen.shows(/app\/ +4 +\d\.\d\n/);
    expect(await screen.type('w', /\n +1 +0 +\d\.\d .* \/app\/\n/)).toContain('+ /app/new');
    await cluster.members[0]!.stop();
    await screen.type(LEFT, 'no connection, the screen may be outdated');
    await cluster.members[0]!.restart();
    await cluster.clear();
    expect(await screen.shows('No keys.')).not.toContain('no connection');
  });

  it('browse and snapshot browse start where the keys differ, and say that a key is outside', async () => {
    const keys = ['/registry/pods/shop/a', '/registry/secrets/shop/a', 'compact_rev_key'];
    const { cluster, open } = await setUp({ data: Object.fromEntries(keys.map((key) => [key, 'x'])) });
    const file = temporaryFile('s.db');
    writeFileSync(file, await cluster.snapshot());
    for (const browse of [['browse'], ['snapshot', 'browse', file]]) {
      const screen = open(browse);
      expect(await screen.shows(/\n\/registry\/\n.*\n> pods\/ +1\n {2}secrets\//)).toContain('1 key is outside');
      expect(await screen.type(LEFT.repeat(2), 'compact_rev_key')).not.toContain('← back');
      await screen.type(LEFT, 'this is the top level');
    }
  });

  it('browse names each writer of Kubernetes objects with its count, and groups the writes in other ways', async () => {
    const mapOf = (manager: string, count: number) =>
      JSON.stringify({
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { managedFields: [{ manager, fieldsV1: { 'f:data': { 'f:count': {} } } }] },
        data: { count: `${count}` },
      });
    const [hot, other] = ['/registry/configmaps/shop/hot', '/registry/configmaps/shop/other'];
    const { client, open } = await setUp({ data: { [hot]: mapOf('one-object', 0), [other]: 'x' } });
    const screen = open(['browse']);
    await screen.shows('\n/registry/configmaps/shop/\n');
    await screen.type('w', 'Changes of all keys\n0 writes');
    for (let at = 1; at <= 7; at++) await client.put(hot).value(mapOf('one-object', at));
    for (let at = 0; at < 50; at++) await client.put(`${other}-${at % 25}`).value(mapOf('many-objects', at));
    // Puts and deletes arrive on separate watches, so equal counts would leave the order of their rows to chance.
    for (let at = 0; at < 4; at++) {
      await client.put(`/registry/secrets/ci/job-${at}`).value(mapOf('churn', at));
      if (at > 0) await client.delete().key(`/registry/secrets/ci/job-${at}`);
    }
    const rowsOf = (text: string): string[] =>
      [...text.matchAll(/^ +(\d+) +(\d+) +\d+\.\d .*?([/(a-z]\S{3,}.*)$/gm)].map(
        ([, puts, deletes, names]) => `${puts} ${deletes} ${names!.replaceAll(/ +/g, ' ')}`,
      );
    const counted = [
      '50 0 many-objects /registry/configmaps/shop/',
      '7 0 one-object /registry/configmaps/shop/',
      '4 0 churn /registry/secrets/ci/',
      '0 3 (unknown) /registry/secrets/ci/',
    ];
    expect(rowsOf(await screen.shows('64 writes since'))).toEqual(counted);
    expect(rowsOf(await screen.type('b', 'b by kind'))[0]).toBe('50 0 many-objects');
    expect(rowsOf(await screen.type('b', 'b by namespace'))).toEqual(['57 0 configmaps', '4 3 secrets']);
    expect(rowsOf(await screen.type('b', 'b by key'))[0]).toBe('57 0 shop');
    expect(rowsOf(await screen.type('b', 'more groups'))[0]).toBe(`7 0 ${hot}`);
    expect(rowsOf(await screen.type('b', 'b by prefix'))).toEqual([
      '57 0 /registry/configmaps/',
      '4 3 /registry/secrets/',
    ]);
    const top = await runPrinted(commandOn(screen.text).replace('--for=30s', '--rev=4'));
    expect(top.out).toMatch(/^57 puts, .*\/registry\/configmaps\/\n4 puts, 3 deletes, /);
    await screen.type('r', '\n0 writes since');
    // A new count includes the changes that the browser has seen before.
    await screen.shows(/- \/registry\/secrets\/ci\/job-3/);
    expect(rowsOf(await screen.type(`${LEFT}w`, '64 writes since'))).toEqual(counted);
  });

  it('browse counts writes from now if the changes that it has seen are compacted', async () => {
    const { client, open } = await setUp();
    const screen = open(['browse', '/app/']);
    await screen.shows('> config');
    await screen.type('w', '0 writes');
    await client.put('/app/config').value('1');
    const { header } = await client.put('/app/config').value('2');
    await screen.shows(`r${header.revision} ~`);
    await client.kv.compact({ revision: header.revision, physical: true });
    await screen.type(`${LEFT}w`, /\n0 writes.*\nCounting again: .*compacted/);
    await client.put('/app/config').value('3');
    await screen.shows('\n1 write since');
  });

  it('browse tells long keys apart in a level, a search, a history and the live view', async () => {
    const prefix = '/registry/secrets/monitoring-production/';
    const names = ['blue', 'green'].flatMap((colour) =>
      [41, 42].map((version) => `sh.helm.release.v1.kube-prometheus-stack-${colour}-with-a-very-long-name.v${version}`),
    );
    const { client, open } = await setUp({ data: { [`${prefix}a`]: '' } });
    const screen = open(['browse', '/registry/']);
    await screen.shows('> secrets/');
    await screen.type('w', '0 writes');
    for (const name of names) await client.put(prefix + name).value('x');
    const versionsIn = (text: string): string[] =>
      [...text.matchAll(/(blue|gree).*(v4\d)/g)].map(([, colour, version]) => `${colour} ${version}`).sort();
    const all = ['blue v41', 'blue v42', 'gree v41', 'gree v42'];
    expect(versionsIn(await screen.shows(/4 writes[^]*gree.*v42/))).toEqual(all);
    expect(versionsIn(await screen.type('bbb', 'b by level'))).toEqual([...all, ...all].sort());
    expect(versionsIn(await screen.type(`${LEFT}H`, 'History of the keys below'))).toEqual(all);
    expect(versionsIn(await screen.type(`${LEFT}/helm${ENTER}`, 'NAME (4)'))).toEqual(all);
    await screen.type(ENTER, /\n\/registry\/.*….*\.v41\n/);
    await screen.type(LEFT.repeat(2) + ENTER, '> monitoring');
    expect(versionsIn(await screen.type(`${ENTER}s`, '━'))).toEqual(all);
  });

  it('browse shows the history of a prefix, also if all its keys are deleted', async () => {
    const { cluster, client, open } = await setUp();
    await client.delete().prefix('/app/db/');
    const file = temporaryFile('s.db');
    writeFileSync(file, await cluster.snapshot());
    for (const browse of [['browse'], ['snapshot', 'browse', file]]) {
      const screen = open([...browse, '/app/db/']);
      await screen.shows('No keys.');
      const text = await screen.type('H', 'History of the keys below /app/db/');
      expect(text.match(/r\d+ [-+] \/app\/db\/\w+/g)).toHaveLength(4);
      expect(screen.output).not.toContain(SECRET);
      expect((await runPrinted(commandOn(text))).out).toContain('/app/db/password');
      await screen.type(ENTER, /History of \/app\/db\/\w+\n[^]*deleted/);
    }
  });

  it('browse says that a write changed only managedFields, or nothing', async () => {
    const podAt = (time: string) =>
      JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { managedFields: [{ manager: 'kubelet', time }] } });
    const { client, open } = await setUp({ data: { pod: podAt('2026-01-01T00:00:00Z') } });
    for (let turn = 0; turn < 2; turn++) await client.put('pod').value(podAt('2026-01-02T00:00:00Z'));
    const screen = open(['browse']);
    await screen.shows('> pod');
    expect(await screen.type('H', 'History of')).toMatch(
      /changed\n {2}# the value is the same\n.*changed by kubelet\n {2}# only managedFields changed/,
    );
    await screen.type('f', /\+ +time: .*01-02/);
  });

  it('browse answers a search in a text, and a key that has no use on the screen', async () => {
    // The first match begins at the end of a row, and continues in the next row.
    const screen = (await setUp({ data: { a: `${'x'.repeat(76)}needle\nneedle` } })).open(['browse'], {
      NO_COLOR: '1',
    });
    await screen.shows('> a');
    await screen.type('y', 'y works on the value of a key.');
    await screen.type(`${ENTER}x`, 'x works on a value that may be a secret.');
    await screen.type('f', 'f works on a shown object with managedFields.');
    await screen.type('n', 'n works in a text, after a search with /.');
    await screen.type(`/nothing${ENTER}`, 'Not found: nothing');
    await screen.type(`/NEEDLE${ENTER}`, 'Match 1 of 2');
    await screen.type('n', 'Match 2 of 2');
    await screen.type('n', 'Match 1 of 2');
    expect(await screen.type('?', '\nHelp\n')).not.toContain('? help');
    await screen.type('?', 'needle');
    expect(await screen.type(`${LEFT}w`, '0 writes')).not.toContain('enter history');
  });

  it('browse reads a large history from a snapshot, and asks a user who may not take one', async () => {
    const { client, open } = await setUp({ auth: { rootPassword: 'root' } });
    for (let count = 0; count < 120; count++) await client.put('/big/value').value(Buffer.alloc(1_000_000));
    await (await client.role('app').create()).grant({ permission: 'Read', range: client.range({ prefix: '/app/' }) });
    await (await client.user('app').create('app')).addRole('app');
    const asRoot = open(['browse', '--user=root:root', '/app/db/']);
    await asRoot.shows('> password');
    await asRoot.type(DOWN, '> url');
    await asRoot.type('H', '+ db:5432');
    await client.put('/app/db/url').value('later');
    expect(await asRoot.shows('+ later')).toContain('created');

    const asUser = open(['browse', '--user=app:app', '/app/db/']);
    await asUser.shows('> password');
    await asUser.type(DOWN, '> url');
    expect(await asUser.type('H', 'Press Y to read the history anyway')).toContain('role root');
    await asUser.type('Y', '+ later');
  });
});
