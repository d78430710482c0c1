// @also mutation
/** What `doctor --log` says about excerpts, which are cut, lack levels and years, or come from another program. */
import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { RECORDED_RELEASES, recordedLog } from '../../../support/etcd-logs/recorded.ts';
import { eachLine, goodStart, onlyMember, rulesOf, zap } from '../../host/etcd-log/read.ts';
import { node } from '../../../support/host/local-node.ts';

const doctor = (stdin: string) => runCli(['doctor', '--log', '-'], undefined, { stdin });
const outputOf = async (stdin: string): Promise<string> => (await doctor(stdin)).out;
const journal = (program: string, ...lines: string[]): string =>
  eachLine(lines.join('\n'), (line) => `Mar 04 10:00:00 node-1 ${program}[7]: ${line}`);
const linesWith = (log: string, pattern: RegExp): string[] => log.split('\n').filter((line) => pattern.test(line));
const repeated = (count: number, pauseSeconds: number, msg: string, fields: object): string =>
  Array.from({ length: count }, (_, at) => zap(1 + at * pauseSeconds, 'warn', msg, fields)).join('');

const ELECTION = 'aaaaaaaaaaaaaaaa is starting a new election at term 9';
const REJECTION =
  'rejected connection from "10.0.0.9:4000" (error "x509: certificate has expired or is not yet valid", ServerName "")';

describe('a symptom', () => {
  it.each([
    ['no leader', zap(2, 'info', ELECTION)],
    ['a lost peer', zap(2, 'warn', 'prober detected unhealthy status', { error: 'connection refused' })],
    ['slowness', zap(2, 'warn', 'apply request took too long', { took: '2s' })],
    ['no sign of service', ''],
  ])('%s is called a symptom, and the line that no rule knows is quoted once', async (_, symptom) => {
    const out = await outputOf(zap(1, 'warn', 'something new') + symptom);
    expect(out).toMatch(/only a symptom.*does not understand.*"something new"/);
    expect(out.match(/something new/g)).toHaveLength(1);
  });

  it('a cause comes before its symptom, and is not called a symptom', async () => {
    const [cause, , symptom, fix] = (await outputOf(journal('etcd', ELECTION, REJECTION))).split('\n');
    expect(cause).toMatch(/^FAIL(?!.*symptom).*certificate has expired/);
    expect(symptom).toContain('only a symptom');
    expect(fix).toContain('other findings first');
  });

  it('reads that wait while there is no leader are not blamed on the disk', async () => {
    const waiting = zap(1, 'warn', 'waiting for ReadIndex response took too long, retrying');
    expect(await outputOf(waiting)).toContain('disk');
    expect(await outputOf(waiting + zap(1, 'info', ELECTION))).not.toContain('disk');
  });

  it('a routine warning is quoted if the excerpt has nothing else', async () => {
    expect(await outputOf(zap(0, 'warn', 'failed to renew lease'))).toContain('"failed to renew lease"');
  });
});

describe('a line that a pager has cut', () => {
  const cutAfter = (log: string, words: string, mark: string): string =>
    eachLine(log, (line) => (line.includes(words) ? line.slice(0, line.indexOf(words) + words.length) + mark : line));

  it.each([
    ['caller-certificate-dates', 'certificate has exp', ''],
    ['peer-certificate-dates', 'certificate has expired or', '>'],
    ['port-in-use', 'address already i', ''],
    ['already-bootstrapped', 'has already been', '…'],
  ])('still matches %s', async (rule, words, mark) => {
    for (const release of ['3.3', '3.5']) {
      const log = cutAfter(recordedLog(release, rule), words, mark);
      expect(rulesOf(await onlyMember(log))).toContain(rule);
      expect(await outputOf(log)).toContain('The line is cut');
    }
  });

  it.each([
    ['too little of the phrase remains', 'listen tcp 10.0.0.1:2380: bind: addr>', []],
    ['only common words remain', 'failed to recover v>', []],
    ['nothing shows a cut', 'the member has already been', []],
    ['two phrases begin alike', 'failed to reach the peer: read: connection re>', ['peer-lost']],
    ['only one of its completions fits a rule', 'tls: private key does not match>', []],
  ])('is not completed if %s', async (_, line, rules) => {
    expect(rulesOf(await onlyMember(journal('etcd', line)))).toEqual(rules);
  });
});

describe('an exit', () => {
  const DENIED = journal('etcd', 'open /var/lib/etcd/member: permission denied');

  it('a rejected caller in the last line is no exit', async () => {
    expect(await outputOf(journal('etcd', REJECTION))).toMatch(/^FAIL {2}log {2}node-1: it rejects 10\.0\.0\.9/);
  });

  it('an exit is a guess, unless a level or a supervisor shows it', async () => {
    const exit = journal('systemd', 'etcd.service: Main process exited, code=exited, status=1/FAILURE');
    expect(await outputOf(DENIED)).toContain('etcd has probably exited');
    expect(await outputOf(DENIED + exit)).toContain('etcd has exited');
  });

  it.each([
    ['etcd.service: Failed at step EXEC spawning /usr/b', /203\/EXEC means.*\n.*ExecStart=/],
    ['etcd.service: Main process exited, code=exited, status=217/USER', /217\/USER means.*\n.*User=/],
  ])("systemd's status is explained: %s", async (line, explanation) => {
    const out = await outputOf(journal('systemd', line));
    expect(out).toMatch(explanation);
    expect(out).toMatch(/^1 failure in/m);
  });
});

describe('a time has only the parts that the log gives', () => {
  it.each([
    [journal('etcd', ELECTION), 'Mar 04 10:00:00'],
    [journal('etcd', 'received terminated signal, shutting down...'), 'Mar 04 10:00:00'],
    [
      journal('etcd', 'a line') + journal('systemd', 'etcd.service: Main process exited, code=killed, status=9/KILL'),
      'Mar 04 10:00:00',
    ],
    [journal('etcd', REJECTION, 'raft2019/03/04 10:00:00 INFO: a later line'), '2019-03-04 10:00:00'],
    [`2019-03-04 10:00:00.000000 I | raft: ${ELECTION}`, '2019-03-04 10:00:00'],
    [`2019-03-04T10:00:00+0100 node-1 etcd[7]: ${ELECTION}`, '2019-03-04T09:00:00Z'],
    [zap(0, 'info', ELECTION), '2030-01-01T00:00:00Z'],
  ])('%j is printed with %s', async (log, time) => {
    expect(await outputOf(log)).toMatch(new RegExp(` at ${time}[:,]`));
  });
});

describe('requests', () => {
  const SLOW = 'apply request took too long';
  const answered = { took: '300ms', request: 'key:"a" ', response: 'range_response_count:1 size:9' };
  const cancelled = (count: number, took: string): string =>
    repeated(count, 1, SLOW, { took, error: 'context canceled' });

  it.each(RECORDED_RELEASES)('the reads that timed out in %s are a failure', async (release) => {
    const lines = linesWith(recordedLog(release, 'slow-request'), /took too long.*timed out|timed out.*took too long/);
    const { code, out } = await doctor(lines.join('\n'));
    expect(out).toMatch(/^FAIL.*requests have failed/);
    expect(out).not.toContain('secret-key');
    expect(code).toBe(1);
  });

  it.each([
    ['several that waited for long are a failure', cancelled(3, '2s'), /^FAIL/],
    ['one that waited for long is a warning', cancelled(1, '2s'), /^WARN/],
    ['several that hardly waited are nothing', cancelled(3, '120ms'), /^ok/m],
    ['those before a passed health check are a warning', cancelled(3, '2s') + zap(9, 'info', '/health OK'), /^WARN/],
  ])('of the cancelled requests of a member that serves, %s', async (_, lines, verdict) => {
    expect(await outputOf(goodStart() + lines)).toMatch(verdict);
  });

  it('a few slightly slow reads are no problem, and show a quorum unless they are serializable', async () => {
    const old = (request: string): string =>
      `2030-01-01 00:00:01.000000 W | etcdserver: read-only range request "${request}" with result "range_response_count:1 size:9" took too long (300ms) to execute`;
    const request = 'key:"a" serializable:true ';
    for (const log of [repeated(2, 1, SLOW, answered), old('key:"a" ')]) expect(await outputOf(log)).toMatch(/^ok/m);
    for (const log of [repeated(2, 1, SLOW, { ...answered, request }), old(request)])
      expect(await outputOf(log)).toMatch(/^\?/);
  });
});

describe('a removed member that calls', () => {
  it.each(RECORDED_RELEASES)('is named in an excerpt of %s', async (release) => {
    const lines = linesWith(recordedLog(release, 'healthy/member-removed'), /it was removed/);
    expect(await outputOf(lines.join('\n'))).toMatch(/refuses the calls of [\da-f]{14,16}, which was removed/);
  });

  it('is a warning in a member that serves, but only if the calls go on', async () => {
    const calls = (pauseSeconds: number): string =>
      goodStart() + repeated(12, pauseSeconds, 'rejected stream from remote peer because it was removed', {});
    expect(await outputOf(calls(10))).toMatch(/^WARN.*was removed/);
    expect(await outputOf(calls(0.1))).toMatch(/^ok/m);
  });
});

describe('input without a line of etcd', () => {
  it.each([
    [
      "Bitnami's chart",
      'etcd 10:00:00.12 WARN  ==> A harmless remark\nError: the script broke',
      '"Error: the script broke"',
      'kubectl logs POD --previous',
    ],
    [
      'RKE2',
      journal(
        'rke2',
        'level=info msg="Pod for etcd not found"',
        ...['a', 'b', 'c'].map((word) => `level=error msg="${word}"`),
      ),
      '"Pod for etcd not found", "b", "c"',
      '/var/log/pods/kube-system_etcd-*/etcd/*.log',
    ],
    [
      'k3s',
      journal('k3s', 'level=fatal msg="bad token"') + journal('kubelet', 'a line'),
      '"bad token"',
      'journalctl -u k3s',
    ],
    [
      'Talos',
      '[talos] service[etcd](Failed): it broke',
      '"[talos] service[etcd](Failed): it broke"',
      'talosctl logs etcd',
    ],
  ])('the advice for %s names its log, and the decisive line is quoted', async (title, log, quote, place) => {
    const { code, out } = await doctor(log);
    expect(out).toContain(`Other programs say: ${quote}\n`);
    expect(out).toContain(`seems to come from ${title}`);
    expect(out).toContain(place);
    expect(out).not.toContain('docker');
    expect(code).toBe(1);
  });
});

describe('doctor --local --log FILE', () => {
  async function onStoppedNode(given?: string): Promise<string> {
    const root = await node('kubeadm');
    root.put('/proc/1/cmdline', 'init\0');
    const flag = given === undefined ? [] : ['--log', root.put('/given.log', given)];
    root.put(`/var/log/pods/default_etcd-node1_${'a'.repeat(32)}/etcd/0.log`, recordedLog('3.3', 'out-of-memory'));
    const refuse = (): never => {
      throw new ClientError('rpc', 'stopped');
    };
    const { out, err } = await runCli(
      ['doctor', '--local', `--local-root=${root.path}`, '--only=log', ...flag],
      refuse,
    );
    return out + err;
  }

  it("the given log takes the place of the node's log", async () => {
    expect(await onStoppedNode()).toContain('refused to give it memory');
    const out = await onStoppedNode(recordedLog('3.3', 'disk-error'));
    expect(out).toMatch(/node1: etcd has exited.*its disk or file system reports errors/);
    expect(out).not.toContain('refused to give it memory');
  });

  it("a file without a line of etcd is reported, and does not hide the node's log", async () => {
    const out = await onStoppedNode('a note\n');
    expect(out).toContain("none of them is from etcd's server");
    expect(out).toContain('refused to give it memory');
  });
});
