/** Runs seeded trials: each trial fills a prefix of its own, runs one command under interference, and records the history. */
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Client, openClient } from '../../../src/client/index.ts';
import type { Init, TxnRequest } from '../../../src/protocol/wire/index.ts';
import type { EtcdRelease } from '../servers/binaries.ts';
import { runCli } from '../cli.ts';
import { type EtcdCluster, startCluster } from '../servers/etcd-server.ts';
import { Link } from '../servers/link.ts';
import { Random } from '../random.ts';
import { FAULTS, Interference, type Script, type FaultActions } from './faults.ts';
import { type Condition, type Job, NEW_TEXT, type Observed } from './model.ts';
import { OtherClients, type State } from './others.ts';

/** With so low a limit, a move of more than eight keys takes several steps. */
const MAX_TXN_OPS = 16;
const COMMANDS = ['mv', 'mv', 'mv', 'cp', 'put', 'put', 'del', 'edit', 'del --glob', 'import'] as const;

export interface Invocation {
  readonly job: Job;
  readonly root: string;
  readonly argv: readonly string[];
  readonly open: typeof openClient;
  readonly io: NonNullable<Parameters<typeof runCli>[2]>;
}

/** The program that is judged. */
export type Subject = (invocation: Invocation) => Promise<{ code: number; out: string; err: string }>;

export const ourEtcdctl: Subject = ({ argv, open, io }) => runCli(argv, open, io);

function conditionFlags({ revision, value }: Condition, mayBeAbsent: boolean): string[] {
  if (value !== undefined) return [`--if-value=${value}`];
  return [revision === 0 && mayBeAbsent ? '--if-absent' : `--if-mod-rev=${revision}`];
}

function stdinOf(job: Job, root: string): string {
  if (job.command !== 'import') return '';
  const entries = job.keys.map((name) => ({ key: root + name, value: NEW_TEXT, ttl: job.hasTtl ? 900 : undefined }));
  return [{ etcdctl: 1 }, ...entries, { end: entries.length }].map((line) => JSON.stringify(line)).join('\n');
}

function argvOf(job: Job, root: string): string[] {
  if (job.command === 'import') return ['import', `--if-exists=${job.ifExists}`];
  if (job.command === 'edit') return ['edit', root + job.key];
  if (job.command === 'del --glob') return ['del', '--glob', `${root}a/k*${job.digit}`];
  if (job.command === 'del') return ['del', root + job.key, ...conditionFlags(job.condition, false)];
  if (job.command === 'put')
    return [
      'put',
      root + job.key,
      NEW_TEXT,
      ...conditionFlags(job.condition, true),
      ...(job.hasTtl ? ['--ttl=900'] : []),
    ];
  return [job.command, root + job.source, root + job.target, `--prefix=${job.isPrefix}`, `--if-exists=${job.ifExists}`];
}

/** Three real members behind links that can be cut. The trials of all seeds share them. */
export class LinkedCluster {
  readonly cluster: EtcdCluster;
  readonly links: readonly Link[];
  readonly direct: Client;
  readonly folder = mkdtempSync(join(tmpdir(), 'edit-judge-'));
  #trials = 0;

  private constructor(cluster: EtcdCluster, links: readonly Link[], direct: Client) {
    this.cluster = cluster;
    this.links = links;
    this.direct = direct;
  }

  static async open(release: EtcdRelease): Promise<LinkedCluster> {
    const cluster = await startCluster({ release, members: 3, flags: [`--max-txn-ops=${MAX_TXN_OPS}`] });
    const links = await Promise.all(cluster.endpoints.map((endpoint) => Link.to(Number(endpoint.split(':')[1]))));
    const { configs } = await runCli(['get', 'any', `--endpoints=${cluster.endpoints.join()}`], undefined);
    return new LinkedCluster(cluster, links, await openClient(configs[0]!));
  }

  /** Runs one trial for each command. The seed decides all choices, but not the timing of the real servers. */
  async run(seed: number, subject = ourEtcdctl, commands: readonly Job['command'][] = COMMANDS): Promise<Observed[]> {
    const observed: Observed[] = [];
    const seeds = new Random(seed);
    for (const command of commands) {
      const others = new OtherClients(this.cluster, `/trial${++this.#trials}/`);
      observed.push(...(await new Trial(this, others, new Random(seeds.below(2 ** 32)), subject).run(command)));
    }
    return observed;
  }

  async close(): Promise<void> {
    this.direct.close();
    for (const link of this.links) link.close();
    await this.cluster.stop();
    rmSync(this.folder, { recursive: true });
  }
}

class Trial {
  readonly #linked: LinkedCluster;
  readonly #others: OtherClients;
  readonly #random: Random;
  readonly #subject: Subject;
  #leases: string[] = [];
  /** The other clients prefer one key, as a service that updates its registration does. */
  #busyKey = 'a/k0';
  #size = 1;
  #values = 0;

  constructor(linked: LinkedCluster, others: OtherClients, random: Random, subject: Subject) {
    this.#linked = linked;
    this.#others = others;
    this.#random = random;
    this.#subject = subject;
  }

  async run(command: Job['command']): Promise<Observed[]> {
    const random = this.#random;
    const job = this.#jobOf(command, await this.#fill(command));
    const faults = FAULTS.filter((fault) => fault !== 'twin' || command === 'put' || command === 'del');
    const script = { fault: random.pick([...faults, 'none', 'none'] as const), busyness: random.pick([0, 0.3, 0.8]) };
    const first = await this.#observe(job, { ...script, fault: script.fault === 'none' ? undefined : script.fault });
    // Whatever has happened, the same command has to do what is left to do.
    const again = first.code === 0 ? [] : [await this.#observe(job, { fault: undefined, busyness: 0 })];
    for (const lease of this.#leases) {
      if (!(await this.#others.renew(lease))) throw new Error(`the lease ${lease} can no longer be renewed`);
    }
    return [first, ...again];
  }

  #version() {
    return { value: `v${++this.#values}`, lease: this.#random.pick(['0', ...this.#leases]) };
  }

  async #fill(command: Job['command']): Promise<State> {
    const [random, others] = [this.#random, this.#others];
    this.#leases = [await others.grant(), await others.grant()];
    this.#size = ['put', 'del', 'edit'].includes(command) ? 1 : random.pick([1, 5, 20, 30]);
    this.#busyKey = `a/k${random.below(this.#size)}`;
    const names = Array.from({ length: this.#size }, (_, at) => `a/k${at}`).filter(() => random.next() < 0.9);
    if (random.next() < 0.4) names.push(`b/k${random.below(this.#size)}`);
    const entries = [...names, 'a0', 'c/k1'].map((name) => [name, this.#version()] as const);
    const [lease = '0'] = this.#leases;
    if (random.next() < 0.15) entries.push([`a/lock/${BigInt(lease).toString(16)}`, { value: '', lease }]);
    while (entries.length > 0) await others.write(Object.fromEntries(entries.splice(0, MAX_TXN_OPS - 1)));
    return others.stateAt();
  }

  #jobOf(command: Job['command'], state: State): Job {
    const [random, key] = [this.#random, this.#busyKey];
    if (command === 'edit') return { command, key };
    if (command === 'del --glob') return { command, digit: Number(key.at(-1)) };
    if (command === 'import') {
      const keys = Array.from({ length: this.#size }, (_, at) => [`a/k${at}`, `b/k${at}`]).flat();
      return { command, keys, hasTtl: random.next() < 0.5, ifExists: random.pick(['skip', 'replace'] as const) };
    }
    if (command === 'cp' || command === 'mv') {
      const isPrefix = this.#size > 1;
      const [source, target] = isPrefix ? ['a/', 'b/'] : [key, key.replace('a/', 'b/')];
      return { command, source, target, isPrefix, ifExists: random.pick(['fail', 'skip', 'replace'] as const) };
    }
    if (command === 'put' && random.next() < 0.5) {
      this.#busyKey = 'b/k0';
      return { command, key: this.#busyKey, condition: { revision: 0 }, hasTtl: random.next() < 0.6 };
    }
    const { revision = 0, value = 'none' } = state.get(key) ?? {};
    const condition = random.pick([{ revision }, { value }]);
    return command === 'del' ? { command, key, condition } : { command, key, condition, hasTtl: random.next() < 0.2 };
  }

  async #disturb(isRacing: boolean): Promise<void> {
    const [random, others] = [this.#random, this.#others];
    const anyKey = `${random.pick(['a', 'a', 'b'])}/k${random.below(this.#size + 1)}`;
    const key = random.next() < 0.6 ? this.#busyKey : anyKey;
    const action = random.pick(['put', 'put', 'put', 'touch', 'delete', ...(isRacing ? [] : ['renew', 'revoke'])]);
    const lease = this.#leases.at(-1);
    if (action === 'put') await others.write({ [key]: this.#version() });
    else if (action === 'delete') await others.write({ [key]: undefined });
    else if (action === 'touch') await others.write({ [key]: (await others.stateAt()).get(key) });
    else if (lease !== undefined && action === 'renew') await others.renew(lease);
    else if (lease !== undefined) await others.revoke(this.#leases.pop() ?? lease);
  }

  /** Another client cannot know a lease that the command has just granted, so it writes the key without that lease. */
  async #imitate({ success: [op] = [] }: Init<TxnRequest>): Promise<void> {
    const { key = op?.request_delete_range?.key, value, lease = 0n } = op?.request_put ?? {};
    const name = Buffer.from(key ?? [])
      .toString()
      .slice(this.#others.root.length);
    const wanted = op?.request_put?.ignore_lease ? (await this.#others.stateAt()).get(name)?.lease : String(lease);
    const known = this.#leases.find((each) => each === wanted) ?? '0';
    await this.#others.write({ [name]: value && { value: Buffer.from(value).toString(), lease: known } });
  }

  async #observe(job: Job, script: Script): Promise<Observed> {
    const [{ links, direct, folder }, others, random] = [this.#linked, this.#others, this.#random];
    const { root } = others;
    const actions: FaultActions = {
      disturb: (isRacing) => this.#disturb(isRacing),
      imitate: (request) => this.#imitate(request),
      cutConnections: () => links.forEach((link) => link.reset()),
      changeLeader: () => others.changeLeader(1 + random.below(2)),
    };
    const interference = new Interference(script, random, actions);
    const endpoints = random.pick([links, [random.pick(links)]]).map(({ port }) => `127.0.0.1:${port}`);
    // A leader that hands over drops proposals without an answer, so the command waits for its whole timeout.
    const timeout = script.fault === 'leader change' ? '1s' : '30s';
    const flags = [`--endpoints=${endpoints.join()}`, `--command-timeout=${timeout}`, '--dial-timeout=30s', '-w=json'];
    const runChild = async (command: readonly string[]) => {
      appendFileSync(command.at(-1) ?? '', `${NEW_TEXT}\n`);
      await interference.pause(1);
      return { code: 0 };
    };
    const first = await others.write({});
    const { code, out, err } = await this.#subject({
      job,
      root,
      argv: [...argvOf(job, root), ...flags],
      open: async (...args) => interference.wrap(await openClient(...args), direct),
      io: { env: { EDITOR: 'editor', TMPDIR: folder }, runChild, stdin: stdinOf(job, root) },
    });
    await interference.finish();
    const steps = await others.stepsBetween(first, await others.write({}));
    const newLeases: string[] = [];
    for (const lease of interference.grantedLeases) if (await others.hasLease(lease)) newLeases.push(lease);
    const { fault, isKilled, firstSeen } = interference;
    return {
      job,
      ...(isKilled ? { code: undefined, out: '', err: '' } : { code, out, err }),
      fault,
      isQuiet: script.fault === undefined && script.busyness === 0,
      initial: await others.stateAt(first),
      steps,
      firstSeen: (name) => firstSeen.get(root + name),
      newLeases,
    };
  }
}
