import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { quoteLine, readLog } from '../../../../src/host/etcd-log/index.ts';
import { recordedLog } from '../../../support/etcd-logs/recorded.ts';
import { eachLine, goodStart, onlyMember, read, rulesOf, zap } from './read.ts';

const TIME = '2030-01-01T10:00:00.123456789Z';
const prefixed = (prefix: string) => (log: string) => eachLine(log, (line) => prefix + line);
const chopped = (line: string, width: number): string[] => line.match(new RegExp(`.{1,${width}}`, 'g')) ?? [''];
const bare = (line: string): string => line.replace(/^\S+ \S+ [A-Z] \| (?:[\w/]+: )?/, '');
const wordWrapped = (line: string): string => line.replace(/(.{70,}?) /g, '$1\n');

const forms: Record<string, (log: string) => string | Uint8Array> = {
  "a CRI runtime's file": prefixed(`${TIME} stderr F `),
  'partial CRI lines': (log) =>
    eachLine(log, (line) =>
      chopped(line, 50)
        .map((part, at, all) => `${TIME} stderr ${at + 1 < all.length ? 'P' : 'F'} ${part}`)
        .join('\n'),
    ),
  "Docker's JSON": (log) => eachLine(log, (line) => JSON.stringify({ log: `${line}\n`, stream: 'stderr', time: TIME })),
  'kubectl logs --timestamps --prefix': prefixed(`[pod/etcd-0/etcd] ${TIME} `),
  journalctl: prefixed('Dec 27 10:00:00 node-1 etcd[12]: '),
  'journalctl in Chinese': prefixed('12月 27 10:00:00 node-1 etcd[12]: '),
  'journalctl -o short-iso': prefixed('2030-01-01T10:00:00+0100 node-1 etcd[12]: '),
  'the journal without levels': (log) => eachLine(log, (line) => `Dec 27 10:00:00 node-1 etcd: ${bare(line)}`),
  'messages with only their package': (log) => eachLine(log, (line) => line.replace(/^\S+ \S+ [A-Z] \| /, '')),
  'journalctl -o json': (log) =>
    eachLine(log, (line) =>
      JSON.stringify({ MESSAGE: bare(line), PRIORITY: '6', SYSLOG_IDENTIFIER: 'etcd', _PID: '12' }),
    ),
  k3s: (log) =>
    prefixed('Dec 27 10:00:00 node-1 k3s[12]: ')(
      `time="${TIME}" level=info msg="Starting k3s"\n${log}E1227 10:00:00.000000  12 a.go:1] open /x/y: permission denied\n`,
    ),
  k0s: (log) =>
    eachLine(
      log,
      (line) => `time="2030-01-01 10:00:00" level=info msg=${JSON.stringify(line)} component=etcd stream=stderr`,
    ),
  Bitnami: (log) =>
    `\x1b[38;5;6metcd \x1b[38;5;5m10:00:00.12 \x1b[0m\x1b[38;5;2mINFO \x1b[0m ==> ** Starting etcd **\n${log}`,
  'coloured Compose': prefixed('\x1b[36metcd-1  |\x1b[0m '),
  stern: prefixed('etcd-0 etcd '),
  Talos: prefixed('10.5.0.2: '),
  'a quotation': prefixed('> '),
  'an indented block with a title': (log) =>
    `My etcd does not start:\n\n\`\`\`\n${prefixed('    ')(log)}\`\`\`\nAny idea?\n`,
  'a frame': (log) => eachLine(log, (line) => `│ ${line} │`),
  'typographic quotation marks': (log) => log.replace(/"([^"\n]*)"/g, '“$1”'),
  'lines wrapped by a terminal': (log) => eachLine(log, (line) => chopped(line, 80).join('\n')),
  'lines wrapped at spaces': (log) => eachLine(log, wordWrapped),
  'lines cut by a pager': (log) => eachLine(log, (line) => (line.length > 260 ? `${line.slice(0, 260)}>` : line)),
  'lost line breaks': (log) => log.replaceAll('\n', ' '),
  'only the last lines': (log) => log.split('\n').slice(-4).join('\n').slice(30),
  'CRLF with a byte order mark': (log) => `\ufeff${log.replaceAll('\n', '\r\n')}`,
  CR: (log) => log.replaceAll('\n', '\r'),
  'UTF-16LE': (log) => Buffer.from(`\ufeff${log}`, 'utf16le'),
  'UTF-16BE': (log) => Buffer.from(`\ufeff${log}`, 'utf16le').swap16(),
  gzip: (log) => gzipSync(log),
};

describe.each(Object.entries(forms))('a log in the form "%s"', (name, form) => {
  it.each(['3.3', '3.5'])('gives the same cause for %s', async (release) => {
    for (const rule of ['port-in-use', 'already-bootstrapped', 'wal-damaged'])
      expect(rulesOf(await onlyMember(form(recordedLog(release, rule))))).toEqual([rule]);
  });

  it('shows no problem of a healthy member', async () => {
    for (const release of ['3.3', '3.5']) {
      const member = await onlyMember(form(recordedLog(release, 'healthy/rolling-restart-m1')));
      expect(rulesOf(member)).toEqual([]);
      if (name !== 'only the last lines') expect(member.runs.map(({ wasReady }) => wasReady)).toEqual([true, true]);
    }
  });
});

describe('reading a stream', () => {
  it('the size of the chunks changes nothing', async () => {
    const text = recordedLog('3.3', 'port-in-use').replaceAll('\n', '\r\n');
    const bytes = Buffer.from(`\ufeff${text}`, 'utf16le').swap16();
    const single = Readable.from([...bytes].map((byte) => Uint8Array.of(byte)));
    expect(await readLog(single)).toEqual(await read(bytes));
  });

  it('a compressed log that is cut short is read as far as it goes, and says so', async () => {
    const log = await read(gzipSync(recordedLog('3.5', 'healthy/single')).subarray(0, -200));
    expect(log).toMatchObject({ gap: 'damaged-archive', members: [{ label: 'm1' }] });
  });

  it('the line after a line of many megabytes is read', async () => {
    const log = `${goodStart()}${'x'.repeat(5_000_000)}\n${zap(1, 'fatal', 'it broke')}`;
    expect(rulesOf(await onlyMember(log))).toEqual(['unexplained']);
  });

  it("a journal's record that is too long to be read whole belongs to the member of the records around it", async () => {
    const long = zap(1, 'warn', 'apply request took too long', { took: '200ms', request: 'k'.repeat(100_000) });
    const log = eachLine(goodStart() + long, (MESSAGE) => JSON.stringify({ MESSAGE, _HOSTNAME: 'node-1' }));
    expect((await read(log)).members).toMatchObject([{ label: 'm1', runCount: 1 }]);
  });

  it.each([
    ['a web server', '2030/01/01 10:00:00 [emerg] 1#1: open() "/var/log/a/b" failed: permission denied'],
    ['another unit', 'Dec 27 10:00:00 node-1 kubelet[3]: write /var/lib/x/y: no space left on device'],
    [
      "etcd's client",
      zap(0, 'warn', 'retrying of unary invoker failed', { error: 'remote error: tls: bad certificate' }),
    ],
  ])("the errors of %s are not taken for etcd's", async (_, text) => {
    expect(await read(text)).toMatchObject({ etcdLineCount: 0, members: [], otherErrors: [{ number: 1 }] });
  });
});

describe('quoted lines', () => {
  it.each([
    'invalid value "https://root:hunter2@host:2379" for flag -discovery',
    'invalid value "hunter2" for ETCD_ROOT_PASSWORD: parse error',
    'started with ETCD_ROOT_PASSWORD=hunter2 and more',
    'etcdctl --user root:hunter2 failed',
    'unexpected error: put:<key:"/hunter2" value:"hunter2" >',
    'discovery token https://discovery.example/0123456789abcdef0123456789abcdef was used',
  ])('have no secret: %s', (line) => {
    expect(quoteLine(line)).not.toMatch(/hunter2|0123456789abcdef0123/);
  });

  it('have no control characters, and keep the beginning and the end of a long line', () => {
    const quoted = quoteLine(`failed\x1b]0;title\x07\u202e ${'word '.repeat(200)}disk full`);
    expect(quoted).toMatch(/^failed \]0;title word .*….*disk full$/);
    expect(quoted).toHaveLength(240);
  });
});
