/** A real API server and controller manager on loopback. There is no node, so no container runs. */
import { type ChildProcess, spawn } from 'node:child_process';
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { kubernetesFolder, WITHOUT_CLOUD } from '../../support/servers/kubernetes.ts';
import { issueAuthority, writePair } from '../../support/pki.ts';
import { lastingPorts } from '../../support/servers/ports.ts';
import { run } from '../../support/processes/run.ts';
import { eventually as repeat } from '../../support/until.ts';
import { wordsOf } from '../../support/words.ts';

export const hasKubernetes = ['kube-apiserver', 'kube-controller-manager', 'kubectl'].every((name) =>
  existsSync(join(kubernetesFolder(), name)),
);

/** A control plane takes long to settle, and each attempt starts kubectl. */
export const eventually = <T>(check: () => Promise<T>): Promise<T> =>
  repeat(check, { timeoutMs: 150_000, intervalMs: 1000 });

export class ControlPlane {
  readonly encryptionConfig: string;
  readonly #directory: string;
  readonly #children: ChildProcess[] = [];
  readonly #programs: string;
  readonly #isOld: boolean;
  #hasControllers = false;

  /** An old release, before 1.20, has to be told not to open its plain HTTP ports. Its Secrets are not encrypted. */
  constructor(directory: string, { folder = kubernetesFolder(), isOld = false } = {}) {
    this.#programs = folder;
    this.#isOld = isOld;
    this.#directory = directory;
    this.encryptionConfig = join(directory, 'encryption.json');
  }

  /** @param providers the encryption of Secrets, also for an old release */
  async startApiServer(etcdUrl: string, providers?: readonly object[]): Promise<void> {
    const [port] = await lastingPorts(1);
    const server = `https://127.0.0.1:${port}`;
    await this.#writeFiles(server, providers);
    this.#start('kube-apiserver', [
      `--etcd-servers=${etcdUrl}`,
      `--secure-port=${port}`,
      '--advertise-address=127.0.0.1',
      '--endpoint-reconciler-type=none',
      '--service-cluster-ip-range=127.96.0.0/16',
      '--tls-cert-file=api.crt',
      '--tls-private-key-file=api.key',
      '--token-auth-file=tokens',
      '--authorization-mode=RBAC',
      `--service-account-issuer=${server}`,
      '--service-account-key-file=accounts.key',
      '--service-account-signing-key-file=accounts.key',
      ...(this.#isOld ? ['--insecure-port=0'] : []),
      ...(this.#isOld && !providers ? [] : [`--encryption-provider-config=${this.encryptionConfig}`]),
    ]);
    await eventually(() => this.kubectl('get --raw /readyz')).catch((cause: unknown) => {
      throw new Error(readFileSync(join(this.#directory, 'kube-apiserver.log'), 'utf8').slice(-2000), { cause });
    });
  }

  /** Does nothing if the controllers are already running. */
  startControllers(): void {
    if (this.#hasControllers) return;
    this.#hasControllers = true;
    this.#start('kube-controller-manager', [
      '--kubeconfig=kubeconfig',
      '--secure-port=0',
      '--leader-elect=false',
      ...(this.#isOld
        ? ['--port=0', '--controllers=*,-nodelifecycle']
        : ['--controllers=*,-node-lifecycle-controller']),
      '--flex-volume-plugin-dir=flex',
      '--root-ca-file=ca.crt',
      '--service-account-private-key-file=accounts.key',
      '--pvclaimbinder-sync-period=1s',
      '--kube-api-qps=200',
    ]);
  }

  /** Returns stdout. Throws if kubectl fails, as it does when one object is rejected. */
  kubectl(line: string, input = ''): Promise<string> {
    return this.run(join(this.#programs, 'kubectl'), line, input);
  }

  /** The environment variables that let a shell find kubectl, and let kubectl find this cluster. */
  get env(): Record<string, string> {
    return {
      HOME: this.#directory,
      KUBECONFIG: join(this.#directory, 'kubeconfig'),
      PATH: `${this.#programs}:${process.env.PATH}`,
      ...WITHOUT_CLOUD,
    };
  }

  /** Like `kubectl`, but runs another program. */
  async run(program: string, line: string, input = ''): Promise<string> {
    const { exitCode, stdout, stderr } = await run({
      argv: [program, ...wordsOf(line)],
      cwd: this.#directory,
      env: this.env,
      stdin: { text: input },
      timeoutMs: 150_000,
    });
    if (exitCode !== 0) throw new Error(`${program} ${line}: ${stderr.toString()}`);
    return stdout.toString();
  }

  async stop(): Promise<void> {
    await Promise.all(this.#children.filter((child) => child.kill('SIGKILL')).map((child) => once(child, 'exit')));
  }

  #start(program: string, flags: readonly string[]): void {
    const log = openSync(join(this.#directory, `${program}.log`), 'a');
    const child = spawn(join(this.#programs, program), ['--bind-address=127.0.0.1', ...flags], {
      cwd: this.#directory,
      env: WITHOUT_CLOUD,
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    this.#children.push(child);
    process.once('exit', () => child.kill('SIGKILL'));
  }

  async #writeFiles(server: string, providers?: readonly object[]): Promise<void> {
    const authority = await issueAuthority('kubernetes');
    await writePair(this.#directory, 'api', await authority.issue({ commonName: 'api', hosts: ['127.0.0.1'] }));
    const token = randomBytes(16).toString('hex');
    const keys = [{ name: 'key1', secret: randomBytes(32).toString('base64') }];
    const files = {
      'ca.crt': authority.cert,
      'accounts.key': generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({
        type: 'pkcs1',
        format: 'pem',
      }),
      tokens: `${token},admin,1,system:masters\n`,
      'encryption.json': JSON.stringify({
        apiVersion: 'apiserver.config.k8s.io/v1',
        kind: 'EncryptionConfiguration',
        resources: [{ resources: ['secrets'], providers: providers ?? [{ secretbox: { keys } }] }],
      }),
      kubeconfig: JSON.stringify({
        'current-context': 'test',
        contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
        clusters: [{ name: 'test', cluster: { server, 'certificate-authority': 'ca.crt' } }],
        users: [{ name: 'admin', user: { token } }],
      }),
    };
    for (const [name, content] of Object.entries(files)) writeFileSync(join(this.#directory, name), content);
  }
}
