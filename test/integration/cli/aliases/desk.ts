/** The shell of an operator whose `etcdctl` is an alias, with a cluster of three members and a second cluster. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { base64 } from '../../../support/servers/gateway.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { run, shellQuote } from '../../../support/processes/run.ts';
import { quickSubject } from '../../../support/processes/subject.ts';

/** The text of each alias before its connection flags. */
export const ALIASES = {
  semicolon: 'export ETCDCTL_API=3; etcdctl',
  exec: 'kubectl exec -it -n kube-system etcd-m1 -- etcdctl',
} as const;

export type Alias = keyof typeof ALIASES;

export const SHELLS = { bash: 'bash', zsh: 'zsh' } as const;

export const QUOTA_BYTES = 8_000_000;

export interface Typed {
  readonly code: number;
  /** stdout and then stderr, without carriage returns. */
  readonly text: string;
}

interface Setting {
  /** The command's working directory cannot be written, so that saving a file fails. */
  readonly isReadOnly?: boolean;
}

const urlsOf = ({ endpoints }: EtcdCluster): string[] => endpoints.map((endpoint) => `https://${endpoint}`);

export class Desk {
  readonly main: EtcdCluster;
  /** It has one member and the same certificates, like the events cluster of a control plane. */
  readonly second: EtcdCluster;
  readonly alias: Alias;
  readonly #shell: keyof typeof SHELLS;
  readonly #root = mkdtempSync(join(tmpdir(), 'desk-'));
  #round = 0;

  private constructor(main: EtcdCluster, second: EtcdCluster, alias: Alias, shell: keyof typeof SHELLS) {
    [this.main, this.second, this.alias, this.#shell] = [main, second, alias, shell];
    for (const name of ['tools', 'kubectl']) mkdirSync(this.#path(name));
    for (const tool of ['etcdctl', 'etcdutl'] as const) symlinkSync(quickSubject(tool), this.#path('tools', tool));
    symlinkSync(fileURLToPath(new URL('kubectl.sh', import.meta.url)), this.#path('kubectl', 'kubectl'));
    this.clear();
  }

  static async start(release: EtcdRelease, alias: Alias, shell: keyof typeof SHELLS): Promise<Desk> {
    const options = { release, transport: 'mtls', quotaBytes: QUOTA_BYTES } as const;
    const main = await startCluster({ ...options, members: 3 });
    const directory = mkdtempSync(join(tmpdir(), 'etcd-'));
    const second = new EtcdCluster(options, directory, await lastingPorts(1), main.credentials);
    await second.start();
    return new Desk(main, second, alias, shell);
  }

  get mainUrls(): string[] {
    return urlsOf(this.main);
  }

  get secondUrl(): string {
    return urlsOf(this.second)[0]!;
  }

  /** The folder in which etcdctl creates its files. Under the exec alias, it is inside the pod. */
  get files(): string {
    return this.#path(`${this.alias === 'exec' ? 'pod' : 'home'}-${this.#round}`);
  }

  get savedFiles(): string[] {
    return readdirSync(this.files).filter((name) => name.endsWith('.db'));
  }

  /** What kubectl was asked to change. */
  get kubectlChanges(): string {
    const path = this.#path(`kubectl-${this.#round}.log`);
    return existsSync(path) ? readFileSync(path, 'utf8') : '';
  }

  /** Begins with empty folders. */
  clear(): void {
    this.#round += 1;
    for (const name of ['home', 'pod']) mkdirSync(this.#path(`${name}-${this.#round}`));
  }

  /** Runs a line, and agrees to its prompts. The alias `events` is for the second cluster, and `plain` has no flags. */
  async type(line: string, { isReadOnly = false }: Setting = {}): Promise<Typed> {
    const { caFile, client } = this.main.credentials!;
    const tls = `--key=${shellQuote(client.key)} --cert=${shellQuote(client.cert)} --cacert=${shellQuote(caFile)}`;
    const plain = this.alias === 'exec' ? ALIASES.exec : 'command etcdctl';
    const aliases = {
      etcdctl: `${ALIASES[this.alias]} ${tls} --endpoints=${this.mainUrls.join()}`,
      events: `${plain} ${tls} --endpoints=${this.secondUrl}`,
      plain,
    };
    const script = [
      ...(this.#shell === 'bash' ? ['shopt -s expand_aliases'] : []),
      ...Object.entries(aliases).map(([name, text]) => `alias ${name}=${shellQuote(text)}`),
      // The character device stands for the operator's terminal.
      'exec </dev/null',
      line,
    ];
    const file = this.#path(`script-${crypto.randomUUID()}`);
    writeFileSync(file, `${script.join('\n')}\n`);
    const withTools = `${this.#path('tools')}:${process.env['PATH']}`;
    const folder = (name: string): string => (isReadOnly ? '/proc' : this.#path(`${name}-${this.#round}`));
    const { exitCode, stdout, stderr } = await run({
      argv: [SHELLS[this.#shell], file],
      cwd: folder('home'),
      timeoutMs: 150_000,
      env: {
        PATH: `${this.#path('kubectl')}:${this.alias === 'exec' ? process.env['PATH'] : withTools}`,
        POD_PATH: withTools,
        POD: folder('pod'),
        HOME: this.#root,
        KUBECTL_LOG: this.#path(`kubectl-${this.#round}.log`),
        ETCDCTL_YES: 'true',
        ETCDCTL_DIAL_TIMEOUT: '30s',
        ETCDCTL_COMMAND_TIMEOUT: '30s',
      },
    });
    return { code: exitCode, text: `${String(stdout)}${String(stderr)}`.replaceAll('\r', '') };
  }

  async stop(): Promise<void> {
    await Promise.all([this.second.stop(), this.main.stop()]);
    rmSync(this.#root, { recursive: true, force: true });
  }

  #path(...names: string[]): string {
    return join(this.#root, ...names);
  }
}

// The functions below use etcd's JSON gateway, so that the tool under test does not judge itself.

const rangeOf = (prefix: string) => ({ key: base64(prefix), range_end: base64(`${prefix}~`) });
const revisionOf = ({ header }: { header: { revision: string } }): number => Number(header.revision);

export const put = async ({ gateway }: EtcdCluster, key: string, value: string): Promise<number> =>
  revisionOf(await gateway.call('kv/put', { key: base64(key), value: base64(value) }));

export const deletePrefix = async ({ gateway }: EtcdCluster, prefix: string): Promise<number> =>
  revisionOf(await gateway.call('kv/deleterange', rangeOf(prefix)));

/** Returns 0 also if the revision is compacted. */
export async function count({ gateway }: EtcdCluster, prefix: string, revision = 0): Promise<number> {
  try {
    const answer = await gateway.call<{ count?: string }>('kv/range', {
      ...rangeOf(prefix),
      revision,
      count_only: true,
    });
    return Number(answer.count ?? 0);
  } catch (error) {
    if (String(error).includes('compacted')) return 0;
    throw error;
  }
}

export const hasAlarm = async ({ gateway }: EtcdCluster): Promise<boolean> =>
  'alarms' in (await gateway.call('maintenance/alarm'));

/** Removes all keys, their history, their space and all alarms. */
export async function empty(cluster: EtcdCluster): Promise<void> {
  const { gateway, gateways } = cluster;
  const revision = await deletePrefix(cluster, '/');
  for (const each of gateways) {
    await each.call('kv/compaction', { revision, physical: true }).catch(() => undefined);
    await each.call('maintenance/defragment');
  }
  const { alarms = [] } = await gateway.call<{ alarms?: object[] }>('maintenance/alarm');
  for (const alarm of alarms) await gateway.call('maintenance/alarm', { ...alarm, action: 'DEACTIVATE' });
}
