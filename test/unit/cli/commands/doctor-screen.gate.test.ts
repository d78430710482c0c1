/** A reader who sees only the screen has to find the cause, even if doctor does not know it. */
import { describe, expect, it } from 'vitest';
import { PROBE_NAME } from '../../../../src/base/etcd/probe-name.ts';
import { doctorReport } from '../../../../src/cli/command-parts/doctor/report.ts';
import { assess } from '../../../../src/host/etcd-log/index.ts';
import type { LocalNode, SupervisorRecords } from '../../../../src/host/machine/facts/index.ts';
import { diagnose, type DoctorOptions } from '../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import { RECORDED_RELEASES, recordedLog, recordedLogs } from '../../../support/etcd-logs/recorded.ts';
import { goodStart, read, zap } from '../../host/etcd-log/read.ts';
import {
  given,
  logOf,
  NO_RECORDS,
  pod,
  READY,
  runsOf,
  SIGNAL,
  times,
  UNBOUND,
  unit,
} from '../../operations/doctor/causes/past-runs.ts';
import { clientUrl, closed, emptyData, etcdOf, failedWith, peerUrl } from '../../operations/doctor/causes/scenes.ts';
import { withoutList } from '../../operations/doctor/facts.ts';
import { dataOf, networkOf, nodeOf, settingsOf } from '../../operations/doctor/node-facts.ts';
import { screenFaults, smallScreen } from '../../operations/doctor/screen-rules.ts';
import { runCli } from '../../../support/cli.ts';
import { byDepth } from '../../../support/depth.ts';

const NO_CAUSES = { causes: [] };

const reportOf = (facts: Facts, options: DoctorOptions = {}) =>
  diagnose(facts, { checks: facts.node ? ['node', 'log'] : ['log'], ...options }, 0);

/** Returns the words that stay on a terminal of 80 by 24, or all words with `showsAll`. */
async function screenOf(facts: Facts, options: DoctorOptions = {}, showsAll = false): Promise<string> {
  const lines = [...doctorReport(await reportOf(facts, options), { showsAll }).lines({ hex: false, columns: 80 })];
  const rows = lines.flatMap((line) => `${String(line)}\n`.match(/.{1,80}\n?|\n/g) ?? []);
  return rows
    .slice(showsAll ? 0 : -23)
    .join('')
    .replace(/\s+/g, ' ');
}

async function stoppedWith(log: string, node: Partial<LocalNode> = {}, supervisor?: SupervisorRecords): Promise<Facts> {
  const records = {
    ...NO_RECORDS,
    name: 'm1',
    isRunning: false,
    log: log === '' ? undefined : await read(log),
    supervisor,
  };
  return withoutList({ node: nodeOf({ isStopped: true, data: dataOf(0n), ...node }), records: async () => [records] });
}

/** For each recorded incident in which etcd ends, the words that decide it. */
const DECIDING: Readonly<Record<string, RegExp>> = {
  'address-not-on-node': /cannot assign requested address/,
  'already-bootstrapped': /already been bootstrapped/,
  'certificate-file': /no such file/,
  crashed: /SIG[A-Z]+/,
  'data-of-newer-release': /downgrade|schema/,
  'database-behind-snapshot': /snapshot file|backend is missing/,
  'database-damaged': /invalid database|page|bolt/i,
  'discovery-fails': /Key not found/,
  'disk-error': /input\/output error/,
  'disk-full': /no space left/,
  'entries-lost': /tocommit.*out of range/,
  'hashes-differ': /inconsistency|hash/,
  'invalid-settings': /election-timeout|advertise/,
  'invalid-value': /invalid value/,
  'key-mismatch': /does not match public key/,
  'name-in-listen-url': /expected IP in URL/,
  'name-not-in-initial-cluster': /local name|initial-cluster/,
  'no-peer-answers': /connection refused/,
  'no-permission': /permission denied/,
  'directory-unreadable': /error listing data dir/,
  'not-added': /member count is unequal/,
  'not-understood': /invalid auth options/,
  'out-of-files': /file descriptor limit.* too low/,
  'out-of-memory': /memory/,
  'port-in-use': /address already in use/,
  'read-only-disk': /read-only file system/,
  removed: /permanently removed/,
  'tls-without-certificate': /cannot listen on TLS/,
  'unknown-flag': /not defined: -\w/,
  'v2-data': /v2store/,
  'v2-requests': /disallowed v2 WAL/,
  'variable-and-flag': /conflicting environment variable.*ETCD_/,
  'wal-damaged': /crc mismatch|wal|WAL/,
  'wal-locked': /file already locked/,
  'wal-missing': /not found/,
  'cluster-of-other-release': /incompatible with current running cluster/,
};

describe('with all causes switched off', () => {
  it.each(RECORDED_RELEASES)(
    'the screen has the deciding line of each recorded incident that ends etcd %s',
    async (release) => {
      const missed: string[] = [];
      let count = 0;
      for (const [name, log] of Object.entries(recordedLogs(release))) {
        if (!(await read(log)).members.some((member) => assess(member).failed)) continue;
        count++;
        const screen = await screenOf(await stoppedWith(log), NO_CAUSES);
        const said = /^m1 is down.*?etcd said (.*)/.exec(screen)?.[1] ?? '';
        if (!DECIDING[name.replace(/\/.*/, '')]?.test(said)) missed.push(`${name}: ${screen}`);
      }
      expect(missed).toEqual([]);
      expect(count).toBeGreaterThan(20);
    },
  );

  const down = { isUp: false };
  const contents = () => ({ owner: 'etcd', mode: '700', parts: [{ path: 'member/snap/tmp*', bytes: 9e9 }] });
  const rival = { pid: 7, name: 'nginx', service: undefined, isMember: false, isSupervised: false };
  const deadlines = [{ name: 'livenessProbe', action: 'etcdctl endpoint health', minMs: 0, maxMs: 30_000 }] as const;

  it.each<[string, Parameters<typeof stoppedWith>, RegExp]>([
    [
      'the signal and the image of a program that crashes at once',
      ['', { program: 'etcd:arm' }, pod(runsOf(times(2, { kind: 'exited', status: 139 }), down))],
      /stopped 2 times in 20 seconds.*SIGSEGV.*no line.*etcd:arm/,
    ],
    ['a kill for lack of memory', ['', {}, unit(runsOf([{ kind: 'out-of-memory' }], down))], /lack of memory/],
    [
      'the reason why the supervisor cannot run etcd',
      ['', {}, unit(runsOf([{ kind: 'never-started', error: '217/USER' }], down))],
      /217\/USER/,
    ],
    [
      'the setting that the fatal line mentions, with its file',
      [logOf([UNBOUND])],
      /set in etcd.yaml: --listen-peer-urls=https:\/\/10.0.0.1:2380/,
    ],
    [
      'the name behind an address that is in no setting',
      [
        logOf([UNBOUND]),
        {
          settings: settingsOf({ 'listen-peer-urls': undefined }),
          network: networkOf({ resolve: async () => ['10.0.0.1'] }),
        },
      ],
      /localhost resolves to 10.0.0.1/,
    ],
    [
      'the files that fill the disk',
      [recordedLog('3.3', 'disk-full'), { data: dataOf(0n, { contents }) }],
      /member\/snap\/tmp\* 9.0 GB/,
    ],
    [
      'the process at its port',
      [recordedLog('3.5', 'port-in-use'), { portHolders: () => [{ host: '::', port: '2379', process: rival }] }],
      /\[::\]:2379 held by another process: nginx, PID 7.*2380 free/,
    ],
    [
      'the probe, and the stored alarm that fails it',
      ['', { data: dataOf(0n, { alarms: () => ['NOSPACE'] }) }, pod(runsOf([SIGNAL], down), { deadlines })],
      /livenessProbe: etcdctl endpoint health.*NOSPACE/,
    ],
  ])('the screen of a member that is down shows %s', async (_, scene, fact) => {
    const facts = await stoppedWith(...scene);
    expect(
      (await reportOf(facts, NO_CAUSES)).findings.filter(({ code }) => code !== 'no-answer' && code !== 'not-checked'),
    ).toEqual([]);
    expect(await screenOf(facts, NO_CAUSES)).toMatch(fact);
  });
});

it('the screen has the verdict, the evidence, the cause and the fix in this order, and quotes an error once', async () => {
  const screen = await screenOf(await given(recordedLog('3.5', 'port-in-use'))());
  expect(screen).toMatch(/^\w+ is down.* etcd said .* FAIL .* fix /);
  expect(screen.match(/address already in use/g)).toHaveLength(1);
});

it('of very many errors, the screen keeps the first and the last, and --verbose has those between them', async () => {
  const errors = Array.from('ghijklmnopqrst', (letter) => `E | etcdserver: trouble-${letter} ${'word '.repeat(30)}`);
  const facts = await stoppedWith(logOf([...errors, 'C | etcdmain: the end']));
  expect(await screenOf(facts)).toMatch(/^m1 is down.*trouble-g.*trouble-t.*the end.*knows no cause/);
  expect((await screenOf(facts, {}, true)).match(/said trouble-/g)).toHaveLength(errors.length);
});

it.each(byDepth({ gate: RECORDED_RELEASES.slice(0, 1), full: [...RECORDED_RELEASES] }))(
  'every recorded incident of etcd %s keeps the rules of the screen',
  async (release) => {
    for (const [name, log] of Object.entries(recordedLogs(release)))
      for (const facts of [await given(log)(), await stoppedWith(log)]) {
        const screen = smallScreen(await reportOf(facts));
        expect.soft(screenFaults(screen), `${name}\n${screen}`).toEqual([]);
      }
  },
);

it('the rules of the screen refuse a screen that breaks them', () => {
  expect(screenFaults(`MEMBER\n${'row\n'.repeat(23)}${' '.repeat(78)}word\nfix see the "lag" check\n`)).toHaveLength(4);
});

it('a row that stands for several lines shows the longest duration', async () => {
  const slow = ['108ms', '9.1s', '2s'].map((took, at) => zap(at, 'warn', 'apply request took too long', { took }));
  expect(await screenOf(await given(goodStart() + slow.join(''))(), {}, true)).toContain('[took=9.1s, the worst of 3]');
});

it('in a pipe, the evidence for a failure follows on stderr', async () => {
  const onLog = (name: string) => runCli(['doctor', '--log=-'], undefined, { stdin: recordedLog('3.5', name) });
  const { out, err } = await onLog('port-in-use');
  expect([out, err]).toEqual([expect.stringMatching(/^FAIL /), expect.stringMatching(/^etcd said .*already in use/m)]);
  expect(await onLog('healthy/single')).toMatchObject({ err: expect.not.stringContaining('etcd said') });
});

it('the evidence has no line of an earlier run', async () => {
  const { evidence } = await reportOf(
    await stoppedWith(logOf(['E | etcdserver: old trouble', 'C | etcdmain: old end'], [UNBOUND])),
  );
  expect(evidence?.[0]?.lines).toMatchObject([{ kind: 'fatal', text: expect.stringContaining('cannot assign') }]);
});

it.each(RECORDED_RELEASES)('the log of a healthy etcd %s shows where it listens', async (release) => {
  expect(await screenOf(await given(recordedLog(release, 'healthy/single'))())).toMatch(
    /listens for clients at \S*127.0.0.1:\d+; for peers at/,
  );
});

it.each(['3.3', '3.4', '3.5', '3.6'])(
  "etcd %s's closing advice about its discovery token is no cause",
  async (release) => {
    const { findings } = await reportOf(await given(recordedLog(release, 'discovery-fails'))());
    expect(findings).toMatchObject([{ code: 'log-not-understood', text: expect.stringContaining('Key not found') }]);
  },
);

it("the finding about etcd's fatal line comes before an inference from the settings", async () => {
  const settings = settingsOf({ 'listen-peer-urls': 'https://:2380', 'initial-advertise-peer-urls': 'https://:2380' });
  const log = logOf(['E | etcdmain: error verifying flags, expected IP in URL for binding (https://:2380)']);
  const { findings } = await reportOf(await stoppedWith(log, { settings, data: emptyData }));
  expect(findings.map(({ code }) => code)).toEqual(['setting-refused', 'initial-cluster-differs']);
});

it('the evidence has no password and no control character, on the screen and in JSON', async () => {
  const flags = {
    discovery: 'https://root:hunter2@d.example/x',
    'discovery-password': 'hunter2',
    'data-dir': '/a\x1b[2J',
  };
  const log =
    zap(0, 'info', 'Running: ', { args: Object.entries(flags).flatMap(([flag, value]) => [`--${flag}`, value]) }) +
    zap(1, 'fatal', 'discovery \x1b[2J, data-dir or discovery-password', {
      url: flags.discovery,
      'environment-variable': 'ETCD_ROOT_PASSWORD=hunter2',
      key: 'hunter2',
    });
  for (const facts of [await given(log)(), await stoppedWith(log, { settings: settingsOf(flags) })])
    for (const output of [
      await screenOf(facts, {}, true),
      JSON.stringify(doctorReport(await reportOf(facts)).shape()),
    ]) {
      expect(output).toContain('--discovery-password');
      expect(output).not.toMatch(/hunter2|\p{Cc}|u001b/u);
    }
});

it.each([
  [
    '3.3',
    (name: string) =>
      logOf([
        READY,
        `I | embed: rejected connection from "10.0.0.9:1" (error "tls: client didn't provide a certificate", ServerName "${name}")`,
      ]),
  ],
  [
    '3.5',
    (name: string) =>
      goodStart() +
      zap(1, 'warn', 'rejected connection', {
        'remote-addr': '10.0.0.9:1',
        'server-name': name,
        error: 'x509: certificate signed by unknown authority',
      }),
  ],
])('in a log of etcd %s, doctor reports a rejected client, but not its own probe', async (_, logWith) => {
  expect(await screenOf(await given(logWith(''))(), {}, true)).toContain('rejected');
  expect(await screenOf(await given(logWith(PROBE_NAME))(), {}, true)).not.toContain('rejected');
});

it('the evidence leaves out a process that has the same port at another address', async () => {
  const portHolders = () => [{ host: '10.0.0.2', port: '2379', process: undefined }];
  expect(await screenOf(await stoppedWith('', { portHolders }))).toContain('2379, 2380 free');
});

it("if only the peer port answers, the screen has the client's error, and that TLS port gets no plaintext", async () => {
  const asked: string[] = [];
  const peer = async (url: string) => {
    asked.push(url);
    return /^https:.*80$/.test(url) ? etcdOf(0n) : closed;
  };
  const facts = withoutList({
    endpoints: [clientUrl(1)],
    listError: failedWith('the server answered in plaintext'),
    peer,
  });
  expect(await screenOf(facts, { checks: ['members'] })).toContain(
    'connection no endpoint answers: the server answered in plaintext',
  );
  expect(asked).toContain(peerUrl(1));
  expect(asked.filter((url) => url.startsWith('http:'))).toEqual([]);
});
