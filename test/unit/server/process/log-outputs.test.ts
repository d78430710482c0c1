import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { beforeEach, describe, expect, it } from 'vitest';
import { configure } from '../../../../src/server/process/configure.ts';
import { parseCommandLine } from '../../../../src/server/process/flags/command-line.ts';
import { openOutputs } from '../../../../src/server/process/log/outputs.ts';
import { backupName, RotatingFile } from '../../../../src/server/process/log/rotating-file.ts';
import { parseRotation } from '../../../../src/server/process/log/rotation.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

let folder = '';
let nowMs = 0;
beforeEach(() => {
  folder = temporaryFolder('log-');
  nowMs = Date.UTC(2024, 0, 2, 3, 4, 5, 6);
});

const wallMs = (): number => (nowMs += 1000);
const names = (): string[] => readdirSync(folder).toSorted();
const none = { maxBytes: 100, maxAgeMs: 0, maxBackups: 0, isLocalTime: false, isCompressed: false };
const line = (letter: string): string => `${letter.repeat(59)}\n`;

describe('a log file that is rotated', () => {
  const open = (change: Partial<typeof none> = {}): RotatingFile =>
    new RotatingFile(join(folder, 'etcd.log'), { ...none, ...change }, wallMs);

  async function fill(file: RotatingFile, letters: string): Promise<void> {
    for (const letter of letters) {
      file.write(line(letter));
      await file.cleaned;
    }
    file.close();
  }

  it('a log file is renamed with a timestamp before it exceeds its maximum size, and no line is lost', async () => {
    await fill(open(), 'abc');
    expect(names()).toEqual(['etcd-2024-01-02T03-04-06.006.log', 'etcd-2024-01-02T03-04-07.006.log', 'etcd.log']);
    expect(names().map((name) => readFileSync(join(folder, name), 'utf8'))).toEqual([line('a'), line('b'), line('c')]);
    expect(statSync(join(folder, 'etcd.log')).mode & 0o777).toBe(0o600);
  });

  it('log rotation continues with an existing log file', async () => {
    writeFileSync(join(folder, 'etcd.log'), line('a'));
    await fill(open(), 'b');
    expect(names()).toHaveLength(2);
  });

  it('a log line that is longer than the maximum file size is still written', async () => {
    const file = open();
    file.write('x'.repeat(500));
    file.close();
    expect(names()).toEqual(['etcd.log']);
  });

  it('log rotation keeps the configured number of old files and removes no unrelated file', async () => {
    writeFileSync(join(folder, 'etcd-notes.log'), 'mine');
    await fill(open({ maxBackups: 2 }), 'abcde');
    expect(names()).toHaveLength(4);
    expect(names()).toContain('etcd-notes.log');
    expect(readFileSync(join(folder, names()[0] ?? ''), 'utf8')).toBe(line('c'));
  });

  it('log rotation keeps old files for the configured time', async () => {
    await fill(open({ maxAgeMs: 2500 }), 'abcdef');
    expect(names().length).toBeLessThan(5);
  });

  it('log rotation compresses old files if configured', async () => {
    await fill(open({ isCompressed: true }), 'ab');
    const [zipped = ''] = names();
    expect(names()).toEqual(['etcd-2024-01-02T03-04-06.006.log.gz', 'etcd.log']);
    expect(gunzipSync(readFileSync(join(folder, zipped))).toString()).toBe(line('a'));
  });

  it('rotated log files can be named by local time', () => {
    const offsetMs = new Date(nowMs).getTimezoneOffset() * 60_000;
    expect(backupName('/x/e', nowMs, true)).toBe(backupName('/x/e', nowMs - offsetMs, false));
  });
});

describe('the configuration of rotation', () => {
  it.each([
    ['{}', none, 100 * 1024 * 1024],
    ['{"maxsize": 1, "maxage": 2, "maxbackups": 3}', { maxAgeMs: 2 * 86_400_000, maxBackups: 3 }, 1024 * 1024],
    ['{"localtime": true, "compress": true}', { isLocalTime: true, isCompressed: true }, 100 * 1024 * 1024],
  ])('the log rotation config %s is parsed', (text, fields, maxBytes) => {
    expect(parseRotation(text)).toMatchObject({ ...fields, maxBytes });
  });

  it.each([
    ['', 'improperly formatted log rotation config'],
    ['{"maxsize": true}', 'invalid log rotation config: "maxsize"'],
    ['{"maxage": -1}', 'invalid log rotation config: "maxage"'],
    ['{"compress": 1}', 'invalid log rotation config: "compress"'],
    ['[]', 'invalid log rotation config'],
  ])('an invalid log rotation config is rejected: %s', (text, message) => {
    expect(() => parseRotation(text)).toThrow(message);
  });

  it.each([
    [['--log-outputs=stderr'], false],
    [['--log-outputs=/a,/b'], false],
    [['--log-outputs=/a'], true],
    [['--log-outputs=stderr,/a'], true],
  ])('log rotation requires exactly one file in --log-outputs: %s', (flags, isFine) => {
    const commandLine = parseCommandLine(['--enable-log-rotation', ...flags]);
    const settle = (): unknown => configure({ commandLine, env: {}, readFile: () => '' });
    if (isFine) expect(settle).not.toThrow();
    else expect(settle).toThrow('--log-outputs requires a single file path');
  });
});

describe('outputs of the log', () => {
  it('each log output gets every line once', () => {
    const [a, b] = ['a.log', 'deep/b.log'].map((name) => join(folder, name));
    const write = openOutputs([a ?? '', `file://${a}`, b ?? ''], undefined, wallMs);
    write('one\n');
    write('two\n');
    expect([a, b].map((path) => readFileSync(path ?? '', 'utf8'))).toEqual(['one\ntwo\n', 'one\ntwo\n']);
  });

  it('a log output file is rotated if rotation is enabled', () => {
    const write = openOutputs([join(folder, 'a.log')], none, wallMs);
    for (const letter of 'ab') write(line(letter));
    expect(names()).toHaveLength(2);
  });
});

describe('a log that cannot be written', () => {
  it('a log file that was removed before its rotation begins again', () => {
    const path = join(folder, 'logs/etcd.log');
    const write = openOutputs([path], none, wallMs);
    write(line('a'));
    rmSync(join(folder, 'logs'), { recursive: true });
    write(line('b'));
    expect(readFileSync(path, 'utf8')).toBe(line('b'));
  });

  it('a log file that cannot be renamed keeps its lines, and grows', () => {
    const path = join(folder, 'etcd.log');
    mkdirSync(backupName(path, 0, false));
    const write = openOutputs([path], none, () => 0);
    for (const letter of 'abc') write(line(letter));
    expect(readFileSync(path, 'utf8')).toBe(line('a') + line('b') + line('c'));
  });

  it('a log output that fails loses its line, affects no other output, and recovers', () => {
    const [directory, sound] = [join(folder, 'logs'), join(folder, 'sound.log')];
    const write = openOutputs([join(directory, 'etcd.log'), sound], { ...none, maxBytes: 150 }, wallMs);
    write(line('a').repeat(2));
    rmSync(directory, { recursive: true });
    writeFileSync(directory, 'a file in the place of the directory');
    write(line('b'));
    rmSync(directory);
    write(line('c'));
    expect(readFileSync(join(directory, 'etcd.log'), 'utf8')).toBe(line('c'));
    expect(readFileSync(sound, 'utf8')).toBe(line('b') + line('c'));
  });
});
