import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { assess, readLog } from '../../../../src/host/etcd-log/index.ts';
import { recordedLog } from '../../../support/etcd-logs/recorded.ts';
import { eachLine, goodStart, onlyMember, read, rulesOf, zap } from './read.ts';

const failure = (seconds: number, fields: object = {}): string =>
  zap(seconds, 'fatal', 'discovery failed', { error: 'member 1 has already been bootstrapped', ...fields });
const start = (seconds: number, name = 'm1'): string => zap(seconds, 'info', 'starting an etcd server', { name });
const journal = (program: string, log: string): string =>
  eachLine(log, (line) => `Dec 27 10:00:00 node-1 ${program}: ${line}`);
const verdicts = async (log: string): Promise<unknown> =>
  Object.fromEntries((await read(log)).members.map((member) => [member.label, rulesOf(member)]));

describe('the runs of a log', () => {
  it('a later good start makes a failure history', async () => {
    const assessment = assess(await onlyMember(start(0) + failure(1) + goodStart(60)));
    expect(assessment).toMatchObject({ failed: undefined, hasServed: true });
  });

  it.each([
    ['k3s[9]', '', ['unexplained']],
    ['k3s[9]', zap(60, 'info', 'finished scheduled compaction'), []],
    ['dockerd-current[9]', '', []],
  ])(
    "another program's fatal line in the journal of %s ends etcd's run only if nothing refutes that: case %#",
    async (program, later, rules) => {
      const fatal = 'F1227 10:00:00.000001       1 controllermanager.go:279] leaderelection lost';
      const rest = later && journal(program, later).replace('10:00:00', '10:01:00');
      expect(rulesOf(await onlyMember(journal(program, goodStart() + fatal) + rest))).toEqual(rules);
    },
  );

  it('a later start that has not become ready cures nothing', async () => {
    expect(rulesOf(await onlyMember(start(0) + failure(1) + start(60)))).toEqual(['already-bootstrapped']);
  });

  it('a good start that is pasted after a failure, but happened before it, cures nothing', async () => {
    expect(rulesOf(await onlyMember(start(100) + failure(101) + goodStart(0)))).toEqual(['already-bootstrapped']);
  });

  it("one member's good start does not cure another member's failure", async () => {
    expect(await verdicts(start(0) + failure(1) + goodStart(60, 'm2'))).toEqual({
      m1: ['already-bootstrapped'],
      m2: [],
    });
  });

  it.each([
    ['http://10.0.0.1:2379', 'http://10.0.0.1:2379', ['new']],
    ['http://127.0.0.1:22379', 'http://127.0.0.1:22379', ['new']],
    ['http://10.0.0.1:2379', 'http://10.0.0.2:2379', ['old', 'new']],
    ['http://localhost:2379', 'http://localhost:2379', ['old', 'new']],
    ['http://0.0.0.0:2379', 'http://0.0.0.0:2379', ['old', 'new']],
  ])(
    'without an ID, a rename is followed only by client URLs that no other member can have (%s, then %s)',
    async (oldUrl, url, labels) => {
      const lines = [
        `I | etcdserver: published {Name:old ClientURLs:[${oldUrl} http://[::1]:2379]} to cluster cc4de68fc4538417`,
        'N | pkg/osutil: received terminated signal, shutting down...',
        'I | etcdmain: etcd Version: 3.3.15',
        'I | etcdserver: name = new',
        `I | etcdserver: advertise client URLs = ${url},http://[::1]:2379`,
        'I | etcdserver: restarting member 35bdb280cda6a1ff in cluster cc4de68fc4538417 at commit index 28',
      ];
      const { members } = await read(lines.map((line, at) => `2030-01-01 00:00:0${at}.000000 ${line}\n`).join(''));
      expect(members.map(({ label }) => label)).toEqual(labels);
    },
  );

  it('members whose lines alternate are told apart by their prefixes', async () => {
    const bad = recordedLog('3.5', 'not-added').split('\n');
    const good = recordedLog('3.5', 'healthy/single').split('\n');
    const mixed = good.map((line, at) => `etcd-1  | ${line}\netcd-2  | ${bad[at] ?? ''}\n`).join('');
    expect(await verdicts(mixed)).toEqual({ m1: [], m2: ['not-added'] });
  });

  it('members without prefixes are told apart by their IDs', async () => {
    const lost = zap(0, 'warn', 'failed to publish local member to cluster through raft', {
      'local-member-id': 'aaaaaaaa',
    });
    const elected = zap(1, 'info', 'raft.node: bbbbbbbb elected leader bbbbbbbb at term 2', {
      'local-member-id': 'bbbbbbbb',
    });
    expect(await verdicts(lost + elected)).toEqual({ aaaaaaaa: ['not-published'], bbbbbbbb: [] });
  });

  it('a run never continues in the next file', async () => {
    const files = [goodStart(), 'flag provided but not defined: -x\n', 'flag provided but not defined: -y\n'];
    const { members } = await readLog(files.map((text) => Readable.from([Buffer.from(text)])));
    expect(members).toMatchObject([{ runCount: 3 }]);
  });

  it('only the latest runs are kept, and all are counted', async () => {
    const member = await onlyMember(Array.from({ length: 300 }, (_, at) => start(at * 10) + failure(at * 10)).join(''));
    expect([member.runCount, member.runs.length]).toEqual([300, 100]);
  });

  it('without the level info, a failure after a shutdown belongs to the next run', async () => {
    const lines = ['simple token is not cryptographically signed', 'stopping insecure grpc server due to error'];
    const { runs } = await onlyMember(lines.map((msg) => zap(0, 'warn', msg)).join('') + failure(1));
    expect(runs).toMatchObject([{ isQuiet: true, ending: { kind: 'closed' } }, { ending: { kind: 'error' } }]);
  });

  // With --logger=zap, etcd 3.4 writes these lines before the first line that marks its start.
  it.each([
    ['info', 'detected default host for advertise'],
    ['info', 'failed to detect default host'],
    ['warn', "'data-dir' was empty; using default"],
    ['warn', 'found invalid file under data directory'],
    ['info', 'server has been already initialized'],
  ])(
    'a run that has failed or was stopped does not last until the next process logs, at %s, "%s"',
    async (level, msg) => {
      const begin = (seconds: number): string =>
        zap(seconds, level, msg) + zap(seconds, 'info', 'configuring peer listeners');
      const signal = zap(601, 'info', 'received signal; shutting down', { signal: 'terminated' });
      const log = begin(0) + failure(1) + begin(600) + goodStart(600) + signal + begin(1200) + goodStart(1200);
      const { runs } = await onlyMember(log);
      const ends = [1, 601, 1200].map((seconds) => Date.UTC(2030, 0, 1, 0, 0, seconds));
      expect(runs.map(({ last }) => last.timeMs)).toEqual(ends);
    },
  );

  it('an error during a shutdown is not its reason', async () => {
    const signal = zap(1, 'info', 'received signal; shutting down', { signal: 'terminated' });
    expect((await onlyMember(goodStart() + signal + zap(1, 'fatal', 'listener failed'))).runs).toMatchObject([
      { ending: { kind: 'signal' } },
    ]);
  });

  it("systemd's lines tell a kill from an exit whose reason was not logged", async () => {
    const ended = async (...lines: string[]): Promise<unknown> =>
      (await onlyMember(journal('etcd[5]', goodStart()) + journal('systemd[1]', lines.join('\n')))).runs;
    expect(
      await ended(
        'etcd.service: Main process exited, code=killed, status=9/KILL',
        "etcd.service: Failed with result 'oom-kill'.",
      ),
    ).toMatchObject([{ ending: { kind: 'silent' }, exit: { end: { kind: 'out-of-memory' } } }]);
    expect(await ended('etcd.service: Main process exited, code=exited, status=1/FAILURE')).toMatchObject([
      { ending: { kind: 'error' } },
    ]);
    expect(await ended('other.service: Main process exited, code=exited, status=1/FAILURE')).toMatchObject([
      { ending: { kind: 'open' } },
    ]);
  });

  it('a compaction shows a quorum in a fragment, but not during a start', async () => {
    const compacted = zap(1, 'info', 'finished scheduled compaction');
    expect((await onlyMember(compacted)).runs).toMatchObject([{ wasReady: true }]);
    expect((await onlyMember(start(0) + compacted)).runs).toMatchObject([{ wasReady: false }]);
  });

  it("the complaints of k3s's own client count only after etcd has become ready", async () => {
    const complaint = zap(1, 'warn', 'retrying of unary invoker failed', { error: 'code = DeadlineExceeded' });
    const ready = zap(1, 'info', 'ready to serve client requests');
    const unknownIn = async (log: string): Promise<unknown> =>
      (await onlyMember(journal('k3s[5]', log))).runs[0]?.unknownLines;
    expect(await unknownIn(start(0) + complaint + ready)).toEqual([]);
    expect(await unknownIn(start(0) + ready + complaint)).toMatchObject([{ count: 1 }]);
  });

  it('a phrase of etcd is found behind text that no format explains', async () => {
    const sentence =
      'I keep getting health check for peer 5f2da8650252a065 could not connect: x509: certificate signed by unknown authority';
    expect(rulesOf(await onlyMember(sentence))).toEqual(['peer-certificate-authority']);
  });

  it("syslog's times get their year from etcd's own times", async () => {
    const line = `Jan  1 00:00:05 node-1 etcd[5]: ${zap(5, 'info', 'starting an etcd server')}`;
    expect((await onlyMember(line)).runs[0]?.first.timeMs).toBe(Date.UTC(2030, 0, 1, 0, 0, 5));
  });

  it('a program that systemd cannot run never started', async () => {
    const log = journal(
      '(etcd)[5]',
      'etcd.service: Failed at step EXEC spawning /usr/bin/etcd: No such file or directory',
    );
    expect((await onlyMember(log)).runs).toMatchObject([{ ending: { kind: 'never-started' } }]);
  });

  it('a crash in bbolt suggests a damaged database only during a start', async () => {
    const crash =
      'unexpected fault address 0x7f00\nfatal error: fault\n\ngoroutine 1 [running]:\ngo.etcd.io/bbolt.(*Cursor).search(0xc0)\n';
    expect(rulesOf(await onlyMember(start(0) + crash))).toEqual(['database-damaged']);
    expect(rulesOf(await onlyMember(goodStart() + crash))).toEqual(['unexplained']);
  });
});

describe('the lines that explain a failed run', () => {
  const fatal = (...messages: string[]): string => messages.map((msg) => zap(1, 'fatal', msg)).join('');
  const endingOf = async (log: string): Promise<unknown> => (await onlyMember(start(0) + log)).runs.at(-1)?.ending;
  const quoting = (...texts: string[]): unknown[] => texts.map((text) => ({ text: expect.stringContaining(text) }));

  it('are the first three fatal lines', async () => {
    expect(await endingOf(fatal('first', 'second', 'third', 'fourth'))).toMatchObject({
      kind: 'error',
      lines: quoting('first', 'second', 'third'),
    });
  });

  it("do not include Go's repetition of a message when it panics", async () => {
    expect(await endingOf(`${fatal('first', 'second')}panic: second\n`)).toMatchObject({
      kind: 'panic',
      lines: quoting('first', 'second'),
    });
  });

  it('end with the line whose cause is known', async () => {
    expect(await endingOf(failure(1) + fatal('second'))).toMatchObject({
      lines: quoting('already been bootstrapped'),
      event: { rule: 'already-bootstrapped' },
    });
  });
});

describe('whether the line "added member" counts as the addition of a voter', () => {
  const added = (seconds: number, fields: object = {}): string =>
    zap(seconds, 'info', 'added member', { 'added-peer-id': 'bbbbbbbb', ...fields });
  const unknown = zap(0, 'info', 'a line that marks nothing');

  it.each([
    ['after etcd has become ready', goodStart() + added(1), ['bbbbbbbb']],
    ['during a start, however long it takes', start(0) + added(60), []],
    ['in the first 30 seconds of an excerpt, which may begin during a start', unknown + added(30), []],
    ['later in an excerpt', unknown + added(31), ['bbbbbbbb']],
    ['for a learner', goodStart() + added(1, { 'added-peer-is-learner': true }), []],
    ['without an ID', goodStart() + zap(1, 'info', 'added member'), []],
  ])('%s', async (_, log, peers) => {
    expect((await onlyMember(log)).runs.flatMap(({ addedPeers }) => [...addedPeers.keys()])).toEqual(peers);
  });
});

describe('a stack in a run that has not crashed', () => {
  const FRAME = 'go.etcd.io/etcd/server/v3/etcdserver.(*EtcdServer).promoteMember(0x1)\n';
  const error = '2030-01-01T00:00:05.000Z\terror\tetcdserver/server.go:1\trejecting promote learner\t{}\n';

  it.each([
    ['follows an error of the console format', goodStart() + error + FRAME],
    ['is followed by more lines of etcd', goodStart() + FRAME + zap(9, 'info', 'saved snapshot')],
    ['belongs to another program', journal('etcd[1]', goodStart()) + journal('kube-apiserver[2]', FRAME)],
  ])('a stack that %s does not end the run', async (_, log) => {
    expect(assess(await onlyMember(log)).failed).toBeUndefined();
  });

  it("a stack that is the last thing in etcd's log ends the run", async () => {
    expect(assess(await onlyMember(goodStart() + FRAME)).failed).toBeDefined();
  });
});
