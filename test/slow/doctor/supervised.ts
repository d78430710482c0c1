/** Plays the supervisor of one real member, and leaves the records that systemd or the kubelet would leave on its node. */
import { chmodSync, readFileSync, rmSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { commandOf, onNode, put } from '../../integration/operations/doctor/incidents/on-node.ts';
import type { Flags, Host, Scene } from '../../integration/operations/doctor/incidents/scene.ts';
import type { Wrapper } from '../../support/doctor-judge/truth.ts';
import { eventually } from '../../support/until.ts';
import { Diary, written } from './diary.ts';

const UNIT = 'etcd.service';
const TITLE = `${UNIT} - etcd - highly-available key value store`;
/** The kubelet removes the logs of older containers. */
const KEPT_LOGS = 2;

interface Start {
  timeMs: number;
  /** Each version of the manifest is another pod. */
  readonly pod: number;
}

export class Supervised {
  readonly diary = new Diary();
  readonly host: Host;
  readonly #scene: Scene;
  readonly #wrapper: Wrapper;
  readonly #starts: Start[] = [];
  #pod = 0;
  #editedMs = Date.now();
  #readLength = 0;

  constructor(scene: Scene, wrapper: Wrapper) {
    this.#scene = scene;
    this.#wrapper = wrapper;
    this.host = scene.host(1);
  }

  get endsOfPod(): number {
    return this.#starts.filter(({ pod }) => pod === this.#starts.at(-1)?.pod).length - Number(this.host.process.alive);
  }

  /** Takes the whole lines that etcd has written since the last call. */
  collect(): void {
    const output = readFileSync(this.host.process.logPath, 'utf8');
    const end = output.lastIndexOf('\n') + 1;
    this.diary.addOutput(output.slice(this.#readLength, end), this.#starts.at(-1)?.timeMs ?? 0);
    this.#readLength = end;
  }

  #say(...messages: string[]): void {
    if (this.#starts.length > 0) this.collect();
    this.diary.addSystemd(...messages);
  }

  /** Changes the member's definition. */
  edit(flags: Flags): void {
    this.host.flags = { ...this.host.flags, ...flags };
    this.#editedMs = Date.now();
    this.#pod++;
  }

  start(): void {
    this.#say(`Starting ${TITLE}...`);
    this.diary.run = this.#starts.push({ timeMs: Date.now(), pod: this.#pod });
    this.host.start();
  }

  /** The unit has the type `notify`, so systemd reports the start when etcd is ready. */
  reportReady(): void {
    this.#say(`Started ${TITLE}.`);
  }

  /** A planned stop. A static pod is stopped by moving or editing its manifest, so its next start is another pod. */
  beginStop(): void {
    this.#say(`Stopping ${TITLE}...`);
    this.#pod++;
    process.kill(this.host.process.pid ?? Number.NaN, 'SIGTERM');
  }

  async finishStop(): Promise<void> {
    await this.#exited();
    this.#say(`${UNIT}: Deactivated successfully.`, `Stopped ${TITLE}.`);
  }

  async kill(): Promise<void> {
    await this.host.process.kill();
    this.#say(`${UNIT}: Main process exited, code=killed, status=9/KILL`, `${UNIT}: Failed with result 'signal'.`);
  }

  async startInVain(status: string): Promise<void> {
    this.start();
    await this.#exited();
    this.#reportFailure(`Main process exited, code=exited, status=${status}`);
  }

  /** A command of ExecStartPre= fails, so etcd is not run. */
  failBeforeStart(): void {
    this.#say(`Starting ${TITLE}...`);
    this.#reportFailure('Control process exited, code=exited, status=32/n/a');
  }

  #reportFailure(exit: string): void {
    this.#say(`${UNIT}: ${exit}`, `${UNIT}: Failed with result 'exit-code'.`, `Failed to start ${TITLE}.`);
  }

  /** systemd writes "Stopped" without "Stopping" before it restarts a unit by itself. */
  scheduleRestart(): void {
    this.#say(`${UNIT}: Scheduled restart job, restart counter is at ${this.#starts.length}.`, `Stopped ${TITLE}.`);
  }

  #exited(): Promise<unknown> {
    return eventually(() => !this.host.process.alive, { intervalMs: 20 });
  }

  moveBack(byMs: number): void {
    this.collect();
    this.diary.moveBack(byMs);
    this.#editedMs -= byMs;
    for (const start of this.#starts) start.timeMs -= byMs;
  }

  /** Writes the node's files. Returns the words in front of etcdctl, and the arguments of `doctor`. */
  writeNode(): { readonly through: readonly string[]; readonly args: readonly string[] } {
    const args = onNode(this.#scene, this.host);
    if (this.#wrapper === 'systemd') return { through: this.#writeUnit(), args };
    this.#writePods();
    return { through: [], args };
  }

  #putAt(path: string, content: string, timeMs: number): string {
    const file = put(this.#scene, path, content);
    utimesSync(file, new Date(timeMs), new Date(timeMs));
    return file;
  }

  #remove(path: string): void {
    rmSync(join(this.#scene.directory, path), { recursive: true, force: true });
  }

  #writePods(): void {
    this.#remove('/var');
    const pod = this.#starts.at(-1)?.pod ?? 0;
    const uid = String(pod).padStart(32, 'a');
    const starts = [...this.#starts.entries()].filter(([, start]) => start.pod === pod);
    for (const [number, [at, { timeMs }]] of starts.entries()) {
      this.#putAt(`/var/lib/kubelet/pods/${uid}/containers/etcd/${number}`, '', timeMs);
      const lines = this.diary.current.filter(({ run }) => run === at + 1);
      if (number >= starts.length - KEPT_LOGS)
        put(this.#scene, `/var/log/pods/default_etcd-m1_${uid}/etcd/${number}.log`, written(lines, 'cri'));
    }
  }

  /** doctor runs only the system's journalctl, so it runs in a mount namespace in which a script has that path. */
  #writeUnit(): string[] {
    this.#remove('/etc/kubernetes');
    const unit = `[Service]\nType=notify\nExecStart=/usr/bin/${commandOf(this.#scene, this.host).join(' ')}\n`;
    this.#putAt(`/etc/systemd/system/${UNIT}`, unit, this.#editedMs);
    const journal = put(this.#scene, '/var/log/journal/all.json', written(this.diary.current, 'systemd'));
    const answers = `*' UNIT='*) grep '"UNIT"' ${journal};; *' --unit=${UNIT}'*) cat ${journal};;`;
    const script = put(this.#scene, '/bin/journalctl', `#!/bin/sh\ncase "$*" in ${answers} esac\nexit 0\n`);
    chmodSync(script, 0o755);
    const mount = `mount --bind ${script} /usr/bin/journalctl && exec "$@"`;
    return ['unshare', '--map-root-user', '--mount', 'sh', '-c', mount, 'sh'];
  }
}
