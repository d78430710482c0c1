import { cp, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { runCli, runOffline } from '../../../support/cli.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { ROOT } from '../../../support/servers/etcd-auth.ts';
import type { EtcdCluster } from '../../../support/servers/etcd-server.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { type Answer, ask, ours } from './offline-peers.ts';
import { startRestored } from './restored-cluster.ts';
import { BUSY_TIMEOUTS, hashKv, saveSnapshot, startSource, tool, visibleState } from './source-cluster.ts';

const TIMEOUT_MS = 180_000;

/** Gives every page except the meta pages a wrong page id. */
function otherPages(whole: Buffer): Buffer {
  const bytes = Buffer.from(whole);
  for (let at = 8192; at < bytes.length; at += 4096) bytes.writeUInt32LE(0x7777, at);
  return bytes;
}

/** Whether etcd's tool exited normally. A Go panic or a memory fault is not behaviour that we copy. */
const isOrderly = ({ errors }: Answer): boolean =>
  !errors.some((line) => /^(panic|fatal error|unexpected fault)/.test(line));

describeEtcd("bad input to our tool and to etcd's tool, etcd", (release) => {
  let scratch: string;
  let source: EtcdCluster;

  beforeAll(async () => {
    scratch = temporaryFolder('offline-');
    source = await startSource(release);
    const whole = await readFile(await saveSnapshot(source));
    await source.members[0]!.stop();
    const files: Record<string, Buffer> = {
      'whole.db': whole,
      'no-digest.db': whole.subarray(0, -32),
      'wrong-digest.db': Buffer.concat([whole.subarray(0, -1), Buffer.of(whole.at(-1)! ^ 1)]),
      'cut.db': whole.subarray(0, 10_000),
      'short.db': whole.subarray(0, 100),
      'no-magic.db': Buffer.concat([Buffer.alloc(8192), whole.subarray(8192)]),
      'other-pages.db': otherPages(whole),
      text: Buffer.from('not a database\n'.repeat(1000)),
      empty: Buffer.alloc(0),
    };
    for (const [name, bytes] of Object.entries(files)) await writeFile(join(scratch, name), bytes, { mode: 0o600 });
    await mkdir(join(scratch, 'empty-folder'));
    const wal = join(source.members[0]!.dataDirectory, 'member/wal');
    const [segment = ''] = (await readdir(wal)).filter((name) => name.endsWith('.wal'));
    await cp(join(wal, segment), join(scratch, 'log.wal'));
  }, TIMEOUT_MS);

  afterAll(() => source?.stop());

  /**
   * Our exit codes match Go's tool whenever it exits normally. The messages match too, unless Go's tool names a
   * different cause.
   */
  const sameText = [
    'snapshot status',
    'snapshot status a b',
    'snapshot status nofile',
    'snapshot status text',
    'snapshot status log.wal',
    'snapshot status no-magic.db',
    'snapshot restore --data-dir=r',
    'snapshot restore a b --data-dir=r',
    'snapshot restore nofile --data-dir=r',
    'snapshot restore whole.db --data-dir=r --bump-revision=5',
    'snapshot restore whole.db --data-dir=r --mark-compacted',
    'snapshot restore whole.db --data-dir=r --initial-advertise-peer-urls=abc',
    'snapshot restore whole.db --data-dir=r --initial-cluster=abc',
    'snapshot restore whole.db --data-dir=r --name=nope',
    'snapshot restore whole.db --data-dir=r --initial-advertise-peer-urls=http://127.0.0.1:1',
    'snapshot restore whole.db --data-dir=.',
    'snapshot restore whole.db --data-dir=text',
    'snapshot restore whole.db --data-dir=r --wal-dir=.',
    'snapshot restore no-digest.db --data-dir=r',
    'snapshot restore wrong-digest.db --data-dir=r',
    'snapshot restore text --data-dir=r',
    'snapshot restore empty-folder --data-dir=r',
  ];
  const anotherText: Readonly<Record<string, RegExp>> = {
    'snapshot status empty': /is empty/,
    'snapshot status short.db': /truncated database/,
    'snapshot status cut.db': /truncated database/,
    'snapshot status other-pages.db': /identifies itself as page/,
    'snapshot restore empty --data-dir=r': /is empty/,
    'snapshot restore text --data-dir=r --skip-hash-check': /text: invalid database/,
    'snapshot restore log.wal --data-dir=r --skip-hash-check': /log\.wal: invalid database/,
    'snapshot restore cut.db --data-dir=r --skip-hash-check': /truncated database/,
    'snapshot restore other-pages.db --data-dir=r --skip-hash-check': /integrity check failed/,
    'defrag --data-dir=nodir': /no such file or directory/,
    // etcd 3.4 does not accept an empty directory either, so its message differs.
    ...(release.series === '3.4' && {
      'snapshot restore whole.db --data-dir=.': /not empty or could not be read/,
      'snapshot restore whole.db --data-dir=text': /not empty or could not be read/,
    }),
  };

  it.for([...new Set([...sameText, ...Object.keys(anotherText)])])(
    "our tool handles bad input like etcd's tool: %s",
    async (line, { skip }) => {
      skip(
        release.series === '3.4' && /--bump-revision|--mark-compacted/.test(line),
        'etcd 3.4 has no such command or flag',
      );
      const words = line.split(' ').map((word) => word.replace('=.', `=${scratch}`));
      const before = (await readdir(scratch)).sort();
      const their = await ask(release, words, scratch);
      await rm(join(scratch, 'r'), { recursive: true, force: true });
      const inPlace = words.map((word) => {
        const file = before.includes(word) || word === 'nofile' || word === '.' ? join(scratch, word) : word;
        return file.replace('--data-dir=r', `--data-dir=${scratch}/r`).replace('=text', `=${scratch}/text`);
      });
      const our = await ours(release, inPlace);
      expect(our.out).toBe('');
      expect(our.errors[0]).toMatch(/^Error: /);
      expect((await readdir(scratch)).sort()).toEqual(before);
      expect(our.code).toBe(isOrderly(their) ? their.code : 1);
      const relative = (error: string): string => error.replaceAll(`${scratch}/`, '').replaceAll(scratch, '.');
      const own = anotherText[line];
      expect(our.errors.map(relative)[0]).toEqual(own ? expect.stringMatching(own) : their.errors.map(relative)[0]);
    },
  );
});

describeEtcd('a snapshot through pipes, from and to etcd', (release) => {
  const credentials = `--user=${ROOT.name}:${ROOT.password}`;
  let source: EtcdCluster;
  let scratch: string;
  let piped: Buffer;

  beforeAll(async () => {
    scratch = temporaryFolder('offline-');
    source = await startSource(release);
    const argv = ['snapshot', 'save', '-', `--endpoints=${source.endpoints[0]}`, ...BUSY_TIMEOUTS, credentials];
    const saved = await runCli(argv, openClient);
    expect(saved).toMatchObject({ code: 0, err: '' });
    piped = saved.io.outBytes();
  }, TIMEOUT_MS);

  afterAll(() => source?.stop());

  it("a snapshot saved to a pipe matches the snapshot that etcd's own client saves", async () => {
    const path = join(scratch, 'piped.db');
    await writeFile(path, piped, { mode: 0o600 });
    const theirs = await saveSnapshot(source);
    const status = (file: string): Promise<Answer> => ask(release, ['snapshot', 'status', file], scratch);
    expect((await status(path)).code).toBe(0);
    expect(await runOffline('etcdutl', ['snapshot', 'diff', path, theirs])).toMatchObject({
      code: 0,
      out: '',
      err: '',
    });
  });

  it('offline commands refuse the data directory of a running member, because its database is locked', async () => {
    const dataDir = source.members[0]!.dataDirectory;
    for (const words of [
      ['snapshot', 'status', dataDir],
      ['snapshot', 'verify', join(dataDir, 'member/snap/db')],
      ['snapshot', 'get', dataDir, 'key 1'],
      ['hashkv', join(dataDir, 'member/snap/db')],
      ['defrag', '--data-dir', dataDir],
      ['migrate', '--data-dir', dataDir, '--target-version=3.6'],
    ]) {
      const run = await runOffline('etcdutl', [...words, '--timeout=100ms']);
      expect(run, words.join(' ')).toMatchObject({ code: 1, out: '' });
      expect(run.err).toContain('another process has it open, such as a running etcd');
    }
  });

  it('a snapshot saved to a pipe has the keys that the member serves', async () => {
    const theirs = join(scratch, 'keys.db');
    await writeFile(theirs, piped, { mode: 0o600 });
    const words = ['get', 'key 1', '--prefix', '-w', 'json'];
    const text = await tool(
      release.etcdctl,
      `--endpoints=${source.endpoints[0]}`,
      ...BUSY_TIMEOUTS,
      credentials,
      ...words,
    );
    const served: { kvs: object[]; count: number } = JSON.parse(text);
    const run = await runOffline('etcdctl', ['snapshot', 'get', theirs, ...words.slice(1)]);
    expect(JSON.parse(run.out)).toMatchObject({ kvs: served.kvs, count: served.count });
  });

  describe.each([1, 3] as const)('restored as %i', (members) => {
    it(
      'a cluster restored from a piped snapshot starts with all the original data',
      async () => {
        const expected = await visibleState(source.gateway);
        const [sourceHash] = await hashKv(source);
        const cluster = await startRestored(release, '-', members, async (place) => {
          const argv = [
            'snapshot',
            'restore',
            '-',
            `--data-dir=${place.dataDir}`,
            `--name=${place.name}`,
            `--initial-advertise-peer-urls=${place.peerUrl}`,
            `--initial-cluster=${place.initialCluster}`,
          ];
          const restored = await runOffline('etcdutl', argv, { stdin: piped });
          expect(restored).toMatchObject({ code: 0, out: '' });
        });
        try {
          for (const gateway of cluster.gateways) expect(await visibleState(gateway)).toEqual(expected);
          expect(new Set(await hashKv(cluster))).toEqual(new Set([sourceHash]));
        } finally {
          await cluster.stop();
        }
      },
      TIMEOUT_MS,
    );
  });
});
