// oxlint-disable-next-line no-restricted-imports -- the sandbox's data is meant to be temporary
import { tmpdir } from 'node:os';
import { resolve as resolvePath } from 'node:path';
import {
  type Detail,
  detailsOf,
  etcdctl,
  explained,
  hint,
  isError,
  isPowerShell,
  type Message,
  onRelease,
  shellWord,
  warning,
  whenAborted,
} from '../../base/index.ts';
import { counted } from '../../base/text/plural.ts';
import type { RunningSandbox, SandboxOptions } from '../../embed/sandbox/index.ts';
import { chooseBackup } from '../command-parts/backup-folder.ts';
import { guardFlags } from '../command-parts/guard-flags.ts';
import { identityFlag } from '../command-parts/lock-flags.ts';
import { mappingFlags } from '../command-parts/mapping-flags.ts';
import { orInterrupted } from '../command-parts/interruptible.ts';
import { type AnyCommand, defineCommand } from '../program/command.ts';
import type { Context } from '../program/context.ts';
import { badArgs, CliError, commandError } from '../errors/errors.ts';
import { ExitCode, interruptExitCode } from '../errors/exit-codes.ts';
import { bool, credentialFile, filePath, type FlagValues, int, singleString } from '../flags/index.ts';
import { exampleText } from '../io/adviser.ts';
import type { ChildExit, ChildOptions } from '../io/io.ts';
import { hasShell, prepareShell } from './sandbox-shell.ts';

const flags = {
  size: int(1, 'number of members'),
  port: int(0, 'port of the first member; the others use the next ones (0: any free ports)'),
  dataDir: filePath('directory to keep the data in (default: in memory)', { empty: 'ignored' }),
  data: singleString('start with the keys of this snapshot, data directory, or file that import reads', {
    completes: 'files',
    empty: 'refused',
  }),
  ...mappingFlags('with --data: '),
  allowPartialNames: guardFlags.allowPartialNames,
  ...identityFlag,
  tls: bool(false, 'use TLS, with certificates like those of kubeadm'),
  clientCertAuth: bool(true, 'with --tls: require a certificate of every client'),
  tlsCa: credentialFile('use TLS with your own certificates; this is their CA file', { empty: 'ignored' }),
  tlsCert: credentialFile("with --tls-ca: the members' certificate", { empty: 'ignored' }),
  tlsKey: credentialFile("with --tls-ca: the members' key", { empty: 'ignored' }),
  tlsClientCert: credentialFile(
    'with --tls-ca: require client certificates, and put this certificate in ETCDCTL_CERT',
    { empty: 'ignored' },
  ),
  tlsClientKey: credentialFile('the key of --tls-client-cert', { empty: 'ignored' }),
  auth: bool(
    false,
    'enable authentication, with a user root (the default for a snapshot, a data directory and Kubernetes Secrets)',
  ),
} as const;

/** Returns the flags that a command line lacks to demand a certificate of every client. */
function flagsForCertificates({ tls, certificates, clientCertAuth = true }: SandboxOptions): string[] {
  if (!tls) return ['--tls'];
  const files = certificates && !certificates.client ? ['--tls-client-cert=FILE', '--tls-client-key=FILE'] : [];
  return clientCertAuth ? files : [...files, '--client-cert-auth=true'];
}

/** Kept data has its authentication until `--auth=false` ends it, so certificates alone would not replace the login. */
function defaultAuthNote(options: SandboxOptions): Message {
  const endsLogin = options.dataDir === undefined ? [] : ['--auth=false'];
  const lacking = flagsForCertificates(options);
  const forCertificates = [...lacking, ...endsLogin].join(' ');
  const forEveryone = lacking.length > 0 ? '. To let every account of this host read the keys, give --auth=false' : '';
  return explained('sandbox: the keys are from a real cluster, so clients need the login in ETCDCTL_USER', [
    hint`for client certificates instead of a login, give ${forCertificates}${forEveryone}`,
  ]);
}

const LARGEST_SIZE = 9;
const LARGEST_PORT = 65_535;

interface Options {
  readonly cluster: SandboxOptions;
  /** The command to run. If empty: a shell if stdin is a terminal, otherwise none. */
  readonly exec: readonly string[];
}

/** Starts the embedded cluster. Tests replace it with a fake. */
export type StartSandbox = (options: SandboxOptions, signal: AbortSignal) => Promise<RunningSandbox>;

// Loaded lazily: the server code is many times larger than the client, and only this command uses it.
const startReal: StartSandbox = async (options, signal) => {
  const { startSandbox } = await import('../../embed/sandbox/index.ts');
  return startSandbox(options, signal);
};

async function run(
  context: Pick<Context, 'io' | 'report' | 'inform'>,
  { cluster, exec }: Options,
  start: StartSandbox,
): Promise<number> {
  const { io } = context;
  const interrupted = io.interrupts();
  const sandbox = await orInterrupted(interrupted, () => started(() => start(cluster, interrupted)));
  try {
    for (const each of sandbox.warnings ?? []) context.report(each);
    if (sandbox.hasDefaultAuth) context.report(defaultAuthNote(cluster));
    if (exec.length === 0 && io.stdin.isTty) {
      if (hasShell(io.env)) return await runShell(context, cluster, sandbox, interrupted);
      context.report(warning`SHELL is not set and /bin/sh does not exist, so the cluster runs without a shell`);
    }
    const text = introduction(cluster, sandbox, exec);
    // Without a command, users need this text to find the cluster. A command gets the endpoints from its environment.
    if (exec.length === 0) context.report(text);
    else context.inform(text);
    // A signal is the normal end only of a sandbox without a command.
    if (interrupted.aborted) return exec.length > 0 ? interruptExitCode(interrupted) : ExitCode.Success;
    if (exec.length > 0)
      return exitCodeOf(await runInside(context, exec, { env: sandbox.env }, interrupted), shellHint(exec));
    await whenAborted(interrupted);
    return ExitCode.Success;
  } finally {
    await sandbox.stop();
  }
}

async function runShell(
  context: Pick<Context, 'io' | 'report' | 'inform'>,
  { size, dataDir }: SandboxOptions,
  sandbox: RunningSandbox,
  interrupted: AbortSignal,
): Promise<number> {
  if (interrupted.aborted) return ExitCode.Success;
  const shell = prepareShell(context.io.env, sandbox);
  const data = dataDir === undefined ? 'in memory' : `in ${dataDir}`;
  const title = `sandbox: a temporary cluster of ${counted(size, 'member')}, with its data ${data}`;
  context.inform(explained(title, [...sandbox.endpoints.map((url) => `endpoint: ${url}`), ...shell.banner]));
  const options = { env: { ...sandbox.env, ...shell.env }, prefersOwnTools: true };
  using _shell = onRelease(() => shell.remove());
  const code = exitCodeOf(await runInside(context, shell.command, options, interrupted));
  context.inform(`You have left the sandbox. Its data ${dataDir === undefined ? 'is gone' : `stays in ${dataDir}`}.`);
  return code;
}

/** `--data` is read by the code of import and snapshot get, whose hints name the flags of those commands. */
const FLAGS_OF_READERS = /--(skip-hash-check|max-request-bytes|expired-leases)\b/;

async function started(start: () => Promise<RunningSandbox>): Promise<RunningSandbox> {
  try {
    return await start();
  } catch (error) {
    if (!isError(error)) throw error;
    const { logLines = [] }: { logLines?: string[] } = Object(error.cause);
    const fix = /address already in use/i.test(error.message)
      ? [hint`choose another --port, or leave it out to use free ports`]
      : [];
    const details = detailsOf(error).filter(({ text }) => !FLAGS_OF_READERS.test(exampleText(text)));
    throw commandError(error.message, [...logLines, ...details, ...fix], error);
  }
}

/** Runs a command with etcdctl's variables set to this cluster. Forwards SIGTERM to the command. */
function runInside(
  context: Pick<Context, 'io' | 'report'>,
  command: readonly string[],
  options: Pick<ChildOptions, 'env' | 'prefersOwnTools'>,
  interrupted: AbortSignal,
): Promise<ChildExit> {
  const terminate = new AbortController();
  // SIGINT is not forwarded: on a terminal, Ctrl-C sends it to the command directly.
  interrupted.addEventListener('abort', () => {
    if (interrupted.reason === 'SIGTERM') terminate.abort();
  });
  const withTools = { onFailure: (problem: Message) => context.report(problem) };
  return context.io.runChild(command, { ...options, stdin: 'inherit', withTools, terminate: terminate.signal });
}

const SIGNAL_EXIT = 128;
const NOT_FOUND = 127;
const NOT_EXECUTABLE = 126;

/** Returns a hint if the program's name looks like a line for a shell. The hint does not repeat the line's secrets. */
function shellHint([program = '']: readonly string[]): Detail[] {
  if (!/[\s;&|<>$]|^\w+=|^(cd|export|source)$/.test(program)) return [];
  const shell = isPowerShell() ? 'cmd /c' : 'sh -c';
  return [hint`the command runs without a shell. For a shell's syntax, write ${shell} 'COMMANDS' after --`];
}

/**
 * Returns the exit code that a shell would return.
 * @param hints the hints for a command that could not start
 */
function exitCodeOf(exit: ChildExit, hints: readonly Detail[] = []): number {
  const { code, signalNumber, startError, startHints = [] } = exit;
  if (startError !== undefined) {
    throw new CliError(
      /permission denied|exec format error/.test(startError) ? NOT_EXECUTABLE : NOT_FOUND,
      startError,
      { details: [...startHints, ...hints] },
    );
  }
  return signalNumber === undefined ? code : SIGNAL_EXIT + signalNumber;
}

function introduction(
  { size, dataDir }: SandboxOptions,
  { endpoints, envFile }: RunningSandbox,
  command: readonly string[],
): string {
  const what = `sandbox: ${size === 1 ? 'a member' : `${size} members`} in this process, for trying things on this machine`;
  const where = `${what}; data ${dataDir === undefined ? 'in memory' : `in ${dataDir}`}`;
  const lines = [where, `  endpoints: ${endpoints.join(',')}`];
  if (command.length === 0)
    lines.push(
      `  in ${isPowerShell() ? 'PowerShell' : 'a shell'}: . ${shellWord(envFile)}`,
      '  ends with Ctrl-C or SIGTERM',
    );
  return lines.join('\n');
}

function tlsOf(
  given: Omit<
    FlagValues<typeof flags>,
    'size' | 'port' | 'dataDir' | 'data' | keyof ReturnType<typeof mappingFlags> | 'allowPartialNames' | 'auth'
  >,
): Pick<SandboxOptions, 'tls' | 'certificates' | 'clientCertAuth'> {
  const { tls, clientCertAuth, tlsCa, tlsCert, tlsKey, tlsClientCert, tlsClientKey } = given;
  if (![tlsCa, tlsCert, tlsKey, tlsClientCert, tlsClientKey].some(Boolean)) {
    if (!clientCertAuth && !tls) throw badArgs('--client-cert-auth=false needs --tls');
    return { tls, ...(!clientCertAuth && { clientCertAuth }) };
  }
  if (!tlsCa || !tlsCert || !tlsKey) throw badArgs('certificates of your own need --tls-ca, --tls-cert and --tls-key');
  if (!tlsClientCert !== !tlsClientKey) throw badArgs('--tls-client-cert and --tls-client-key must be given together');
  if (tlsClientCert && !clientCertAuth) throw badArgs('--tls-client-cert cannot be used with --client-cert-auth=false');
  // The paths are made absolute, because the command may change its working directory.
  const client = tlsClientCert && { client: { cert: resolvePath(tlsClientCert), key: resolvePath(tlsClientKey) } };
  const own = { ca: resolvePath(tlsCa), cert: resolvePath(tlsCert), key: resolvePath(tlsKey) };
  return { tls: true, certificates: { ...own, ...client }, ...(!clientCertAuth && { clientCertAuth }) };
}

/** @param start tests pass a fake cluster */
export const sandboxCommand = (start: StartSandbox): AnyCommand =>
  defineCommand({
    usage: '[-- command [arg1 arg2 ...]]',
    flags,
    offline: true,
    options: (
      { size, port, dataDir, data, flatten, fromPrefix, toPrefix, allowPartialNames, auth, ...tls },
      { args, argsBeforeDash, given },
    ): Options => {
      if (args.length > 0 && argsBeforeDash !== 0) {
        throw badArgs(
          `sandbox command takes the command to run after --, as in: ${exampleText(etcdctl`sandbox -- npm test`)}`,
        );
      }
      if (argsBeforeDash === 0 && !args[0]) {
        const fix = hint`if the command comes from a variable, check that the variable is set`;
        throw badArgs('the command after -- is missing', [fix]);
      }
      if (size < 1 || size > LARGEST_SIZE) throw badArgs(`invalid --size ${size}: must be 1 to ${LARGEST_SIZE}`);
      if (port < 0 || (port > 0 && port + size - 1 > LARGEST_PORT)) {
        throw badArgs(`invalid --port ${port}: must be 0 to ${LARGEST_PORT - size + 1}`);
      }
      const mapping = {
        ...(flatten && { flatten }),
        ...(fromPrefix !== '' && { fromPrefix }),
        ...(given.has('toPrefix') && { toPrefix }),
      };
      if (data === '' && Object.keys(mapping).length > 0)
        throw badArgs('--flatten, --from-prefix and --to-prefix need --data');
      return {
        cluster: {
          size,
          port,
          dataDir: dataDir || undefined,
          ...(data !== '' && { data, ...mapping, allowPartialNames }),
          ...tlsOf(tls),
          ...(given.has('auth') && { auth }),
          tmpDir: tmpdir(),
        },
        exec: args,
      };
    },
    async run(context, { cluster, exec }) {
      const chosen = typeof cluster.data === 'string' && {
        data: await chooseBackup(context, cluster.data),
        identity: context.identity,
      };
      return run(context, { cluster: { ...cluster, ...chosen }, exec }, start);
    },
  });

export const command = sandboxCommand(startReal);
