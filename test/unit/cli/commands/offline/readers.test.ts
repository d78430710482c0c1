/** Runs every command that reads a snapshot against each check that a restore makes. */
import { cpSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { beforeAll, describe, expect, it } from 'vitest';
import { etcdctlTree } from '../../../../../src/cli/etcdctl-tree.ts';
import { etcdutlTree } from '../../../../../src/cli/etcdutl-tree.ts';
import { startCluster } from '../../../../../src/embed/index.ts';
import { runOffline } from '../../../../support/cli.ts';
import { allCommands } from '../../../../support/command-tree.ts';
import { ENABLE_AUTH, Log, put, type Request, WAL } from '../../../../support/offline/rescue-fixture.ts';
import { Cluster } from '../edits/cluster.ts';
import { useScratch, withDigest } from '../../../../support/offline/scratch.ts';

/** The command lines that read the key `a` from FILE. */
const READERS: Readonly<Record<string, string>> = {
  'snapshot get': 'etcdutl snapshot get FILE a',
  'snapshot ls': 'etcdutl snapshot ls FILE',
  'snapshot du': 'etcdutl snapshot du FILE',
  'snapshot grep': 'etcdutl snapshot grep FILE .',
  'snapshot history': 'etcdutl snapshot history FILE a',
  'snapshot diff': 'etcdutl snapshot diff SOUND FILE',
  'snapshot browse': 'etcdutl snapshot browse FILE --rev=0',
  hashkv: 'etcdutl hashkv FILE',
  top: 'etcdctl top --snapshot FILE',
  rollback: 'etcdctl rollback a --from FILE --dry-run',
};

const EXEMPT = {
  'it reports the damage': ['snapshot status', 'snapshot verify', 'snapshot list', 'salvage', 'inspect', 'wal'],
  'it has the checks of a restore, and tests of its own': ['snapshot restore'],
  'it only writes a snapshot': ['snapshot save'],
  'it works on the files of a stopped member, and prints no keys': ['backup', 'compact', 'defrag', 'migrate', 'check'],
  'it reads no file': ['completion', 'help', 'version'],
};

it('every command that can read a snapshot is listed', async () => {
  const online = (await allCommands(etcdctlTree)).filter(
    ([name, { flags }]) =>
      name.startsWith('snapshot ') ||
      ['snapshot', 'skipHashCheck'].some((flag) => flag in flags) ||
      /snapshot|backup/.test(flags['from']?.usage ?? ''),
  );
  const names = [...online, ...(await allCommands(etcdutlTree))].map(([name]) => name);
  const listed = [...Object.keys(READERS), ...Object.values(EXEMPT).flat()];
  expect(names.filter((name) => !listed.some((each) => `${name} `.startsWith(`${each} `)))).toEqual([]);
});

const scratch = useScratch();
let sound: Buffer;
let altered: Buffer;
let folders = 0;

/** Returns a data directory whose database lacks the last entries of its log. */
async function dataDirWith(applied: Request[], later: Request[]): Promise<string> {
  const name = `data-${folders++}`;
  const log = new Log().add({ cluster_version_set: { ver: '3.5.0' } }, ...applied).commit();
  scratch.put(`${name}/member/snap/db`, await log.database());
  scratch.put(
    WAL.replace('/data', name),
    log
      .add(...later)
      .commit()
      .bytes(),
  );
  return scratch.path(name);
}

beforeAll(async () => {
  sound = withDigest(await new Log().add(put('a', 'horse')).commit().database());
  altered = Buffer.from(sound).fill('m', sound.indexOf('horse'), sound.indexOf('horse') + 1);
  scratch.put('sound.db', sound);
  for (const [day, bytes] of [
    [1, sound],
    [2, altered],
  ] as const) {
    // The check waits for a damaged file that may still be being written.
    const savedAt = new Date(Date.UTC(2020, 0, day));
    utimesSync(scratch.put(`backups/etcd-9-2020010${day}T000000Z-r2.db`, bytes), savedAt, savedAt);
  }
});

function run(line: string, file: string, ...flags: string[]) {
  const paths: Record<string, string> = { FILE: file, SOUND: scratch.path('sound.db') };
  const [tool, ...argv] = [...line.split(' ').map((word) => paths[word] ?? word), ...flags];
  const options = line.includes('browse') ? { tty: true, stdin: 'q' } : {};
  return tool === 'etcdutl' ? runOffline(tool, argv, options) : new Cluster({ a: 'now' }).run(argv);
}
const failure = (text: string | RegExp) => ({ code: 1, out: '', err: expect.stringMatching(text) });

describe.each(Object.entries(READERS))('%s', (name, line) => {
  it(`${name} refuses a snapshot whose digest differs, and names --skip-hash-check`, async () => {
    expect(await run(line, scratch.put('altered.db', altered))).toMatchObject(failure(/digest.*--skip-hash-check/s));
  });

  it(`${name} refuses a folder whose newest backup is damaged`, async () => {
    expect(await run(line, scratch.path('backups'))).toMatchObject(failure('cannot choose a backup'));
  });

  it(`${name} refuses a data directory whose log has a newer value`, async () => {
    const dataDir = await dataDirWith([put('a', 'old')], [put('a', 'new')]);
    expect(await run(line, dataDir)).toMatchObject(failure(/salvage.*member.snap.db/s));
  });
});

// The browser needs a person at a terminal.
const PLAIN_READERS = Object.entries(READERS).filter(([name]) => name !== 'snapshot browse');

it.each(PLAIN_READERS)('%s reads a damaged snapshot with --skip-hash-check', async (_, line) => {
  expect(await run(line, scratch.put('altered.db', altered), '--skip-hash-check')).toMatchObject({ code: 0 });
});

it.each(PLAIN_READERS)('%s reads a compressed snapshot', async (_, line) => {
  expect(await run(line, scratch.put('sound.db.gz', gzipSync(sound)))).toMatchObject({ code: 0 });
});

// A rollback writes to a cluster, so it accepts such a database only with --skip-hash-check, like a restore.
it.each(PLAIN_READERS.filter(([name]) => name !== 'rollback'))(
  '%s reads a database without a digest',
  async (_, line) => {
    expect(await run(line, scratch.put('copied.db', sound.subarray(0, -32)))).toMatchObject({ code: 0 });
  },
);

it.each([
  ['snapshot verify FILE', /digest differs/],
  ['salvage FILE --output=OUT', /digest/],
  ['snapshot status FILE', /^[\da-f]+, 2, 1, .*digest/s],
])('%s opens a snapshot whose digest differs without a flag, reports that, and fails', async (words, report) => {
  const line = `etcdutl ${words.replace(' --output=OUT', '')}`;
  const output = words.includes('OUT') ? [`--output=${scratch.path('salvaged.db')}`] : [];
  const { code, out, err } = await run(line, scratch.put('altered.db', altered), ...output);
  expect(out + err).toMatch(report);
  expect(code).not.toBe(0);
});

describe('a data directory whose log is longer than its database', () => {
  const get = (path: string, ...flags: string[]) => run('etcdutl snapshot get FILE a', path, ...flags);
  const oldValue = { code: 0, out: 'a\nold\n', err: '' };
  const key = Buffer.from('a');

  it.each<[string, Request[]]>([
    ['change other keys', [put('b')]],
    ['were refused', [...ENABLE_AUTH, put('a', 'new')]],
    [
      'have a comparison that failed',
      [{ txn: { compare: [{ key, version: 9n }], success: [{ request_put: { key } }] } }],
    ],
  ])('snapshot get reads a data directory whose later entries %s', async (_, later) => {
    expect(await get(await dataDirWith([put('a', 'old')], later))).toMatchObject(oldValue);
  });

  it('snapshot get refuses a key whose lease is revoked in the log', async () => {
    const leased = [{ lease_grant: { ID: 7n, TTL: 60n } }, { put: { key, lease: 7n } }];
    expect(await get(await dataDirWith(leased, [{ lease_revoke: { ID: 7n } }]))).toMatchObject(failure('salvage'));
  });

  it('snapshot get refuses a key whose last write a member of three has not marked as committed', async () => {
    const log = new Log({ members: 3n }).add(put('a', 'old')).commit();
    scratch.put('unmarked/member/snap/db', await log.database());
    scratch.put(WAL.replace('/data', 'unmarked'), log.add(put('a', 'new')).bytes());
    expect(await get(scratch.path('unmarked'))).toMatchObject(failure('salvage .* --all-entries'));
  });

  it('snapshot status describes the database, and --rev lifts the guard of the log, but not that of the digest', async () => {
    const dataDir = await dataDirWith([put('a', 'old')], [put('a', 'new')]);
    expect(await run('etcdutl snapshot status FILE', dataDir)).toMatchObject({ code: 0 });
    expect(await get(scratch.put('altered.db', altered), '--rev=2')).toMatchObject(failure('digest'));
  });

  it('snapshot get reads the older value from the database file, or with --rev', async () => {
    const dataDir = await dataDirWith([put('a', 'old')], [put('a', 'new')]);
    expect(await get(`${dataDir}/member/snap/db`)).toMatchObject(oldValue);
    expect(await get(dataDir, '--rev=2')).toMatchObject(oldValue);
  });
});

/** Each form of a path that `salvage` takes for a member. */
const FORMS: Readonly<Record<string, (dataDir: string) => string>> = {
  'the data directory': (dataDir) => `${dataDir}/`,
  'the folder member': (dataDir) => `${dataDir}/member`,
  'the folder snap': (dataDir) => `${dataDir}/member/snap`,
  'the folder wal': (dataDir) => `${dataDir}/member/wal`,
  'a file of the log': (dataDir) => WAL.replace('/data', dataDir),
  'a copy of the folder member': (dataDir) => {
    cpSync(`${dataDir}/member`, `${dataDir}.copy`, { recursive: true });
    return `${dataDir}.copy`;
  },
};

async function keysOfCluster(data: string): Promise<Record<string, string>> {
  await using cluster = await startCluster({ listen: false, data });
  return await cluster.dump();
}

describe.each(Object.entries(FORMS))('%s', (name, formOf) => {
  it(`${name} is read and verified if the member was stopped cleanly`, async () => {
    const path = formOf(await dataDirWith([put('a', 'old')], []));
    expect(await run('etcdutl snapshot get FILE a', path)).toMatchObject({ code: 0, out: 'a\nold\n', err: '' });
    expect(await run('etcdutl snapshot verify FILE', path)).toMatchObject({ code: 0, err: '' });
    expect(await keysOfCluster(path)).toEqual({ a: 'old' });
  });

  it(`${name} of a member that was stopped cleanly is restored, but only with --skip-hash-check`, async () => {
    const path = formOf(await dataDirWith([put('a', 'old')], []));
    const target = scratch.path(`restored-${folders}`);
    const restore = (...flags: string[]) =>
      run('etcdutl snapshot restore FILE', path, `--data-dir=${target}`, ...flags);
    expect(await restore()).toMatchObject(failure('adding --skip-hash-check'));
    expect(await restore('--skip-hash-check')).toMatchObject({ code: 0 });
    expect(await keysOfCluster(target)).toEqual({ a: 'old' });
  });

  it(`${name} is verified, but neither read nor restored, if the log has a newer value`, async () => {
    const path = formOf(await dataDirWith([put('a', 'old')], [put('a', 'new')]));
    expect(await run('etcdutl snapshot verify FILE', path)).toMatchObject({ code: 0 });
    expect(await run('etcdutl snapshot get FILE a --skip-hash-check', path)).toMatchObject(failure('database lacks'));
    await expect(keysOfCluster(path)).rejects.toThrow('database lacks');
    const restore = run('etcdutl snapshot restore FILE --skip-hash-check', path, `--data-dir=${scratch.path('new')}`);
    expect(await restore).toMatchObject(failure('salvage'));
  });
});

it("a folder of backups whose newest backup is a copied data directory is read with that directory's log", async () => {
  const dataDir = await dataDirWith([put('a', 'old')], [put('a', 'new')]);
  cpSync(dataDir, scratch.path('copies/etcd-2020-01-01'), { recursive: true });
  expect(await run('etcdutl snapshot get FILE a', scratch.path('copies'))).toMatchObject(failure('database lacks'));
});

/** Changes a byte of a text in the log. */
const damaging = (text: string) => (log: string) => {
  const bytes = readFileSync(log);
  writeFileSync(log, bytes.fill('x', bytes.indexOf(text), bytes.indexOf(text) + 1));
};

it.each([
  ['is elsewhere', (log: string) => rmSync(log)],
  ['is overwritten', (log: string) => writeFileSync(log, Buffer.alloc(4096, 0xff))],
  ['is damaged in its last write', damaging('newest')],
])('a data directory whose log %s is neither read nor verified, but its database is', async (_, harm) => {
  const dataDir = await dataDirWith([put('a', 'old')], [put('a', 'newest')]);
  harm(WAL.replace('/data', dataDir));
  for (const line of ['get FILE a', 'verify FILE', 'verify FILE --strict']) {
    expect(await run(`etcdutl snapshot ${line}`, dataDir), line).toMatchObject(failure('member.snap.db'));
  }
  for (const line of ['get FILE a', 'verify FILE'])
    expect(await run(`etcdutl snapshot ${line}`, `${dataDir}/member/snap/db`), line).toMatchObject({ code: 0 });
  await expect(keysOfCluster(dataDir)).rejects.toThrow('cannot read the log');
  expect(await keysOfCluster(`${dataDir}/member/snap/db`)).toEqual({ a: 'old' });
});

it.each([
  ['is ahead of its database', () => undefined],
  ['is damaged in its last write', damaging('newest')],
])('salvage, inspect and wal read a data directory whose log %s', async (_, harm) => {
  const dataDir = await dataDirWith([put('a', 'old')], [put('a', 'new'), put('b', 'newest')]);
  harm(WAL.replace('/data', dataDir));
  expect(await run('etcdutl snapshot get FILE a', dataDir)).toMatchObject({ code: 1 });
  expect((await run('etcdutl inspect FILE', dataDir)).out).toMatch(/revision +2\b/);
  expect((await run('etcdutl wal FILE', dataDir)).out).toContain('put key="a" value="new"');
  const output = `${dataDir}.db`;
  await run('etcdutl salvage FILE --all-entries', dataDir, `--output=${output}`);
  expect(await run('etcdutl snapshot get FILE a', output)).toMatchObject({ code: 0, out: 'a\nnew\n' });
});

it('damage among the applied entries of a log fails the verification, but the keys can be read', async () => {
  const dataDir = await dataDirWith([put('b', 'oldest'), put('a', 'old'), put('c')], []);
  damaging('oldest')(WAL.replace('/data', dataDir));
  expect(await run('etcdutl snapshot verify FILE', dataDir)).toMatchObject(failure('is damaged.*\n.*inspect'));
  expect(await run('etcdutl snapshot get FILE a', dataDir)).toMatchObject({ code: 0, out: 'a\nold\n' });
});

it('a test cluster refuses a snapshot whose digest differs, also if it is compressed', async () => {
  for (const bytes of [altered, gzipSync(altered)])
    await expect(keysOfCluster(scratch.put('altered.db', bytes))).rejects.toThrow('sha256 digest');
});

it('a test cluster leaves out the locks of a snapshot, and keeps other keys that had a lease', async () => {
  const leased = ['lock/7', 'node'].map((key) => ({ put: { key: Buffer.from(key), lease: 7n } }));
  const database = await new Log()
    .add({ lease_grant: { ID: 7n, TTL: 60n } }, ...leased)
    .commit()
    .database();
  expect(await keysOfCluster(scratch.put('locks.db', withDigest(database)))).toEqual({ node: '' });
  const lines = [
    '{"etcdctl":1}',
    '{"key":"lock/7","value":"","ttl":9,"lock":true}',
    '{"key":"node","value":"","ttl":9}',
    '{"end":2}',
  ];
  expect(await keysOfCluster(scratch.put('locks.jsonl', Buffer.from(`${lines.join('\n')}\n`)))).toEqual({ node: '' });
});

it.each(['', '/member', '/member/snap', '/member/wal'])(
  'a test cluster does not keep its data in DATA-DIR%s of another member',
  async (part) => {
    const dataDir = (await dataDirWith([], [])) + part;
    await expect(startCluster({ listen: false, storage: 'disk', dataDir })).rejects.toThrow('files of one etcd member');
  },
);
