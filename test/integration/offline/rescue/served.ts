/** Starts real etcd on data directories, and follows our advice for damaged directories. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { runOffline } from '../../../support/cli.ts';
import { ROOT } from '../../../support/servers/etcd-auth.ts';
import type { EtcdCluster } from '../../../support/servers/etcd-server.ts';
import { base64, Gateway } from '../../../support/servers/gateway.ts';
import { printedArguments, printedCommands } from '../../../support/printed-commands.ts';
import { shellQuote } from '../../../support/processes/run.ts';
import { type History, type Model, readModel, type Tree } from './history.ts';

export function writeTree({ members, directory }: EtcdCluster, tree: Tree): void {
  const { dataDirectory } = members[0]!;
  for (const name of readdirSync(directory).filter((each) => /\.data|\.db$/.test(each)))
    rmSync(join(directory, name), { recursive: true });
  mkdirSync(join(dataDirectory, 'member/snap'), { recursive: true });
  for (const [file, bytes] of tree) {
    mkdirSync(dirname(join(dataDirectory, file)), { recursive: true });
    writeFileSync(join(dataDirectory, file), bytes);
  }
}

/** With some kinds of damage, etcd neither exits nor serves. It counts as stuck after being idle for this long. */
const STUCK_MS = 1500;
const POLL_MS = 20;

/** Whether a thread of a process runs, or waits for a processor or the disk. Without /proc, it always may. */
function isBusy(pid: number | undefined): boolean {
  const tasks = `/proc/${pid}/task`;
  try {
    return readdirSync(tasks).some((task) => /\) [RD] /.test(readFileSync(`${tasks}/${task}/stat`, 'utf8')));
  } catch {
    return true;
  }
}

/**
 * Starts etcd and kills it. Returns its data if it served a read and a write.
 * @param mayBeStuck whether to give up on an etcd that does nothing. An etcd that a busy machine delays is not idle.
 */
export async function serve(
  cluster: EtcdCluster,
  { kind }: Pick<History, 'kind'>,
  { mayBeStuck = false } = {},
): Promise<Model | undefined> {
  const member = cluster.members[0]!;
  // etcd 3.4 does not answer a request with a token from before a restore.
  const gateway = new Gateway(cluster.endpoints[0]!);
  const ended = new AbortController();
  let isHealthy = false;
  const untilStuck = async (): Promise<undefined> => {
    for (let idleMs = 0; idleMs < STUCK_MS; await sleep(POLL_MS, undefined, ended))
      if (!isHealthy && !isBusy(member.pid)) idleMs += POLL_MS;
    return undefined;
  };
  const use = async (): Promise<Model | undefined> => {
    // The wait must end with this call. Otherwise it would find the etcd of the next call, and write to that etcd.
    while (member.alive && !(await gateway.health().catch(() => false))) await sleep(POLL_MS, undefined, ended);
    isHealthy = true;
    if (kind !== 'kubernetes') await gateway.login(ROOT);
    const model = await readModel(gateway);
    await gateway.call('kv/put', { key: base64('written'), value: base64('now') });
    return (await readModel(gateway)).keys[base64('written')] ? model : undefined;
  };
  member.start();
  try {
    return await Promise.race([
      use().catch(() => undefined),
      sleep(30_000, undefined, ended).catch(() => undefined),
      ...(mayBeStuck ? [untilStuck().catch(() => undefined)] : []),
    ]);
  } finally {
    ended.abort();
    gateway.close();
    await member.kill();
  }
}

/**
 * Runs `inspect`, then the first command that it suggests, then the last command that this second command suggests.
 * Returns both suggested commands.
 */
export async function followAdvice(
  { members, directory }: EtcdCluster,
  { backup }: Pick<History, 'backup'>,
): Promise<string[]> {
  const run = async (command: string, codes: readonly number[]): Promise<string[]> => {
    // The suggested output path is in the working directory, which all tests share.
    const args = printedArguments(command).map((word) =>
      word.replace(/^(--output=)/, `$1${directory}/`).replace(/=BACKUP$/, `=${directory}/backup.db`),
    );
    const { code, out, err } = await runOffline('etcdutl', args);
    expect(codes, `${command}\n${out}${err}`).toContain(code);
    return printedCommands(out);
  };
  writeFileSync(join(directory, 'backup.db'), backup);
  const advice = await run(`etcdutl inspect ${shellQuote(members[0]!.dataDirectory)}`, [1]);
  const salvage = advice[0] ?? '';
  const restore = (await run(salvage, [0, 6, 7])).at(-1) ?? '';
  await run(restore, [0]);
  return [salvage, restore];
}
