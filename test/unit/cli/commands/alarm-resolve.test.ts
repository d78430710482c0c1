import { once } from 'node:events';
import { createServer } from 'node:http';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { portOf } from '../../../support/servers/ports.ts';
import { ModelCluster } from './model-cluster.ts';

/** The members' URLs point to this server, because `alarm resolve` requests their metrics. It answers 404. */
const http = createServer((_, answer) => answer.writeHead(404).end());
beforeAll(() => once(http.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => void http.close());
const urlOf = (id: bigint): string => `http://127.0.0.1:${portOf(http)}/m${id}`;

const run = (cluster: ModelCluster, line: string) =>
  runCli(line.split(' '), cluster.client, { env: { ETCDCTL_ENDPOINTS: cluster.member('m1').urls.join() } });

const took = (out: string): string => out.replaceAll(/took \S+/g, 'took 1s');

/** Two members that have used up their quota; half of it is history. */
function full(size = 2): ModelCluster {
  const cluster = new ModelCluster([1n, 2n, 3n].slice(0, size).map((id) => ({ id, urls: [urlOf(id)] })));
  cluster.quota = 100_000_000n;
  cluster.needsCompaction = true;
  cluster.alarms = [
    { memberID: 1n, alarm: 1 },
    { memberID: 2n, alarm: 1 },
  ];
  return cluster;
}

describe('alarm resolve', () => {
  it('alarm resolve compacts, defragments and disarms the alarm', async () => {
    const cluster = full();
    const { code, out, err } = await run(cluster, 'alarm resolve');
    expect(code).toBe(0);
    expect(err).toBe(`Warning: the database will fill again: its history had never been compacted
  hint: start every member with --auto-compaction-retention=1h
`);
    expect(took(out)).toBe(`NOSPACE on m1, m2: 100 MB of 100 MB used
1/3 compacted revision 419
2/3 Finished defragmenting etcd member[${urlOf(2n)}]. took 1s
    Finished defragmenting etcd member[${urlOf(1n)}]. took 1s
3/3 disarmed NOSPACE on m1, m2
50 MB of 100 MB used; writes work again
`);
    const steps = ['compact 419', 'defragment m2', 'lead m2', 'defragment m1', 'disarm m1', 'disarm m2'];
    expect(cluster.events).toEqual(steps);
    expect((await run(cluster, 'alarm resolve')).out).toBe('no alarms\n');
    expect(cluster.events).toEqual(steps);
  });

  it('alarm resolve says that it keeps the history after the quota was raised', async () => {
    const cluster = full();
    cluster.quota *= 2n;
    expect(await run(cluster, 'alarm resolve')).toMatchObject({
      code: 0,
      out: `NOSPACE on m1, m2: 100 MB of 200 MB used
1/3 the history is kept, because there is room
2/3 no defragmentation is needed
3/3 disarmed NOSPACE on m1, m2
100 MB of 200 MB used; writes work again
`,
    });
    expect(cluster.events).toEqual(['disarm m1', 'disarm m2']);
  });

  it('alarm resolve can be repeated after it has already compacted', async () => {
    const cluster = full();
    cluster.compacted = 419n;
    expect((await run(cluster, 'alarm resolve')).code).toBe(0);
  });

  it('alarm resolve -w json prints what it found and what it did', async () => {
    const { out } = await run(full(), 'alarm resolve -w json --keep 19');
    expect(JSON.parse(out)).toMatchObject({
      alarms: [
        { member: 'm1', id: '1', alarm: 'NOSPACE' },
        { member: 'm2', id: '2', alarm: 'NOSPACE' },
      ],
      compacted_revision: 400,
      defrag: { members: [{ result: 'done' }, { result: 'done' }], ok: true },
      disarmed: ['1', '2'],
      cause: { code: 'no-auto-compaction' },
      usage: [
        { name: 'm1', size: 50_000_000, quota: 100_000_000 },
        { name: 'm2', size: 50_000_000, quota: 100_000_000 },
      ],
      ok: true,
    });
  });

  it('alarm resolve leaves the alarm active if the databases stay above --max-usage', async () => {
    const cluster = full();
    cluster.keys = [{ key: Buffer.from('jobs/1'), value: Buffer.alloc(1000) }];
    const { code, err } = await run(cluster, 'alarm resolve --max-usage=40%');
    expect({ code, alarms: cluster.alarms.length }).toEqual({ code: 1, alarms: 2 });
    expect(err).toContain('too full: 50 MB of 100 MB used on m1, m2, more than 40%');
    expect(err).toContain('  1.0 kB in 1 keys under jobs/\n');
  });

  it('if the quota is unknown, alarm resolve uses the largest database size in its place', async () => {
    // Nothing listens at this URL, so there are no metrics.
    const cluster = new ModelCluster([{ id: 1n, urls: ['http://127.0.0.1:1'] }]);
    cluster.alarms = [{ memberID: 1n, alarm: 1 }];
    cluster.quota = 0n;
    const { code, out } = await run(cluster, 'alarm resolve --endpoints=http://127.0.0.1:1');
    expect(code).toBe(0);
    expect(out).toMatch(
      /the quota is unknown, so this size is assumed to be the quota\n[^]*50 MB of 100 MB used; writes work again/,
    );
  });

  it('alarm resolve does not disarm a CORRUPT alarm', async () => {
    const cluster = full();
    cluster.alarms.push({ memberID: 2n, alarm: 2 });
    const { code, err } = await run(cluster, 'alarm resolve');
    expect({ code, events: cluster.events }).toEqual({ code: 1, events: [] });
    expect(err).toMatch(/^Error: the cluster has a CORRUPT alarm/);
  });

  it('alarm resolve explains how to find the member if a CORRUPT alarm names no member', async () => {
    const cluster = full();
    cluster.alarms.push({ memberID: 0n, alarm: 2 });
    const { code, err } = await run(cluster, 'alarm resolve');
    expect(code).toBe(1);
    expect(err).toMatch(/^Error: the cluster has a CORRUPT alarm[^]*next steps: etcdctl doctor --hash/);
  });

  it('alarm resolve changes nothing while a member is down', async () => {
    const cluster = full(3);
    cluster.member('m2').isDown = true;
    const { code, err } = await run(cluster, 'alarm resolve');
    expect({ code, events: cluster.events }).toEqual({ code: 1, events: [] });
    expect(err).toMatch(
      /^Error: .*m2 does not answer[^]*NOSPACE stays on m1, m2; afterwards run: etcdctl alarm resolve/,
    );
  });

  it('each command that a failed alarm resolve suggests goes to the same cluster', async () => {
    const connection = `--only-endpoints=${urlOf(1n)}`;
    const { code, err } = await run(full(), `alarm resolve --keep=5 --max-usage=1% ${connection}`);
    expect(code).toBe(1);
    expect(err).toContain(`remove all history: etcdctl alarm resolve ${connection}\n`);
  });

  it('alarm resolve --dry-run prints its plan', async () => {
    const cluster = full();
    const { code, out } = await run(cluster, 'alarm resolve --dry-run');
    expect({ code, events: cluster.events }).toEqual({ code: 0, events: [] });
    expect(out).toBe(`NOSPACE on m1, m2: 100 MB of 100 MB used
1/3 would compact revision 419
2/3 would defragment m2, m1
3/3 would disarm NOSPACE on m1, m2, if at most 80% of the quota is in use by then
nothing was done (--dry-run)
`);
  });
});

describe('compaction --latest', () => {
  it.each([
    ['--latest', 'compact 419', 'compacted revision 419\n'],
    ['--latest --keep 100 --physical', 'compact 319', 'compacted revision 319\n'],
    ['--latest --keep 419', undefined, 'nothing to compact\n'],
  ])('compaction %s compacts at the expected revision', async (flags, event, output) => {
    const cluster = ModelCluster.of(1);
    expect(await run(cluster, `compaction ${flags}`)).toMatchObject({ code: 0, out: output });
    expect(cluster.events).toEqual(event === undefined ? [] : [event]);
  });

  it('compaction --latest succeeds if the revision is already compacted', async () => {
    const cluster = ModelCluster.of(1);
    cluster.compacted = 500n;
    expect(await run(cluster, 'compaction --latest')).toMatchObject({ code: 0, out: 'compacted revision 419\n' });
  });

  it.each(['compaction --latest 5', 'compaction --keep 5 7'])(
    'the invalid command line %s is refused before connecting',
    async (line) => {
      expect(await run(ModelCluster.of(1), line)).toMatchObject({ code: 128, configs: [] });
    },
  );
});
