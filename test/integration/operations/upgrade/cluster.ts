/** Three real members that can be restarted with other releases and flags, with helpers to run the upgrade checks. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { main } from '../../../../src/cli/main.ts';
import type { UpgradeReport } from '../../../../src/ecosystem/upgrade/index.ts';
import { textOf } from '../../../support/advice.ts';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { runOffline } from '../../../support/cli.ts';
import { EtcdMember } from '../../../support/servers/etcd-member.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { eventually } from '../../../support/until.ts';
import { wordsOf } from '../../../support/words.ts';

export interface Member {
  readonly name: string;
  readonly url: string;
  readonly peerUrl: string;
  readonly dataDir: string;
  /** The member's flags, apart from the flags for its name and addresses. */
  flags: string[];
  process?: EtcdMember;
}

interface Output {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

async function run(argv: readonly string[]): Promise<Output> {
  const io = fakeIo({});
  return { code: await main(etcdctlTree, argv, io), out: io.out(), err: io.err() };
}

class Checked {
  readonly code: number;
  readonly upgrade: UpgradeReport;

  constructor({ code, out, err }: Output) {
    expect(out, err).toContain('"upgrade"');
    this.code = code;
    this.upgrade = (JSON.parse(out) as { upgrade: UpgradeReport }).upgrade;
  }

  /** The exit code, and the kinds of obstacle that block the next upgrade step. */
  get summary(): string {
    const found = this.upgrade.obstacles.filter(({ level }) => level !== 'skipped');
    return [this.code, ...new Set(found.map(({ level, code }) => `${level} ${code}`).toSorted())].join(', ');
  }

  fix(code: string): string {
    return textOf(this.upgrade.obstacles.find((obstacle) => obstacle.code === code)?.fix ?? `no fix for ${code}`);
  }
}

export class Cluster {
  readonly home = mkdtempSync(join(tmpdir(), 'upgrade-'));
  members: readonly [Member, Member, Member] = [] as never;
  /** The flags of etcdctl for a login. */
  login: readonly string[] = [];

  async create(): Promise<this> {
    const ports = await lastingPorts(6);
    const member = (at: number): Member => ({
      name: `m${at + 1}`,
      url: `http://127.0.0.1:${ports[at]}`,
      peerUrl: `http://127.0.0.1:${ports[3 + at]}`,
      dataDir: join(this.home, `m${at + 1}.data`),
      flags: [],
    });
    this.members = [member(0), member(1), member(2)];
    return this;
  }

  get #initialCluster(): string {
    return `--initial-cluster=${this.members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join()}`;
  }

  argsOf({ url, peerUrl, flags }: Member): string[] {
    const urls = [`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`, `--listen-peer-urls=${peerUrl}`];
    return [...urls, `--initial-advertise-peer-urls=${peerUrl}`, this.#initialCluster, ...flags];
  }

  async launch(member: Member, release: EtcdRelease, extra: readonly string[] = []): Promise<EtcdMember> {
    await member.process?.stop();
    const flags = [...this.argsOf(member), ...extra];
    member.process = new EtcdMember({ binary: release.etcd, name: member.name, directory: this.home, flags });
    rmSync(member.process.logPath, { force: true });
    member.process.start();
    return member.process;
  }

  /** Restarts members one at a time, and waits until each serves requests. */
  async roll(members: readonly Member[], release: EtcdRelease, extra: readonly string[] = []): Promise<void> {
    for (const member of members) {
      await this.launch(member, release, extra);
      await this.serves(member);
    }
  }

  async startAll(release: EtcdRelease): Promise<void> {
    for (const member of this.members) await this.launch(member, release);
    await this.reaches(release.series);
  }

  serves = (member: Member): Promise<void> =>
    eventually(async () => {
      const { code } = await this.etcdctl('get ready --command-timeout=1s', member);
      expect(code, member.process?.logTail()).toBe(0);
    });

  /** Waits until every running member serves, and so has applied all that was written before. */
  async settles(): Promise<void> {
    for (const member of this.members) if (member.process?.alive) await this.serves(member);
  }

  async reaches(series: string): Promise<void> {
    for (const member of this.members) {
      await this.serves(member);
      await eventually(async () =>
        expect(await this.http(member, '/version')).toContain(`"etcdcluster":"${series}.0"`),
      );
    }
  }

  /** Starts a member that is expected to crash, and returns its log. */
  async crash(member: Member, release: EtcdRelease, extra: readonly string[] = []): Promise<string> {
    const process = await this.launch(member, release, extra);
    await eventually(() => expect(process.alive).toBe(false));
    return readFileSync(process.logPath, 'utf8');
  }

  /** Restores all members with the etcdctl of a release. */
  restore(release: EtcdRelease, snapshot: string): void {
    for (const { name, dataDir, peerUrl } of this.members) {
      rmSync(dataDir, { recursive: true, force: true });
      const flags = [`--name=${name}`, `--data-dir=${dataDir}`, `--initial-advertise-peer-urls=${peerUrl}`];
      const args = ['snapshot', 'restore', snapshot, ...flags, this.#initialCluster, '--initial-cluster-token=second'];
      execFileSync(release.etcdctl, args, { env: { ETCDCTL_API: '3' }, stdio: 'pipe' });
    }
  }

  async http({ url }: Member, path: string, init: RequestInit = {}): Promise<string> {
    return (await fetch(url + path, { ...init, headers: { connection: 'close' } })).text();
  }

  etcdctl(line: string, at: Member = this.members[0]): Promise<Output> {
    const timeout = line.includes('--command-timeout') ? [] : ['--command-timeout=30s'];
    return run([...wordsOf(line), `--endpoints=${at.url}`, ...timeout, ...this.login]);
  }

  async must(line: string, at?: Member): Promise<string> {
    const { code, out, err } = await this.etcdctl(line, at);
    expect(code, `${line}: ${out}${err}`).toBe(0);
    return out;
  }

  /** Disk and network are left out: other tests slow them down. */
  async doctor(target: string): Promise<Checked> {
    await this.settles();
    return new Checked(await this.etcdctl(`doctor --skip=disk,network -w json --upgrade-to=${target}`));
  }

  /** Runs doctor on a fake node that has the member as kubeadm's static pod. */
  async doctorOnNode(member: Member, target: string): Promise<Checked> {
    const manifests = join(this.home, 'etc/kubernetes/manifests');
    mkdirSync(manifests, { recursive: true });
    writeFileSync(join(manifests, 'etcd.yaml'), this.#manifest(member, `/${member.name}.data`));
    const line = `doctor --local --skip=disk,network --command-timeout=30s -w json --upgrade-to=${target}`;
    await this.settles();
    return new Checked(await run([...wordsOf(line), `--local-root=${this.home}`]));
  }

  #manifest(member: Member, dataDir: string): string {
    const command = ['etcd', `--name=${member.name}`, `--data-dir=${dataDir}`, ...this.argsOf(member)];
    const container = { name: 'etcd', command, volumeMounts: [{ name: 'data', mountPath: dataDir }] };
    const volumes = [{ name: 'data', hostPath: { path: dataDir } }];
    const spec = { hostNetwork: true, containers: [container], volumes };
    return JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'etcd' }, spec });
  }

  /** Stops the member, and inspects its files. */
  async inspect(member: Member, target: string): Promise<Checked> {
    await member.process?.stop();
    const manifest = join(this.home, 'etcd.yaml');
    writeFileSync(manifest, this.#manifest(member, member.dataDir));
    const flags = [`--upgrade-to=${target}`, `--definition=${manifest}`, '-w', 'json'];
    return new Checked(await runOffline('etcdutl', ['inspect', member.dataDir, ...flags]));
  }

  /** Edits the members' flags as the fixes for removed settings advise. */
  editFlags({ upgrade }: Checked): void {
    for (const { code, member: name, fix = '' } of upgrade.obstacles) {
      const member = this.members.find((each) => each.name === name || each.dataDir === name);
      if (code !== 'removed-setting' || member === undefined) continue;
      const [old, ...added] = textOf(fix).match(/--\S+/g) ?? [];
      member.flags = [...member.flags.filter((flag) => flag !== old && !flag.startsWith(`${old}=`)), ...added];
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.members.map(async (member) => member.process?.kill()));
    rmSync(this.home, { recursive: true, force: true });
  }
}
