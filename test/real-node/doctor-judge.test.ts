/** The judge of test/slow/doctor, with the real Docker, kubelet and systemd in place of a supervisor that the test plays. */
import { expect, it } from 'vitest';
import { findReleases, SERIES } from '../support/servers/binaries.ts';
import { SEED } from '../support/depth.ts';
import { type JudgedNode, hear } from '../support/doctor-judge/hearing.ts';
import { Ledger } from '../support/doctor-judge/ledger.ts';
import { record } from '../support/doctor-judge/recorded.ts';
import { Tally } from '../support/doctor-judge/tally.ts';
import { type Checkpoint, MIN_LOOP, type Setup, type Truth } from '../support/doctor-judge/truth.ts';
import { Random } from '../support/random.ts';
import { describeOnNode, GO_ETCDCTL, type RealNode } from '../support/real-node/index.ts';

/** The shell scripts with which an operator works under one supervisor. */
interface Scripts {
  readonly begin: string;
  /** Go's etcdctl, and the flags with which both tools connect. */
  readonly go: string;
  readonly connection: string;
  readonly stop: string;
  readonly start: string;
  /** Misspells a flag, and returns after the number of failed starts that `failedStarts` gives. */
  readonly misspell: string;
  readonly failedStarts: number;
  readonly correct: string;
  readonly printLog: string;
  readonly removeLog: string | undefined;
}

const LOOPBACK = '--endpoints=http://127.0.0.1:2379';

function inDocker(driver: string): Scripts {
  const create = (flags = ''): string => `docker ps --all --quiet | xargs -r docker rm --force
    docker run --detach --name=etcd --network=host --restart=always --log-driver=${driver} --volume=data:/data etcd:1 etcd --name=m1 --data-dir=/data ${flags}`;
  return {
    begin: create(),
    go: GO_ETCDCTL.docker,
    connection: LOOPBACK,
    stop: 'docker stop etcd',
    start: 'docker start etcd',
    misspell: `${create('--snapshot-cuont=5')}; until (($(docker inspect --format={{.RestartCount}} etcd) > ${MIN_LOOP})); do sleep 0.5; done`,
    failedStarts: MIN_LOOP,
    correct: create(),
    printLog: 'docker logs --timestamps etcd 2>&1',
    removeLog: driver === 'json-file' ? 'truncate --size=0 $(docker inspect --format={{.LogPath}} etcd)' : undefined,
  };
}

const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const PKI = '/etc/kubernetes/pki/etcd';
const POD_LOGS = '/var/log/pods/kube-system_etcd-*/etcd/*.log';
/** The kubelet must not see a half-written manifest, or sed's temporary file. */
const edit = (script: string): string => `sed '${script}' ${MANIFEST} >/etc/new; mv /etc/new ${MANIFEST}`;

const UNDER_KUBELET: Scripts = {
  // An API server without etcd makes the kubelet wait for its requests.
  begin: 'mv /etc/kubernetes/manifests/kube-* /root',
  go: GO_ETCDCTL.kubeadm,
  connection: `--endpoints=https://127.0.0.1:2379 --cacert=${PKI}/ca.crt --cert=${PKI}/healthcheck-client.crt --key=${PKI}/healthcheck-client.key`,
  stop: `mv ${MANIFEST} /root; while pgrep -x etcd; do sleep 0.5; done`,
  start: `mv /root/etcd.yaml ${MANIFEST}`,
  misspell: `${edit('s/--snapshot-count/--snapshot-cuont/')}; until grep -qs 'not defined' ${POD_LOGS.replace('*.log', `[${MIN_LOOP - 1}-9].log`)}; do sleep 0.5; done`,
  failedStarts: MIN_LOOP,
  correct: edit('s/--snapshot-cuont/--snapshot-count/'),
  printLog: `ls -tr ${POD_LOGS} | xargs cat`,
  // The kubelet's garbage collection sometimes leaves only the log of the running container.
  removeLog: `ls -t ${POD_LOGS} | tail -n +2 | xargs -r rm`,
};

const UNDER_SYSTEMD: Scripts = {
  begin: `mkdir -p /etc/systemd/system/etcd.service.d
    printf '[Unit]\\nStartLimitBurst=100\\n' >/etc/systemd/system/etcd.service.d/burst.conf
    systemctl daemon-reload; systemctl restart etcd`,
  go: GO_ETCDCTL.systemd,
  connection: LOOPBACK,
  stop: 'systemctl stop etcd',
  start: 'systemctl start etcd',
  misspell: 'echo DAEMON_ARGS=--snapshot-cuont=5 >>/etc/default/etcd; ! systemctl restart etcd',
  failedStarts: 1,
  correct: 'sed -i /snapshot-cuont/d /etc/default/etcd; systemctl start etcd',
  printLog: 'journalctl --sync; journalctl --quiet --all --unit=etcd --output=json',
  removeLog: 'journalctl --rotate; sleep 2; journalctl --vacuum-time=1s',
};

const checkpoints: Checkpoint[] = [];

class Sequence {
  readonly faults: string[] = [];
  readonly tally = new Tally();
  readonly ledger: Ledger;
  readonly #node: RealNode;
  readonly #setup: Setup;
  readonly #scripts: Scripts;
  readonly #steps: string[] = [];
  readonly #random = new Random(SEED);

  constructor(node: RealNode, setup: Setup, scripts: Scripts) {
    this.#node = node;
    this.#setup = setup;
    this.#scripts = scripts;
    this.ledger = new Ledger(setup);
  }

  get #put(): string {
    return `ETCDCTL_API=3 ${this.#scripts.go} ${this.#scripts.connection} --command-timeout=2s put probe x`;
  }

  /** Runs a script that leads to a start of etcd, and waits until etcd accepts a write. */
  async start(script: string): Promise<void> {
    await this.#node.must(script);
    await this.#node.until(this.#put);
    const uptimeSeconds = Number(await this.#node.must('ps -o etimes= -p $(pgrep -xo etcd)'));
    this.ledger.noteStart(Date.now() - (uptimeSeconds + 2) * 1000);
  }

  async stop(): Promise<void> {
    await this.#node.must(this.#scripts.stop);
    this.ledger.noteStop('down');
  }

  async killAndWait(): Promise<void> {
    this.ledger.noteKill();
    await this.start('pid=$(pgrep -xo etcd); kill -KILL $pid; while [ -d /proc/$pid ]; do sleep 0.1; done');
  }

  readonly #doctor: JudgedNode['doctor'] = async (view, flags, stdin) => {
    const connection = { local: '--local', endpoints: this.#scripts.connection }[String(view)] ?? '';
    if (stdin !== undefined) await this.#node.write('/root/given.log', stdin);
    const input = stdin === undefined ? '' : '</root/given.log';
    const { code, out } = await this.#node.run(`etcdctl doctor ${flags.join(' ')} ${connection} ${input}`);
    return { exitCode: code, output: out };
  };

  async judge(step: string): Promise<void> {
    this.#steps.push(step);
    // The kubelet keeps the logs of two runs, so they never hold a whole loop.
    if (this.#setup.supervisor === 'kubelet') this.ledger.noteRotation();
    const writes = this.ledger.process === 'running';
    if (writes) await this.#node.until(this.#put);
    else expect((await this.#node.run(this.#put)).code).not.toBe(0);
    const truthNow = async (): Promise<Truth> => ({
      ...this.ledger.books,
      serves: writes,
      writes,
      hasAlarm: false,
      // Each series of counted ends in this sequence is a loop, so nothing needs the excuse of missing records.
      countedEnds: 0,
      lacksRecords: false,
    });
    const log = await this.#node.must(this.#scripts.printLog);
    const tails = [10, 2 + this.#random.below(40)];
    const at = { setup: this.#setup, steps: [...this.#steps], nowMs: Date.now(), truth: await truthNow(), log, tails };
    checkpoints.push(at);
    this.faults.push(...(await hear(at, { doctor: this.#doctor, truthNow }, this.tally)));
  }
}

async function checkSequence(node: RealNode, setup: Setup, scripts: Scripts): Promise<void> {
  await node.install('node');
  const sequence = new Sequence(node, setup, scripts);
  const { ledger, tally, faults } = sequence;
  await sequence.start(scripts.begin);
  for (let turn = 1; turn <= MIN_LOOP; turn++) {
    await sequence.killAndWait();
    if (turn !== MIN_LOOP - 1) await sequence.judge(`kill ${turn}`);
  }
  if (scripts.removeLog !== undefined) {
    await node.must(scripts.removeLog);
    ledger.noteRotation();
    await sequence.judge('remove the log');
  }
  await sequence.stop();
  // Without its manifest, a static pod leaves nothing on the node that could be examined.
  if (setup.supervisor !== 'kubelet') {
    ledger.cause('stop');
    await sequence.judge('stop');
  }
  await sequence.start(scripts.start);
  await sequence.judge('start');
  ledger.noteStop('down');
  await node.must(scripts.misspell);
  for (let turn = 0; turn < scripts.failedStarts; turn++) ledger.noteFailedStart('flag');
  await sequence.judge('misspell a flag');
  await sequence.start(scripts.correct);
  await sequence.judge('correct the flag');
  console.log(String(tally));
  record('node-checkpoints', checkpoints);
  expect(faults.length, faults.join('\n\n')).toBe(0);
  expect(tally.rarelyReached(1, ['loop', 'flag'])).toEqual([]);
  expect(tally.overused()).toEqual([]);
}

const newest = findReleases(process.env, SERIES).at(-1)?.series ?? '';

/** The recording sorts and groups its states by their seeds, so each sequence has a number that no seed has. */
const setupOf = (number: number, supervisor: Setup['supervisor'], wrapper: Setup['wrapper']): Setup => ({
  seed: -number,
  release: supervisor === 'systemd' ? '3.4' : newest,
  size: 1,
  isQuiet: false,
  wrapper,
  supervisor,
  isSupervisorReal: true,
  zone: 'UTC',
});

describeOnNode('the judge of doctor, in Docker', { kind: 'docker' }, (node) => {
  it("real etcd agrees with doctor's verdicts on a container whose log can be read", () =>
    checkSequence(node, setupOf(1, 'docker', 'docker'), inDocker('json-file')));

  it("real etcd agrees with doctor's verdicts on a container with the logging driver local", () =>
    checkSequence(node, setupOf(2, 'docker-local', 'docker'), inDocker('local')));
});

describeOnNode('the judge of doctor, under the kubelet', { kind: 'kubeadm' }, (node) => {
  it("real etcd agrees with doctor's verdicts on a static pod", () =>
    checkSequence(node, setupOf(3, 'kubelet', 'cri'), UNDER_KUBELET));
});

describeOnNode('the judge of doctor, under systemd', { kind: 'systemd' }, (node) => {
  it("real etcd agrees with doctor's verdicts on a unit", () =>
    checkSequence(node, setupOf(4, 'systemd', 'systemd'), UNDER_SYSTEMD));
});
