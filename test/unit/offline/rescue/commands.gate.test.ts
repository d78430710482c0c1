import { execSync } from 'node:child_process';
import {
  chownSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { updateFile } from '../../../../src/storage/bbolt/index.ts';
import { segmentFileName } from '../../../../src/storage/schema/index.ts';
import { writeSnapFile } from '../../../../src/storage/wal/index.ts';
import { runOffline } from '../../../support/cli.ts';
import { printedArguments, printedCommands } from '../../../support/printed-commands.ts';
import { shellQuote } from '../../../support/processes/run.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { ENABLE_AUTH, Log, put, WAL } from '../../../support/offline/rescue-fixture.ts';

const root = temporaryFolder('rescue-');

const MANY = Array.from({ length: 300 }, (_, i) => put(`key${i}`));
const etcdutl = (...args: string[]) => runOffline('etcdutl', args);
const segmentOf = (directory: string): string => join(directory, 'member/wal', basename(WAL));

async function dataDir(log: Log): Promise<string> {
  const directory = mkdtempSync(join(root, 'm'));
  for (const name of ['wal', 'snap']) mkdirSync(join(directory, 'member', name), { recursive: true });
  writeFileSync(segmentOf(directory), log.bytes());
  writeFileSync(join(directory, 'member/snap/db'), await log.database());
  return directory;
}

describe('etcdutl', () => {
  it('etcdutl wal selects entries by key and index, escapes keys and masks passwords', async () => {
    const deletion = { delete_range: { key: Buffer.from('a'), range_end: Buffer.from('b') } };
    const directory = await dataDir(
      new Log()
        .add(put('ab\n', 'v'), put('b'), deletion)
        .commit()
        .add(...ENABLE_AUTH),
    );
    expect((await etcdutl('wal', directory, '--key=ab', '--prefix')).out).toBe(
      '2 term=2 put key="ab\\n" value="v"\n4 term=2 delete_range key="a" range_end="b"\n',
    );
    const { out } = await etcdutl('wal', directory, '--from-index=5', '--to-index=5', '-w', 'json');
    expect(JSON.parse(out)).toMatchObject({
      index: 5,
      committed: false,
      request: { name: 'root', hashedPassword: '***' },
    });
  });

  it('inspect reports a file that the owner of the data directory cannot write', async ({ skip }) => {
    skip(process.getuid?.() !== 0, 'only root can give a directory away');
    const directory = await dataDir(new Log().add(put('a')).commit());
    for (const path of [directory, join(directory, 'member/snap/db'), segmentOf(directory)]) {
      chownSync(path, path === directory ? 4242 : 0, 0);
      const { code, out } = await etcdutl('inspect', directory);
      expect([code, out]).toEqual([0, expect.stringMatching(/running as root\)\n.*notice: .*user 4242 cannot/s)]);
      execSync(/: (chown .*)/.exec(out)?.[1] ?? 'false');
      expect((await etcdutl('inspect', directory)).out).not.toMatch(/notice|root/);
    }
  });

  it('if salvage loses keys, it first suggests another salvage with --base, which recovers them', async () => {
    const old = [...MANY, put('last of the backup')];
    const backup = join(root, 'backup.db');
    writeFileSync(
      backup,
      await new Log()
        .add(...old)
        .commit()
        .database(),
    );
    const directory = await dataDir(new Log().add(...old, put('later')).commit());
    const intact = await etcdutl('salvage', directory, `--output=${root}/intact.db`);
    expect(intact.out).not.toContain('--base');
    writeFileSync(segmentOf(directory), new Log().restored().add(put('later')).commit().bytes());
    const path = join(directory, 'member/snap/db');
    const bytes = readFileSync(path);
    const page = Math.floor(bytes.indexOf('key150') / 4096) * 4096;
    writeFileSync(path, bytes.fill(0, page, page + 4096));
    const { out } = await etcdutl('salvage', directory, `--output=${root}/alone.db`);
    expect(out).not.toContain('keys: 302,');
    const [withBase = '', restore] = printedCommands(out);
    expect(restore).toContain('snapshot restore');
    expect((await etcdutl(...printedArguments(withBase.replace('BACKUP', shellQuote(backup))))).out).toContain(
      'keys: 302,',
    );
  });

  it('inspect and wal fail for a damaged log, and inspect first leads to doctor, which compares the member with its cluster', async () => {
    const log = new Log({ members: 3n }).add(put('a'), put('b')).commit();
    const directory = await dataDir(log);
    expect((await etcdutl('inspect', directory)).code).toBe(0);
    const bytes = log.bytes();
    bytes.write('!', bytes.indexOf('value of a'));
    writeFileSync(segmentOf(directory), bytes);
    const advice = /will not start.*crc mismatch.*etcdctl doctor --local.*otherwise .*etcdutl salvage/s;
    expect(await etcdutl('inspect', directory)).toMatchObject({ code: 1, out: expect.stringMatching(advice) });
    expect(await etcdutl('wal', directory)).toMatchObject({ code: 1, out: expect.stringContaining('value of b') });
  });

  it('inspect suggests salvage instead of member replace if the other members alone would have no quorum', async () => {
    for (const members of [1n, 2n]) {
      const directory = await dataDir(new Log({ members }).add(...MANY).commit());
      truncateSync(join(directory, 'member/snap/db'), 5 * 4096);
      const { out } = await etcdutl('inspect', directory);
      expect(out).toMatch(/database: partial, readable up to revision/);
      expect(printedCommands(out)).toEqual([
        ...(members === 1n ? [] : ['etcdutl inspect DATA-DIR', 'etcdutl help recovery']),
        `etcdutl salvage '${directory}' --output=salvaged.db`,
      ]);
      rmSync(segmentOf(directory));
      expect((await etcdutl('inspect', directory)).out).toMatch(
        /next: if there are other members.*no other member.*: recover/s,
      );
    }
  });

  it('inspect exits with 0 only if every given member will start', async () => {
    const member = () => dataDir(new Log().restored().add(put('a')).commit());
    const [sound, other, broken] = [await member(), await member(), await member()];
    writeFileSync(join(broken, 'member/snap/db'), '');
    const codeOf = async (...directories: string[]) => (await etcdutl('inspect', ...directories)).code;
    expect([await codeOf(sound, other), await codeOf(sound, broken), await codeOf(broken, sound)]).toEqual([0, 1, 1]);
  });

  it('inspect suggests an older data directory as --base if salvage needs a backup', async () => {
    const older = await dataDir(new Log().restored().add(put('a')).commit());
    const newer = await dataDir(new Log().restored().add(put('a'), put('b')).commit());
    writeFileSync(join(newer, 'member/snap/db'), '');
    expect((await etcdutl('inspect', newer)).out).toContain(`salvage '${newer}' --base=BACKUP`);
    const { out } = await etcdutl('inspect', newer, older);
    expect(out).toContain(`furthest: ${newer} (needs a backup)`);
    const args = printedArguments(printedCommands(out)[0] ?? '');
    expect(await etcdutl(...args, `--output=${root}/joined.db`)).toMatchObject({
      code: 7,
      out: expect.stringContaining('keys: 2,'),
    });
  });

  it('salvage suggests --all-entries first if there is a gap between the backup and the WAL', async () => {
    const log = new Log().add(put('a')).commit();
    const backup = join(root, 'too-old.db');
    writeFileSync(backup, await log.database());
    const directory = await dataDir(log);
    rmSync(join(directory, 'member'), { recursive: true });
    log.add(put('lost')).commit().cut();
    mkdirSync(join(directory, 'member/wal'), { recursive: true });
    writeFileSync(join(directory, 'member/wal', segmentFileName(1n, 4n)), log.add(put('b')).commit().bytes());
    const { out } = await etcdutl('salvage', directory, `--base=${backup}`, `--output=${root}/old.db`);
    expect(out).toContain('keys: 1,');
    const again = await etcdutl(...printedArguments(printedCommands(out)[0] ?? ''));
    expect(again).toMatchObject({ code: 7, out: expect.stringContaining('keys: 2,') });
    expect(printedCommands(again.out)).toEqual([
      expect.stringContaining('--base=BACKUP'),
      expect.stringContaining(`restore '${root}/old-all.db'`),
    ]);
  });

  it("inspect fails if a role's record in the database is damaged, and warns that etcd may start with wrong data", async () => {
    const directory = await dataDir(new Log().add({ auth_role_add: { name: 'app' } }).commit());
    updateFile(join(directory, 'member/snap/db'), (top) => top.bucket('authRoles')?.put('app', Uint8Array.of(0xff)));
    expect(await etcdutl('inspect', directory)).toMatchObject({
      code: 1,
      out: expect.stringMatching(/may fail, or start with wrong data.*invalid or missing buckets: authRoles/s),
    });
  });

  it('inspect and salvage do not count removed members that are still listed in the database', async () => {
    const directory = await dataDir(new Log({ members: 2n }));
    writeFileSync(segmentOf(directory), new Log().restored().add({ range: {} }).commit().add(put('b')).bytes());
    expect(await etcdutl('inspect', directory)).toMatchObject({
      code: 0,
      out: expect.stringContaining('members that are not in the cluster (2)'),
    });
    const { out } = await etcdutl('salvage', directory, `--output=${root}/former.db`);
    expect(out).toMatch(/keys: 1,.*members: 1/);
    expect(out.trimEnd().split('\n').at(-1)).toContain(
      `restore '${root}/former.db' --as=m1 '--data-dir=${directory}' --replace`,
    );
  });

  it('the commands inspect, wal and salvage report the v2 keys that still exist', async () => {
    const log = new Log().addV2({ Method: 'PUT', Path: '/1/kept', Val: 'v' });
    log.addV2({ Method: 'PUT', Path: '/1/dir/deleted' }).addV2({ Method: 'DELETE', Path: '/1/dir' });
    log
      .addV2({ Method: 'PUT', Path: '/1/expired', Expiration: 2_000_000n })
      .addV2({ Method: 'SYNC', Time: 3_000_000n });
    const directory = await dataDir(log.commit());
    expect((await etcdutl('inspect', directory)).out).toMatch(/v2 API.*: 1, such as \/kept/);
    expect((await etcdutl('wal', directory)).out).toContain('v2 method="PUT" path="/1/kept" value="v"');
    expect((await etcdutl('salvage', directory, `--output=${root}/v2.db`)).out).toMatch(
      /v2 API.*\n {2}key \/kept\nnext/,
    );
  });

  it.each(['member', 'member/snap', 'member/snap/db', 'member/wal', `member/wal/${basename(WAL)}`])(
    'the rescue commands find the data directory when they are given %s',
    async (inside) => {
      const directory = await dataDir(new Log().add(put('a')).commit());
      writeFileSync(segmentOf(directory), new Log().add(put('a'), put('last')).commit().bytes());
      const path = join(directory, inside);
      expect((await etcdutl('inspect', path)).code).toBe(0);
      expect((await etcdutl('wal', path)).out).toContain('key="last"');
      expect((await etcdutl('salvage', path, `--output=${directory}.db`)).out).toContain('keys: 2,');
    },
  );

  it('the commands wal and salvage read a WAL that was copied out of its data directory, with or without the database', async () => {
    const directory = await dataDir(new Log().add(put('a')).commit());
    renameSync(join(directory, 'member/wal'), `${directory}.log`);
    expect((await etcdutl('wal', `${directory}.log`)).out).toContain('key="a"');
    expect((await etcdutl('salvage', `${directory}.log`, `--output=${directory}.1`)).code).toBe(0);
    renameSync(join(directory, 'member/snap/db'), `${directory}.log/db`);
    expect((await etcdutl('salvage', `${directory}.log/db`, `--output=${directory}.2`)).code).toBe(0);
  });

  it.each([
    ['3.3.0', 'starts only if its release is 3.3.20 or older'],
    ['3.5.0', 'will not start'],
  ])(
    'inspect takes the etcd release into account when it predicts whether etcd starts with a damaged old WAL segment (%s)',
    async (ver, expected) => {
      const log = new Log().add({ cluster_version_set: { ver } }, put('a')).commit();
      const directory = await dataDir(log);
      const first = log.cut();
      first.write('!', first.indexOf('value of a'));
      writeFileSync(segmentOf(directory), first);
      writeFileSync(
        join(directory, 'member/wal', segmentFileName(1n, 4n)),
        log.add({ range: {} }).commit().snapshot().bytes(),
      );
      const confState = { voters: [1n], learners: [], voters_outgoing: [], learners_next: [] };
      writeSnapFile(nodeFiles, join(directory, 'member/snap'), {
        index: 4n,
        term: 2n,
        confState,
        data: new Uint8Array(0),
      });
      expect((await etcdutl('inspect', directory)).out).toContain(expected);
    },
  );

  it('inspect accepts a missing database if the log has no snapshot', async () => {
    const directory = await dataDir(new Log().add(put('a')));
    rmSync(join(directory, 'member/snap/db'));
    expect(await etcdutl('inspect', directory)).toMatchObject({ code: 0, out: expect.stringContaining('rebuilds') });
  });

  it('inspect accepts a WAL that is a few entries behind the database, because etcd appends a few entries at startup', async () => {
    const directory = await dataDir(new Log().add(put('a'), put('b'), put('c')).commit());
    for (const [log, code] of [
      [new Log().add(put('a')), 0],
      [new Log(), 1],
    ] as const) {
      writeFileSync(segmentOf(directory), log.commit().bytes());
      expect((await etcdutl('inspect', directory)).code).toBe(code);
    }
  });

  it('inspect picks the most up-to-date data directory by Raft term and index, but does not compare different clusters', async () => {
    const short = await dataDir(new Log().add(put('a')));
    const long = await dataDir(new Log().add(put('a'), put('b')));
    const later = await dataDir(Object.assign(new Log(), { term: 3n }).add(put('c')));
    expect((await etcdutl('inspect', short, long)).out).toContain(`furthest: ${long}\n`);
    expect((await etcdutl('inspect', later, long)).out).toContain(`furthest: ${later}\n`);
    expect((await etcdutl('inspect', long, await dataDir(new Log({ clusterId: 8n })))).out).toContain(
      'furthest: unknown',
    );
  });

  it('salvage does not write into its source directory, even through a symbolic link', async () => {
    const directory = await dataDir(new Log().add(put('a')));
    symlinkSync(join(directory, 'member/snap'), join(root, 'link'));
    for (const output of [`${directory}/out.db`, `${root}/link/out.db`]) {
      expect(await etcdutl('salvage', directory, `--output=${output}`)).toMatchObject({
        code: 1,
        err: expect.stringContaining('which salvage does not change'),
      });
    }
  });

  it('salvage has an exit code for each verdict', async () => {
    const directory = await dataDir(new Log().add(put('a')));
    expect((await etcdutl('salvage', directory, `--output=${root}/0.db`)).code).toBe(0);
    expect((await etcdutl('salvage', directory, `--output=${root}/1.db`, `--wal-dir=${root}`)).code).toBe(1);
    copyFileSync(`${directory}/member/snap/db`, `${root}/copy.db`);
    expect((await etcdutl('salvage', `${root}/copy.db`, `--output=${root}/6.db`)).code).toBe(6);
    rmSync(segmentOf(directory));
    expect(await etcdutl('salvage', directory, `--output=${root}/7.db`)).toMatchObject({
      code: 7,
      out: expect.stringContaining('revisions 3 and later'),
      err: expect.stringContaining('authentication is OFF'),
    });
  });
});
