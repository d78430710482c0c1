/** Three hosts with real etcd and mutual TLS, and a fourth host for the client, in namespaces of their own. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { issueAuthority, writePair } from '../../../support/pki.ts';
import { run, shellQuote } from '../../../support/processes/run.ts';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { tiedToTests } from '../../../support/system.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { eventually } from '../../../support/until.ts';
import { type Cell, count, HOSTS, type State } from './table.ts';

const ABSENT_HOST = 3;
const CLIENT_HOST = 4;
const NAMESPACES = ['--net', '--pid', '--mount'];

const addressOf = (host: number): string => `192.0.2.${10 + host}`;
const nameOf = (host: number): string => `m${host}.test`;
const peerUrlOf = (host: number): string => `https://${addressOf(host)}:2380`;
export const endpointOf = (host: number, names: Cell['names'] = 'advertised'): string =>
  `https://${names === 'advertised' ? addressOf(host) : nameOf(host)}:2379`;

const on = (host: number): string => `nsenter --net=net${host}`;

const WIRING = `mount --bind hosts /etc/hosts
  ip link set lo up; ip link add name switch up type bridge; ip address add ${addressOf(CLIENT_HOST)}/24 dev switch
  ${HOSTS.map(
    (host) => `touch net${host}; unshare --net=net${host} ip link set lo up
      ${on(host)} ip link add name eth0 up type veth peer name port${host} netns 1
      ${on(host)} ip address add ${addressOf(host)}/24 dev eth0; ip link set port${host} master switch up`,
  ).join('\n')}`;

export class Network {
  readonly #release: EtcdRelease;
  readonly #pid: string;

  private constructor(release: EtcdRelease, pid: string) {
    this.#release = release;
    this.#pid = pid;
  }

  /** Starts a healthy cluster of three, and ends all its processes after `work`. */
  static async with<T>(release: EtcdRelease, work: (network: Network) => Promise<T>): Promise<T> {
    const cwd = temporaryFolder('health-');
    const authority = await issueAuthority('etcd-ca');
    const hosts = [...HOSTS.map(addressOf), ...HOSTS.map(nameOf)];
    await writePair(cwd, 'ca', authority);
    await writePair(cwd, 'server', await authority.issue({ commonName: 'node', hosts }));
    await writePair(cwd, 'client', await authority.issue({ commonName: 'root', client: true }));
    writeFileSync(join(cwd, 'hosts'), HOSTS.map((host) => `${addressOf(host)} ${nameOf(host)}\n`).join(''));
    // The shell stays the first process, because it has to reap the killed servers.
    const first = ['bash', '-c', 'echo; sleep infinity & wait'];
    const [program, ...args] = tiedToTests(['unshare', ...NAMESPACES, '--mount-proc', '--kill-child', ...first]);
    const holder = spawn(program!, args, { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
    const closed = once(holder, 'close');
    try {
      await once(holder.stdout, 'data');
      const pid = readFileSync(`/proc/${holder.pid}/task/${holder.pid}/children`, 'utf8').trim();
      const network = new Network(release, pid);
      await network.#shell(WIRING);
      await Promise.all(HOSTS.map((host) => network.#start(host, 'original', HOSTS)));
      for (const host of HOSTS) await network.#untilServing(host);
      return await work(network);
    } finally {
      holder.kill('SIGKILL');
      await closed;
    }
  }

  /** Runs an etcdctl on the client's host. */
  /** @param program the executable, or a command line that starts it */
  etcdctl(program: string | readonly string[], endpoints: readonly string[], ...words: string[]) {
    const tls = ['--cacert=ca.crt', '--cert=client.crt', '--key=client.key'];
    return this.#run(...[program].flat(), ...tls, `--endpoints=${endpoints.join()}`, ...words);
  }

  /** Puts the hosts into these states, and waits until Go's etcdctl or the kernel confirms them. */
  async enter(states: readonly State[]): Promise<void> {
    await Promise.all(states.map((state, host) => this.#change(host, state)));
    for (const [host, state] of states.entries()) {
      if (state === 'empty' || (state === 'sound' && count(states, 'sound') > 1)) await this.#untilServing(host);
      else if (state === 'sound' || state === 'cut off') await this.#untilLeaderless(host);
      else if (state !== 'down') await eventually(() => this.#shell(`: </dev/tcp/${addressOf(host)}/2379`));
    }
  }

  /** Lets a host send nothing to these peers. The client still reaches all hosts. */
  cut(host: number, peers: readonly number[]): Promise<void> {
    return this.#shell(peers.map((peer) => `${on(host)} ip route add blackhole ${addressOf(peer)}`).join('\n'));
  }

  async #change(host: number, state: State): Promise<void> {
    if (state === 'sound') return;
    if (state === 'frozen') return this.#shell(`kill -STOP $(<pid${host})`);
    if (state === 'cut off')
      return this.cut(
        host,
        HOSTS.filter((peer) => peer !== host),
      );
    await this.#shell(`kill -KILL $(<pid${host}); while kill -0 $(<pid${host}) 2>&-; do sleep 0.1; done`);
    if (state !== 'down') await this.#start(host, state, state === 'empty' ? [host] : [host, ABSENT_HOST]);
  }

  #start(host: number, cluster: string, members: readonly number[]): Promise<void> {
    const tls = ['client-cert-auth', 'trusted-ca-file=ca.crt', 'cert-file=server.crt', 'key-file=server.key'];
    const flags = [
      `--name=m${host} --data-dir=${cluster}${host} --initial-cluster-token=${cluster}`,
      `--initial-cluster=${members.map((each) => `m${each}=${peerUrlOf(each)}`).join()}`,
      `--listen-client-urls=${endpointOf(host)} --advertise-client-urls=${endpointOf(host)}`,
      `--listen-peer-urls=${peerUrlOf(host)} --initial-advertise-peer-urls=${peerUrlOf(host)}`,
      ...tls.map((flag) => `--${flag} --peer-${flag}`),
    ].join(' ');
    return this.#shell(`${on(host)} ${shellQuote(this.#release.etcd)} ${flags} &>/dev/null & echo $! >pid${host}`);
  }

  async #untilServing(host: number): Promise<void> {
    await eventually(() => this.#askGo(host, 'put', 'key', 'value'));
  }

  async #untilLeaderless(host: number): Promise<void> {
    const status = () => this.#askGo(host, 'endpoint', 'status', '-w', 'fields');
    await eventually(async () => (await status()).includes('"Leader" : 0\n'), { intervalMs: 700 });
  }

  async #askGo(host: number, ...words: string[]): Promise<string> {
    const { code, text } = await this.etcdctl(
      this.#release.etcdctl,
      [endpointOf(host)],
      '--command-timeout=2s',
      ...words,
    );
    if (code !== 0) throw new Error(text);
    return text;
  }

  async #shell(script: string): Promise<void> {
    const { code, text } = await this.#run('bash', '-ec', script);
    if (code !== 0) throw new Error(`${script}\n${text}`);
  }

  async #run(...argv: string[]): Promise<{ code: number; text: string }> {
    const { exitCode, stdout, stderr } = await run({
      argv: ['nsenter', `--target=${this.#pid}`, ...NAMESPACES, '--wd', ...argv],
      env: { PATH: process.env['PATH'], ETCDCTL_API: '3' },
    });
    return { code: exitCode, text: stdout.toString() + stderr.toString() };
  }
}
