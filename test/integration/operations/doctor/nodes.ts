/** Three real members on loopback, with the ports and certificates of a distribution. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { main } from '../../../../src/cli/main.ts';
import { issueAuthority } from '../../../../src/server/pki/index.ts';
import type { Balancer } from '../../../support/servers/balancers.ts';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { claimEtcdPorts } from '../../../support/environment/confine.ts';
import { EtcdMember } from '../../../support/servers/etcd-member.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { writePair } from '../../../support/pki.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { wordsOf } from '../../../support/words.ts';
import type { Script } from '../../cli/kubectl/scripted-kubectl.ts';

/** One host. It has its own addresses, so it can use etcd's usual ports. */
export interface Node {
  readonly name: string;
  readonly ip: string;
  /** The address that stands for this host's 127.0.0.1. */
  readonly lo: string;
  /** Two free ports on the real 127.0.0.1, to which the fake kubectl forwards connections. */
  readonly ports: readonly number[];
}

/** Flags of etcd, without dashes in front. The test itself reaches the member at its first client URL. */
export type Flags = { readonly 'listen-client-urls': string } & Readonly<Record<string, string | undefined>>;

export interface Setup {
  /** With `separate`, peer certificates have their own certificate authority. */
  readonly tls?: 'shared' | 'separate';
  readonly peerPort?: number;
  readonly flags: (node: Node, first: Node) => Flags;
}

const DAY_MS = 86_400_000;
let clusters = 0;

export class Nodes {
  readonly home = mkdtempSync(join(tmpdir(), 'layout-'));
  readonly balancers: Balancer[] = [];
  readonly release: EtcdRelease;
  nodes: readonly Node[] = [];
  members: readonly EtcdMember[] = [];
  flags: readonly Flags[] = [];
  /** The flags of etcdctl for certificates. */
  credentials: readonly string[] = [];

  constructor(release: EtcdRelease) {
    this.release = release;
  }

  get urls(): string[] {
    return this.flags.map((flags) => flags['listen-client-urls'].split(',')[0]!);
  }

  async start({ tls, peerPort = 2380, flags }: Setup): Promise<void> {
    const network = `127.${1 + (process.pid % 250)}.${(clusters += 1) + 128}`;
    const ports = await lastingPorts(6);
    const nodes = [1, 2, 3].map((n) => ({
      name: `m${n}`,
      ip: `${network}.${n}`,
      lo: `${network}.${10 + n}`,
      ports: ports.slice(2 * n - 2, 2 * n),
    }));
    await Promise.all(nodes.flatMap(({ ip, lo }) => [ip, lo]).map(claimEtcdPorts));
    const peerUrl = ({ ip }: Node): string => `${tls ? 'https' : 'http'}://${ip}:${peerPort}`;
    const files = tls === undefined ? {} : await this.#issue(nodes, tls);
    this.nodes = nodes;
    this.flags = nodes.map((node) => ({
      'listen-peer-urls': peerUrl(node),
      'initial-advertise-peer-urls': peerUrl(node),
      'initial-cluster': nodes.map((each) => `${each.name}=${peerUrl(each)}`).join(),
      'bcrypt-cost': this.release.series === '3.3' ? undefined : '4',
      ...files,
      ...flags(node, nodes[0]!),
    }));
    this.members = nodes.map(
      ({ name }, at) =>
        new EtcdMember({ binary: this.release.etcd, name, directory: this.home, flags: commandLine(this.flags[at]!) }),
    );
    for (const member of this.members) member.start();
    await this.etcdctl('endpoint health --wait=50s');
  }

  /** Runs a command in this process, with all members as endpoints. */
  async etcdctl(line: string): Promise<string> {
    const io = fakeIo({});
    const argv = [...wordsOf(line), '--command-timeout=30s', `--endpoints=${this.urls.join()}`, ...this.credentials];
    if ((await main(etcdctlTree, argv, io)) === 0) return io.out();
    throw new Error([line, io.err(), ...this.members.map((member) => member.logTail())].join('\n'));
  }

  /** The indexes of the two followers. */
  async followers(): Promise<number[]> {
    const rows = (await this.etcdctl('endpoint status')).trim().split('\n');
    const leader = rows.find((row) => row.includes(', true,'))?.split(',')[0];
    return [0, 1, 2].filter((at) => this.urls[at] !== leader);
  }

  /**
   * Puts a fake kubectl on the PATH that lists the members as pods. As in a real pod, a forward reaches only loopback.
   * @param command returns the command line of each pod
   * @param ports the ports in the pod that `Node.ports` stand for
   */
  installKubectl(command: (flags: Flags) => string[], ports: readonly number[]): void {
    const source = readFileSync(new URL('../../cli/kubectl/scripted-kubectl.ts', import.meta.url), 'utf8');
    const { code } = transformSync(source, { loader: 'ts', format: 'cjs' });
    mkdirSync(join(this.home, 'bin'));
    writeFileSync(join(this.home, 'bin/kubectl'), `#!${process.execPath}\n${code}`, { mode: 0o755 });
    const script: Script = {
      pods: this.nodes.map(({ name, ip }, at) => ({
        metadata: { name, namespace: 'kube-system', labels: { component: 'etcd' } },
        spec: { nodeName: name, containers: [{ name: 'etcd', command: command(this.flags[at]!) }] },
        status: { phase: 'Running', podIP: ip },
      })),
      ports: Object.fromEntries(
        this.nodes.flatMap((node) => ports.map((port, at) => [`${node.name}:${port}`, node.ports[at]])),
      ),
      programs: {},
      fields: {},
      logs: Object.fromEntries(this.members.map(({ name, logPath }) => [name, logPath])),
    };
    writeFileSync(join(this.home, 'script.json'), JSON.stringify(script));
  }

  async stop(): Promise<void> {
    for (const balancer of this.balancers) balancer.close();
    await Promise.all(this.members.map((member) => member.kill()));
    rmSync(this.home, { recursive: true, force: true });
  }

  async #issue(nodes: readonly Node[], tls: Setup['tls']): Promise<Record<string, string>> {
    const validity = { notBefore: new Date(Date.now() - DAY_MS), notAfter: new Date(Date.now() + 365 * DAY_MS) };
    const hosts = ['127.0.0.1', ...nodes.flatMap(({ ip, lo }) => [ip, lo])];
    const issue = async (name: string) => {
      const authority = await issueAuthority(`${name}-ca`, validity);
      const pair = await authority.issue({ commonName: name, hosts, usages: ['server', 'client'] }, validity);
      return {
        ca: (await writePair(this.home, `${name}-ca`, authority)).cert,
        ...(await writePair(this.home, name, pair)),
      };
    };
    const server = await issue('etcd');
    const peer = tls === 'separate' ? await issue('peer') : server;
    this.credentials = [`--cacert=${server.ca}`, `--cert=${server.cert}`, `--key=${server.key}`];
    const flagsOf = (prefix: string, { ca, cert, key }: typeof server) => ({
      [`${prefix}trusted-ca-file`]: ca,
      [`${prefix}cert-file`]: cert,
      [`${prefix}key-file`]: key,
      [`${prefix}client-cert-auth`]: 'true',
    });
    return { ...flagsOf('', server), ...flagsOf('peer-', peer) };
  }
}

export const commandLine = (flags: Flags): string[] =>
  Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : `--${flag}=${value}`));
