import {
  chmodSync,
  chownSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { AlarmType } from '../../../../src/protocol/wire/index.ts';
import { runOffline } from '../../../support/cli.ts';
import { printedArguments, printedCommands } from '../../../support/printed-commands.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { wordsOf } from '../../../support/words.ts';
import { Log, WAL } from '../../../support/offline/rescue-fixture.ts';
import { needs } from '../../../support/skipped.ts';
import { LOCKS } from '../../../support/system.ts';
import { alarm, fullLog } from './full-log.ts';

describe('etcdutl', () => {
  needs(LOCKS);

  const root = temporaryFolder('compact-');

  async function dataDir(log: Log, wal = 'member/wal'): Promise<string> {
    const directory = mkdtempSync(join(root, 'm'));
    for (const name of [wal, 'member/snap']) mkdirSync(join(directory, name), { recursive: true });
    writeFileSync(join(directory, wal, basename(WAL)), log.bytes());
    writeFileSync(join(directory, 'member/snap/db'), await log.database());
    return directory;
  }

  it('offline compact needs --wal-dir for a separate WAL directory, and exits with 1 if the result exceeds the quota', async () => {
    const directory = await dataDir(fullLog(), 'log');
    const compactWith = (...flags: string[]) => runOffline('etcdutl', ['compact', directory, ...flags]);
    expect(await compactWith()).toMatchObject({ code: 1, err: expect.stringContaining('--wal-dir') });
    const walDir = `--wal-dir=${directory}/log`;
    expect((await compactWith(walDir, '--quota-backend-bytes=many')).err).toContain('want a size');
    expect(await compactWith(walDir, '--dry-run')).toMatchObject({
      code: 0,
      out: expect.stringContaining('nothing was done'),
    });
    const { code, out } = await compactWith(walDir, '--quota-backend-bytes=10kB', '-w', 'json');
    expect([code, JSON.parse(out)]).toMatchObject([1, { memberId: '1', revision: 5, aboveQuota: true }]);
  });

  it('inspect suggests compact for a sole voter with a NOSPACE alarm', async () => {
    const inspect = async (directory: string) => (await runOffline('etcdutl', ['inspect', directory])).out;
    const directory = await dataDir(fullLog());
    const [command = ''] = printedCommands(await inspect(directory));
    expect(await runOffline('etcdutl', printedArguments(command))).toMatchObject({ code: 0 });
    expect(await inspect(directory)).not.toContain('NOSPACE');
    const three = await inspect(await dataDir(new Log({ members: 3n }).add(alarm(AlarmType.NOSPACE)).commit()));
    expect(printedCommands(three)).toEqual([expect.stringMatching(/^etcdctl .*alarm resolve/)]);
  });

  describe.skipIf(process.platform === 'win32')('with a symbolic link', () => {
    function link(directory: string, name: string): [string, string] {
      const [path, target] = [join(directory, name), join(mkdtempSync(join(root, 'disk')), 'real')];
      renameSync(path, target);
      symlinkSync(target, path);
      return [path, target];
    }

    it.each(['compact ', 'defrag --data-dir='])(
      'etcdutl %sDIR replaces the target of a symlinked database, and keeps the link',
      async (command) => {
        const directory = await dataDir(fullLog());
        const [path, target] = link(directory, 'member/snap/db');
        const { ino } = statSync(target);
        expect(await runOffline('etcdutl', wordsOf(`${command}${directory}`))).toMatchObject({ code: 0 });
        expect(readlinkSync(path)).toBe(target);
        expect(statSync(target).ino).not.toBe(ino);
      },
    );

    it.each(['member/snap/db', 'member/wal'])(
      'inspect names the missing target of the symbolic link %s',
      async (name) => {
        const directory = await dataDir(fullLog());
        const [, target] = link(directory, name);
        rmSync(target, { recursive: true });
        const out = expect.stringContaining(`symbolic link to ${target}, which does not exist`);
        expect(await runOffline('etcdutl', ['inspect', directory])).toMatchObject({ code: 1, out });
      },
    );
  });

  it.each(['compact ', 'defrag --data-dir='])(
    "etcdutl %sDIR keeps the database's owner and mode, and does not change a hard-linked copy",
    async (command) => {
      const directory = await dataDir(fullLog());
      const path = join(directory, 'member/snap/db');
      chmodSync(path, 0o640);
      if (process.getuid?.() === 0) chownSync(path, 1234, 5678);
      linkSync(path, join(directory, 'backup'));
      const [{ uid, gid, mode, ino }, bytes] = [statSync(path), readFileSync(path)];
      expect(await runOffline('etcdutl', wordsOf(`${command}${directory}`))).toMatchObject({ code: 0 });
      expect(statSync(path)).toMatchObject({ uid, gid, mode });
      expect(statSync(path).ino).not.toBe(ino);
      expect(readFileSync(join(directory, 'backup'))).toEqual(bytes);
    },
  );
});
