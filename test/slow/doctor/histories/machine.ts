/** A host with real etcd, and a folder that stands for its `/`. The test plays systemd or the kubelet. */
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs';
import { renameSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Flags, Host, Scene } from '../../../integration/operations/doctor/incidents/scene.ts';
import { manifest } from '../../../support/host/node-layouts.ts';

export type Supervisor = 'systemd' | 'kubelet';

const DATA_DIR = '/var/lib/etcd';
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const MOVED_MANIFEST = '/etc/kubernetes/manifests.stopped/etcd.yaml';
const REQUEST_TIMEOUT_MS = 2000;
/** On a busy machine, etcd 3.3 takes seconds to check a password. */
export const LOGIN_TIMEOUT_MS = 20_000;
/** The files of a history are far smaller, apart from the zeros at the end of the log. */
const READ_BYTES = 2 ** 21;

export const ROOT = { name: 'root', password: 'secret' };

export const base64 = (text: string): string => Buffer.from(text).toString('base64');

export interface Answer {
  readonly header: { readonly revision: string; readonly member_id: string };
  readonly token?: string;
  readonly ID?: string;
  readonly kvs?: readonly { readonly key: string }[];
  readonly members?: readonly { readonly ID: string; readonly peerURLs: readonly string[] }[];
}

function headOf(path: string): string {
  const [file, bytes] = [openSync(path, 'r'), Buffer.allocUnsafe(READ_BYTES)];
  try {
    return bytes.toString('latin1', 0, readSync(file, bytes));
  } finally {
    closeSync(file);
  }
}

/** Copies a file or a folder of a member, without reading the zeros at the end of its log. */
export function copyFiles(from: string, to: string): void {
  const stats = statSync(from);
  mkdirSync(stats.isDirectory() ? to : dirname(to), { recursive: true, mode: 0o700 });
  if (stats.isDirectory()) return readdirSync(from).forEach((name) => copyFiles(join(from, name), join(to, name)));
  writeFileSync(to, headOf(from), 'latin1');
  truncateSync(to, stats.size);
}

export class Machine {
  readonly host: Host;
  readonly root: string;
  readonly supervisor: Supervisor;
  readonly #scene: Scene;
  #manifestPath = MANIFEST;
  #token: string | undefined;

  constructor(scene: Scene, number: number, supervisor: Supervisor) {
    this.#scene = scene;
    this.supervisor = supervisor;
    this.host = scene.host(number);
    this.root = join(scene.directory, this.host.name);
    // Dozens of idle members cost far less with one thread each.
    this.host.wrapper = ['env', 'GOMAXPROCS=1'];
    this.host.dataDir = join(this.root, DATA_DIR);
  }

  get name(): string {
    return this.host.name;
  }

  get isRunning(): boolean {
    return this.#scene.running.includes(this.host);
  }

  get memberDir(): string {
    return join(this.host.dataDir, 'member');
  }

  /** Asks etcd's own JSON gateway, so that the truth owes nothing to our client. Undefined if the request fails. */
  async ask(method: string, request: object = {}): Promise<Answer | undefined> {
    if (!this.isRunning) return undefined;
    const answer = await this.#post(method, request);
    if (answer !== 'needs-login') return answer;
    this.#token = undefined;
    const login = await this.#post('auth/authenticate', ROOT, LOGIN_TIMEOUT_MS);
    if (typeof login === 'object') this.#token = login.token;
    const second = await this.#post(method, request);
    return second === 'needs-login' ? undefined : second;
  }

  /** Returns whether the write was acknowledged. */
  async put(key: string, value = 'value', lease?: string): Promise<boolean> {
    return (await this.ask('kv/put', { key: base64(key), value: base64(value), lease })) !== undefined;
  }

  /** Whether the member has asked for a login. */
  get hasLogin(): boolean {
    return this.#token !== undefined;
  }

  async #post(
    method: string,
    request: object,
    timeoutMs = REQUEST_TIMEOUT_MS,
  ): Promise<Answer | 'needs-login' | undefined> {
    const url = `${this.host.clientUrl}/${this.#scene.release.series === '3.3' ? 'v3beta' : 'v3'}/${method}`;
    const signal = AbortSignal.timeout(timeoutMs);
    const headers = { connection: 'close', ...(this.#token && { authorization: this.#token }) };
    return fetch(url, { method: 'POST', body: JSON.stringify(request), signal, headers })
      .then(async (answer) => {
        if (answer.ok) return (await answer.json()) as Answer;
        return /user name|auth token/.test(await answer.text()) ? ('needs-login' as const) : undefined;
      })
      .catch(() => undefined);
  }

  /** Whether the member needs other members for a quorum. Its peer port says so even if it serves no clients. */
  async hasPeers(): Promise<boolean> {
    const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
    return fetch(`${this.host.peerUrl}/members`, { signal, headers: { connection: 'close' } })
      .then(async (answer) => ((await answer.json()) as unknown[]).length > 1)
      .catch(() => false);
  }

  /** Returns those of the keys that the member serves, or else that the files of its next start have. */
  async keysAmong(keys: readonly string[]): Promise<string[]> {
    const served = await this.ask('kv/range', { key: base64('/kept/'), range_end: base64('/kept0') });
    if (served) return keys.filter((key) => served.kvs?.some((pair) => pair.key === base64(key)));
    const names = existsSync(this.memberDir) ? readdirSync(this.memberDir, { recursive: true, encoding: 'utf8' }) : [];
    const contents = names.filter((name) => /(db|\.wal)$/.test(name)).map((name) => headOf(join(this.memberDir, name)));
    return keys.filter((key) => contents.some((text) => text.includes(key)));
  }

  start(changes: Flags = {}): void {
    this.#moveManifest(MANIFEST);
    if (this.isRunning) return;
    this.#token = undefined;
    this.host.start(changes);
  }

  /** Stops etcd as doctor's fixes say. @param to the folder to which a fix says to move the manifest, if it names one */
  async stopAsTold(to: string | undefined): Promise<void> {
    await this.host.process.stop();
    if (to !== undefined) this.#moveManifest(MOVED_MANIFEST);
  }

  /** Writes the member's definition, process and log below `root`, and returns the arguments for `doctor`. */
  present(): string[] {
    const words = ['/usr/bin/etcd', `--name=${this.name}`, `--data-dir=${DATA_DIR}`, ...this.host.args];
    if (this.supervisor === 'kubelet')
      this.#put(this.#manifestPath, manifest('etcd', [{ name: 'etcd', command: words }], { [DATA_DIR]: DATA_DIR }));
    else this.#put('/etc/systemd/system/etcd.service', `[Service]\nExecStart=${words.join(' ')}\n`);
    rmSync(join(this.root, 'proc'), { recursive: true, force: true });
    this.#putProcess(1, ['init']);
    if (this.isRunning) this.#putProcess(100, words);
    const log = this.#put('/etcd.log', readFileSync(this.host.process.logPath, 'utf8').replaceAll(this.root, ''));
    return ['--local', `--local-root=${this.root}`, `--log=${log}`];
  }

  #moveManifest(path: string): void {
    const [from, to] = [join(this.root, this.#manifestPath), join(this.root, path)];
    this.#manifestPath = path;
    if (!existsSync(from)) return;
    mkdirSync(dirname(to), { recursive: true });
    renameSync(from, to);
  }

  #putProcess(pid: number, words: readonly string[]): void {
    this.#put(`/proc/${pid}/cmdline`, words.map((word) => `${word}\0`).join(''));
    this.#put(`/proc/${pid}/environ`, '');
  }

  #put(path: string, content: string): string {
    const file = join(this.root, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
    return file;
  }
}
