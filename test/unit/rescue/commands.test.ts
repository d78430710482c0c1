import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { runOffline } from '../../support/cli.ts';
import { ENABLE_AUTH, Log, put, WAL } from './fixture.ts';

const root = mkdtempSync(join(tmpdir(), 'rescue-'));
afterAll(() => rmSync(root, { recursive: true }));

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
  it('wal selects entries by key and index, escapes keys and masks passwords', async () => {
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

  it('inspect and wal fail for a damaged log; inspect first advises to replace the member', async () => {
    const log = new Log({ members: 3n }).add(put('a'), put('b')).commit();
    const directory = await dataDir(log);
    expect((await etcdutl('inspect', directory)).code).toBe(0);
    const bytes = log.bytes();
    bytes.write('!', bytes.indexOf('value of a'));
    writeFileSync(segmentOf(directory), bytes);
    const advice = /will not start.*crc mismatch.*member replace 1 .*otherwise .*etcdutl salvage/s;
    expect(await etcdutl('inspect', directory)).toMatchObject({ code: 1, out: expect.stringMatching(advice) });
    expect(await etcdutl('wal', directory)).toMatchObject({ code: 1, out: expect.stringContaining('value of b') });
  });

  it('inspect accepts a missing database if the log has no snapshot', async () => {
    const directory = await dataDir(new Log().add(put('a')));
    rmSync(join(directory, 'member/snap/db'));
    expect(await etcdutl('inspect', directory)).toMatchObject({ code: 0, out: expect.stringContaining('rebuilds') });
  });

  it('inspect orders directories by term and index, within one cluster', async () => {
    const short = await dataDir(new Log().add(put('a')));
    const long = await dataDir(new Log().add(put('a'), put('b')));
    const later = await dataDir(Object.assign(new Log(), { term: 3n }).add(put('c')));
    expect((await etcdutl('inspect', short, long)).out).toContain(`furthest: ${long}\n`);
    expect((await etcdutl('inspect', later, long)).out).toContain(`furthest: ${later}\n`);
    expect((await etcdutl('inspect', long, await dataDir(new Log({ clusterId: 8n })))).out).toContain(
      'furthest: unknown',
    );
  });

  it('salvage does not write into its source, also through a symbolic link', async () => {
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
    expect((await etcdutl('salvage', `${directory}/member/snap/db`, `--output=${root}/6.db`)).code).toBe(6);
    rmSync(segmentOf(directory));
    expect(await etcdutl('salvage', directory, `--output=${root}/7.db`)).toMatchObject({
      code: 7,
      out: expect.stringContaining('revisions 3 and later'),
      err: expect.stringContaining('authentication is OFF'),
    });
  });
});
