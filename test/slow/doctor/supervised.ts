/** Plays the supervisor of one real member. */
import { readFileSync } from 'node:fs';
import { onNode } from '../../integration/operations/doctor/incidents/on-node.ts';
import type { Flags, Host, Scene } from '../../integration/operations/doctor/incidents/scene.ts';
import type { Setup } from '../../support/doctor-judge/truth.ts';
import { eventually } from '../../support/until.ts';
import { Diary } from './diary.ts';
import { type Counts, countsOf, type Start, UNIT, writeRecords } from './records.ts';

const TITLE = `${UNIT} - etcd - highly-available key value store`;

export class Supervised {
  readonly diary = new Diary();
  readonly host: Host;
  readonly #scene: Scene;
  readonly #setup: Setup;
  readonly #starts: Start[] = [];
  #series = 0;
  #definition = 0;
  #editedMs = Date.now();
  #readLength = 0;
  #restarts = 0;

  constructor(scene: Scene, setup: Setup) {
    this.#scene = scene;
    this.#setup = setup;
    this.host = scene.host(1);
  }

  get counts(): Counts {
    return countsOf(this.#setup, this.#starts, this.diary);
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
    this.#series++;
    this.#definition++;
  }

  start(): void {
    this.#say(`Starting ${TITLE}...`);
    this.diary.run = this.#starts.push({ timeMs: Date.now(), series: this.#series, definition: this.#definition });
    this.host.start();
  }

  /** The unit has the type `notify`, so systemd reports the start when etcd is ready. */
  reportReady(): void {
    this.#say(`Started ${TITLE}.`);
  }

  /** A planned stop. A static pod is stopped by moving or editing its manifest, so its next start is another pod. */
  beginStop(): void {
    this.#say(`Stopping ${TITLE}...`);
    this.#restarts = 0;
    this.#series++;
    process.kill(this.host.process.pid ?? Number.NaN, 'SIGTERM');
  }

  async finishStop(): Promise<void> {
    await this.#exited();
    this.#noteEnd(0);
    this.#say(`${UNIT}: Deactivated successfully.`, `Stopped ${TITLE}.`);
  }

  async kill(): Promise<void> {
    await this.host.process.kill();
    this.#noteEnd(128 + 9);
    this.#say(`${UNIT}: Main process exited, code=killed, status=9/KILL`, `${UNIT}: Failed with result 'signal'.`);
  }

  async startInVain(status: string): Promise<void> {
    this.start();
    await this.#exited();
    this.#noteEnd(Number.parseInt(status, 10));
    this.#reportFailure(`Main process exited, code=exited, status=${status}`);
  }

  #noteEnd(status: number): void {
    const last = this.#starts.at(-1);
    if (last !== undefined) last.end = { timeMs: Date.now(), status };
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
    this.#say(`${UNIT}: Scheduled restart job, restart counter is at ${++this.#restarts}.`, `Stopped ${TITLE}.`);
  }

  #exited(): Promise<unknown> {
    return eventually(() => !this.host.process.alive, { intervalMs: 20 });
  }

  moveBack(byMs: number): void {
    this.collect();
    this.diary.moveBack(byMs);
    this.#editedMs -= byMs;
    for (const moment of this.#starts.flatMap((start) => [start, start.end ?? []].flat())) moment.timeMs -= byMs;
  }

  /** Writes the node's files. Returns the words in front of etcdctl, and the arguments of `doctor`. */
  writeNode(): { readonly through: readonly string[]; readonly args: readonly string[] } {
    const { host, diary } = this;
    const args = onNode(this.#scene, host);
    const records = {
      scene: this.#scene,
      setup: this.#setup,
      host,
      diary,
      starts: this.#starts,
      editedMs: this.#editedMs,
    };
    return { through: writeRecords(records), args };
  }
}
