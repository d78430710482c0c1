/** The long-running commands, each with a check that it is still doing its job. */
import { spawn, type ChildProcess } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { run } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';
import type { Scene } from './scene.ts';

const PATIENCE_MS = 60_000;
/** Dozens of commands are checked at once, and each check costs the members two requests. */
const POLL_MS = 200;
const ENV = { PATH: process.env.PATH };

/** Says either that a command is still working, or how it has exited. */
export type Outcome = string;
export const GOES_ON = 'goes on';

/** The name of the first mark, before any disruption has happened. */
export const BEGINNING = 'the beginning';

export interface LongCommand {
  readonly name: string;
  /** Creates the data that the command needs before it starts. */
  prepare?(scene: Scene): Promise<void>;
  words(scene: Scene): readonly string[];
  /** Whether the command has done its job after the disruption named `mark`. Each mark occurs only once. */
  works(scene: Scene, mark: string, output: string): Promise<boolean>;
  /** Causes the event that `works` waits for. */
  provoke?(scene: Scene, mark: string): Promise<void>;
}

/**
 * The TTL must outlast a member that stops slowly. After a stream breaks, the lease is renewed at once, whatever its
 * TTL.
 */
const ttlOf = ({ cluster }: Scene): number => (cluster.members.length === 1 ? 30 : 15);

/** Whether the command really holds the key that it printed, and its lease is being renewed. */
async function holds(scene: Scene, name: string, mark: string, output: string): Promise<boolean> {
  const own = await scene.oldest(`${name}/`);
  if (own?.lease === undefined || !output.includes(atob(own.key))) return false;
  if (mark === BEGINNING) return true;
  // Any renewal since the proxy's fault counts. Otherwise a late check would wait up to 20 s for the next renewal.
  const maxAgeSeconds = scene.proxy ? Math.max(1, (performance.now() - scene.proxy.spoiledAtMs) / 1000) : 1;
  const { TTL = '0', grantedTTL = '0' } = await scene.call<{ TTL?: string; grantedTTL?: string }>('lease/timetolive', {
    ID: own.lease,
  });
  // With several members, the stream may not have broken. The next renewal then comes after a third of the TTL.
  const lowest = scene.cluster.members.length === 1 ? Number(grantedTTL) : (2 / 3) * Number(grantedTTL);
  return Number(TTL) >= lowest - maxAgeSeconds;
}

const KEPT_LEASE = 77;

export const longCommands: readonly LongCommand[] = [
  {
    name: 'watch',
    words: () => ['watch', 'watched'],
    provoke: (scene, mark) => scene.put('watched', mark),
    works: async (_, mark, output) => output.includes(`\n${mark}\n`),
  },
  {
    name: 'lock',
    words: (scene) => ['lock', 'held', `--ttl=${ttlOf(scene)}`],
    works: (scene, mark, output) => holds(scene, 'held', mark, output),
  },
  {
    name: 'lock with a command',
    words: (scene) => [
      'lock',
      'busy',
      `--ttl=${ttlOf(scene)}`,
      '--',
      'sh',
      '-c',
      'echo $ETCD_LOCK_KEY; exec sleep 600',
    ],
    works: (scene, mark, output) => holds(scene, 'busy', mark, output),
  },
  {
    name: 'elect',
    words: () => ['elect', 'led', 'me'],
    works: (scene, mark, output) => holds(scene, 'led', mark, output),
  },
  {
    name: 'elect -l',
    prepare: (scene) => scene.put('seen/1', 'first'),
    words: () => ['elect', '-l', 'seen'],
    provoke: (scene, mark) => scene.put('seen/1', mark),
    works: async (_, mark, output) => output.includes(`\n${mark}\n`),
  },
  {
    name: 'lease keep-alive',
    prepare: async (scene) => void (await scene.call('lease/grant', { ID: KEPT_LEASE, TTL: ttlOf(scene) })),
    words: () => ['lease', 'keep-alive', KEPT_LEASE.toString(16)],
    works: async (_, mark, output) => output.lastIndexOf('keepalived') > output.indexOf(mark),
  },
  {
    name: 'make-mirror',
    words: ({ cluster }) => [
      'make-mirror',
      '--prefix=from/',
      '--dest-prefix=to/',
      ...(cluster.credentials ? ['--dest-insecure-transport=false', '--dest-cacert', cluster.credentials.caFile] : []),
      cluster.endpoints[0] ?? '',
    ],
    provoke: (scene, mark) => scene.put('from/a', mark),
    works: async (scene, mark) => (await scene.oldest('to/'))?.value === btoa(mark),
  },
];

/** A long-running command, started as a process. */
export class Running {
  readonly command: LongCommand;
  readonly #scene: Scene;
  readonly #child: ChildProcess;
  #output = '';
  #errors = '';

  constructor(command: LongCommand, scene: Scene) {
    this.command = command;
    this.#scene = scene;
    this.#child = spawn(subject('etcdctl'), [...scene.flags(), ...command.words(scene)], {
      env: ENV,
      stdio: 'pipe',
      detached: true,
    });
    this.#child.stdout?.on('data', (text) => (this.#output += text));
    this.#child.stderr?.on('data', (text) => (this.#errors += text));
  }

  get #hasEnded(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  /** Marks a moment in the output. */
  mark(mark: string): void {
    this.#output += `${mark}:`;
  }

  /** Waits until the command has done its work after the mark. */
  async outcome(mark: string): Promise<Outcome> {
    await this.command.provoke?.(this.#scene, mark);
    for (const start = Date.now(); Date.now() - start < PATIENCE_MS; await sleep(POLL_MS)) {
      // At the start, a watch may miss writes made before it was created, so write again. Later it must miss nothing.
      if (mark === BEGINNING) await this.command.provoke?.(this.#scene, mark);
      if (this.#hasEnded) return `ends with ${this.#child.exitCode}: ${this.#errors}`;
      const works = await this.command.works(this.#scene, mark, this.#output);
      if (works) return this.#errors.includes('lost') ? this.#errors : GOES_ON;
    }
    return `does nothing: ${this.#errors}`;
  }

  stop(): void {
    try {
      if (this.#child.pid !== undefined) process.kill(-this.#child.pid, 'SIGKILL');
    } catch {
      // The process has already exited.
    }
  }
}

/** Starts `snapshot save` during the disruption, and checks that it still saves a snapshot. */
export async function save(scene: Scene, name: string): Promise<Outcome> {
  const path = join(scene.cluster.directory, `${name.replaceAll(/\W/g, '-')}.db`);
  const { exitCode, stderr } = await run({
    argv: [subject('etcdctl'), ...scene.flags(scene.endpoints.slice(0, 1)), 'snapshot', 'save', path],
    env: ENV,
    timeoutMs: PATIENCE_MS,
  });
  if (exitCode !== 0) return `ends with ${exitCode}: ${stderr.toString()}`;
  return (await readFile(path)).length > 0 ? GOES_ON : 'an empty file';
}
