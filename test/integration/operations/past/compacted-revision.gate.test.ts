/**
 * A key is deleted, and the history is compacted at that very revision. Older releases then drop the deletion, but still
 * accept a watch from that revision. Each reader either sees the deletion or says that it may lack it.
 */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { prefixRange } from '../../../../src/base/index.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { main } from '../../../../src/cli/main.ts';
import { type Client, openClient } from '../../../../src/client/index.ts';
import { connect } from '../../../../src/library/index.ts';
import { supports } from '../../../../src/protocol/wire/releases.ts';
import { findRelease, findReleases, lastOrEach, SERIES } from '../../../support/servers/binaries.ts';
import { runCli } from '../../../support/cli.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { Link } from '../../../support/servers/link.ts';
import { wordsOf } from '../../../support/words.ts';
import { LARGE, runSpied } from './spy.ts';

const releases = [findRelease('3.3') ?? [], lastOrEach(findReleases(process.env, SERIES.slice(1)))].flat();

describeReleases(releases, 'a read that begins at the compacted revision, on etcd', (release) => {
  const isExact = supports(release.version, 'deletionsAtCompaction');
  let cluster: EtcdCluster;
  let client: Client;
  let endpoint: string;
  let scenes = 0;
  beforeAll(async () => {
    cluster = await startCluster({ release });
    endpoint = cluster.endpoints[0]!;
    client = await openClient({ ...defaultSettings.client, endpoints: [endpoint] });
  });
  afterAll(() => (client.close(), cluster.stop()));

  const put = (key: string) => client.kv.put({ key: Buffer.from(key), value: Buffer.from('v') });
  const names = async (prefix: string): Promise<string[]> =>
    (await client.kv.range(prefixRange(Buffer.from(prefix)))).kvs.map(({ key }) =>
      String(Buffer.from(key)).slice(prefix.length),
    );

  /** Writes the keys `gone` and `kept` below a new prefix. */
  async function scene() {
    const prefix = `/scene${++scenes}/`;
    for (const name of ['gone', 'kept']) await put(prefix + name);
    async function deleteAndCompact(): Promise<bigint> {
      const { revision } = (await client.kv.deleteRange({ key: Buffer.from(`${prefix}gone`) })).header!;
      await client.kv.compact({ revision, physical: true });
      return revision;
    }
    return { prefix, deleteAndCompact };
  }

  /** Returns a link to the member, and a function that cuts the link for the time of some work. */
  async function cuttableLink() {
    const target = Number(endpoint.split(':')[1]);
    let link = await Link.to(target);
    const { port } = link;
    onTestFinished(() => link.close());
    async function whileCut(work: () => Promise<unknown>): Promise<void> {
      link.close();
      await work();
      link = await Link.to(target, port);
    }
    return { address: `127.0.0.1:${port}`, whileCut };
  }

  /** Starts a command that never ends by itself. It fails when the test has finished. */
  function start(argv: readonly string[], beforeWatch: () => Promise<unknown> = async () => undefined) {
    const io = fakeIo();
    const stop = new AbortController();
    let before: Promise<unknown> | undefined;
    const open: typeof openClient = async (...args) => {
      const opened = await openClient(...args);
      const watch = opened.watch.watch.bind(opened.watch);
      opened.watch.watch = async function* (spec, options) {
        await (before ??= beforeWatch());
        yield* watch(spec, { ...options, signal: AbortSignal.any([stop.signal, options?.signal ?? stop.signal]) });
        stop.signal.throwIfAborted();
      };
      return opened;
    };
    const running = main(etcdctlTree, argv, io, open);
    onTestFinished(async () => void (stop.abort(), await running));
    return io;
  }

  it.each([
    ['a small store', {}],
    ['a large store', LARGE],
  ])('top and history on %s say that the deletions of that revision may be missing', async (_, disguise) => {
    const { prefix, deleteAndCompact } = await scene();
    const revision = await deleteAndCompact();
    await put(`${prefix}later`);
    const run = (line: string) =>
      runSpied([...wordsOf(line), `--rev=${revision}`, `--endpoints=${endpoint}`], disguise);
    expect(await run(`top ${prefix} --by=writes`)).toMatchObject({
      out: expect.stringContaining('1 puts, 0 deletes'),
      err: `Warning: not counted because of a compaction: revision ${revision}\n`,
    });
    const { out, err } = await run(`history ${prefix} --prefix`);
    expect(out.includes('DELETE')).toBe(isExact);
    expect(err).toMatch(new RegExp(`compacted at revision ${revision}: .*deletions`));
  });

  it('etcdctl watch prints the deletion or fails when it resumes', async () => {
    const { prefix, deleteAndCompact } = await scene();
    const { address, whileCut } = await cuttableLink();
    const { revision } = (await put(`${prefix}first`)).header!;
    const io = start(['watch', prefix, '--prefix', `--rev=${revision}`, `--endpoints=${address}`]);
    await expect.poll(() => io.out()).toContain('first');
    await whileCut(deleteAndCompact);
    await put(`${prefix}later`);
    if (isExact) await expect.poll(() => io.out()).toMatch(/DELETE[^]*later/);
    else await expect.poll(() => io.err()).toContain('required revision has been compacted');
    expect(io.out().includes('later')).toBe(isExact);
  });

  it("the library's watch yields the deletion or fails when it resumes, and a live map loses the key", async () => {
    const { prefix, deleteAndCompact } = await scene();
    const { address, whileCut } = await cuttableLink();
    await using etcd = await connect({ endpoints: [address] });
    const map = await etcd.liveMap({ prefix });
    const changes = await etcd.watch({ prefix });
    const next = changes.next().then(
      ({ value }) => value.type,
      (error: { reason: string }) => error.reason,
    );
    await whileCut(deleteAndCompact);
    await put(`${prefix}later`);
    expect(await next).toBe(isExact ? 'delete' : 'compacted');
    await expect.poll(() => [...map.keys()].toSorted()).toEqual([`${prefix}kept`, `${prefix}later`]);
  });

  it.each([['without'], ['with']])(
    'a mirror %s a checkpoint deletes a key that was deleted during its first copy',
    async (kind) => {
      const { prefix, deleteAndCompact } = await scene();
      const checkpoint = kind === 'with' ? [`--checkpoint=${join(cluster.directory, 'mirror.json')}`] : [];
      const destination = await startCluster({ release });
      onTestFinished(() => destination.stop());
      const other = destination.endpoints[0]!;
      const io = start(
        ['make-mirror', `--prefix=${prefix}`, ...checkpoint, `--endpoints=${endpoint}`, other],
        deleteAndCompact,
      );
      const copied = async () =>
        (await runCli(['get', prefix, '--prefix', '--keys-only', `--endpoints=${other}`], openClient)).out;
      await expect.poll(copied).toBe(`${prefix}kept\n\n`);
      await put(`${prefix}later`);
      await expect.poll(copied).toBe(`${prefix}kept\n\n${prefix}later\n\n`);
      expect(io.err()).toBe('');
    },
  );

  it('a mirror with --rev deletes the key or warns, and goes on', async () => {
    const { prefix, deleteAndCompact } = await scene();
    await put(`/copy${prefix}gone`);
    const revision = await deleteAndCompact();
    const prefixes = [`--prefix=${prefix}`, `--dest-prefix=/copy${prefix}`];
    const io = start(['make-mirror', ...prefixes, `--rev=${revision}`, `--endpoints=${endpoint}`, endpoint]);
    await put(`${prefix}later`);
    await expect.poll(() => names(`/copy${prefix}`)).toEqual(isExact ? ['later'] : ['gone', 'later']);
    expect(io.err().includes('may have dropped the deletions')).toBe(!isExact);
  });
});
