// Makes the code cache of the server: what V8 has compiled on a member of three after its first puts.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { root } from '../project.ts';

const MEMBERS = 3;
const PUTS = 20;
const TIMEOUT_MS = 30_000;

/**
 * Runs bin/etcd.js with the scripts in `dist`, where it leaves the cache. The server works without one, so a machine on
 * which no cluster starts gets a message and no cache.
 * @param use called with the address of a member and a directory for files, while the cluster runs
 */
export async function cacheServer(
  dist: string,
  use: (endpoint: string, folder: string) => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-build-'));
  const ports = await freePorts(2 * MEMBERS);
  const peerUrl = (at: number): string => `http://127.0.0.1:${ports[MEMBERS + at]}`;
  const cluster = Array.from({ length: MEMBERS }, (_, at) => `m${at}=${peerUrl(at)}`).join(',');
  const servers = Array.from({ length: MEMBERS }, (_, at) => {
    const flags = {
      name: `m${at}`,
      'data-dir': join(folder, `m${at}`),
      'listen-client-urls': `http://127.0.0.1:${ports[at]}`,
      'advertise-client-urls': `http://127.0.0.1:${ports[at]}`,
      'listen-peer-urls': peerUrl(at),
      'initial-advertise-peer-urls': peerUrl(at),
      'initial-cluster': cluster,
      // The first member is elected before the others try, because the leader runs the most functions.
      'heartbeat-interval': '20',
      'election-timeout': at === 0 ? '200' : '2000',
    };
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    const env = { PATH: process.env.PATH, ETCDCTL_BUILD_DIST: dist, ...(at === 0 && { ETCDCTL_BUILD_KEEP: 'caches' }) };
    return spawn(process.execPath, [`${root}bin/etcd.js`, ...args], { env, stdio: ['ignore', 'ignore', 'pipe'] });
  });
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    await Promise.all(servers.map((server) => untilReady(server, signal)));
    const body = JSON.stringify({ key: 'a2V5', value: 'dmFsdWU=' });
    for (let put = 0; put < PUTS; put += 1) {
      const url = `http://127.0.0.1:${ports[put % MEMBERS]}/v3/kv/put`;
      await (await fetch(url, { method: 'POST', body, signal })).text();
    }
    await use(`127.0.0.1:${ports[0]}`, folder);
    servers[0]!.kill('SIGTERM');
    await once(servers[0]!, 'exit', { signal });
  } catch (error) {
    console.error(`build: the server and long commands get no code cache: ${String(error)}`);
  } finally {
    await Promise.all(servers.map(stop));
    rmSync(folder, { recursive: true, force: true });
  }
}

function untilReady(server: ChildProcess, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    let log = '';
    server.stderr?.setEncoding('utf8').on('data', (text) => {
      log += text;
      if (log.includes('ready to serve client requests')) resolve();
    });
    server.once('exit', () => reject(new Error(`a member ended: ${log}`)));
    signal.addEventListener('abort', () => reject(signal.reason));
  });
}

async function stop(server: ChildProcess): Promise<void> {
  if (server.exitCode !== null || server.signalCode !== null) return;
  server.kill('SIGKILL');
  await once(server, 'exit');
}

async function freePorts(count: number): Promise<number[]> {
  const holders = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(holders.map((holder) => once(holder, 'listening')));
  const ports = holders.map((holder) => (holder.address() as AddressInfo).port);
  await Promise.all(holders.map((holder) => new Promise((closed) => holder.close(closed))));
  return ports;
}
