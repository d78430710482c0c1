import { attempt, hint, messageOf, printable, type Warning, warning } from '../../../base/index.ts';
import { addressOf, isLoopback } from '../../../base/etcd/member-urls.ts';
import { OperationError } from '../../../base/operation-error.ts';
import type { DefinitionAdvice } from '../../../ecosystem/upgrade/index.ts';
import { adviceFor } from './advice.ts';
import { authorityFile, clientPair, filesBesidePlainUrl, serverCertificate } from './certificates.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import { type Difference, differenceText, fileOf, givenValueOf } from '../facts/index.ts';
import { differencesOf, editedConfig } from './differences.ts';
import { type Distribution, recordOf } from '../../../ecosystem/distributions/index.ts';
import { containerNameOf, nameOf } from '../find/candidate.ts';
import { candidatesOf, choose, type Search } from '../find/choose.ts';
import { NamedFiles } from '../files/named-files.ts';
import { isDenied } from '../files/node-root.ts';
import { type Reach, reachOf } from './reach.ts';
import { advertisedUrls, clientUrl, metricsUrls } from './urls.ts';
import type { NodeUser } from '../files/users.ts';
import { usualConnection } from './usual-files.ts';
import type { NodeConnection } from './connection.ts';
import type { Candidate, Container, Supervisor } from '../supervisors/supervisor.ts';
import { supervisorOf } from '../supervisors/registry.ts';

/** The etcd member of this node. */
export interface LocalMember {
  readonly distribution: Distribution;
  /** The settings of its process. Undefined if it is stopped, and for k3s, which has etcd in its own process. */
  readonly running: MemberDefinition | undefined;
  readonly pid: string | undefined;
  /** When the search for its process began, in milliseconds since 1970. */
  readonly searchedMs: number;
  /** The directory that stands for the node's `/`; empty for this machine's. */
  readonly root: string;
  readonly supervisor: Supervisor;
  readonly container: Container | undefined;
  /** Whether it runs in another network namespace than this process. */
  readonly isIsolated: boolean;
  /** The URL at which this process reaches the member, if there is such a URL. */
  readonly clientUrl: string | undefined;
  /** Leads the addresses that only mean something to containers to the right container. */
  readonly redirects: Reach['redirects'];
  /** The settings in its manifest, unit or configuration file. k0s, kops and Bitnami's image have no such file. */
  readonly nextStart: MemberDefinition | undefined;
  /**
   * Why the manifest, unit or settings file of a running member cannot be read. The member's next start may fail for
   * the same reason.
   */
  readonly nextStartError: string | undefined;
  /**
   * The member's settings: `running` if it runs, otherwise `nextStart`. Undefined if only certificates were found, as
   * for a stopped member of k0s.
   */
  readonly definition: MemberDefinition | undefined;
  /** The settings that will change at the member's next start. Empty for a stopped member. */
  readonly differences: readonly Difference[];
  /**
   * Further manifests in the kubelet's folder that run the same member. The kubelet may start etcd from any of them.
   */
  readonly manifestCopies: readonly string[];
  /** The data directories of the node's other members, whether they run or not. */
  readonly otherDataDirs: readonly string[];
  /** The user as which etcd runs, or will run. */
  readonly user: NodeUser | undefined;
  /** Builds advice on how to change the member's settings. Undefined if neither `running` nor `nextStart` is known. */
  readonly advice: DefinitionAdvice | undefined;
  /** How to connect to the member. It may contain a password. */
  readonly connection: NodeConnection;
  readonly advertisedUrls: readonly string[];
  readonly peerCaFile: string | undefined;
  /** One line that says where the settings are from. */
  readonly summary: string;
  readonly warnings: readonly Warning[];
}

/** The process that looks for the member. */
interface Caller {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly userId: number | undefined;
}

/** The parts of a connection that the caller has set. They are not looked up on the node. */
type Given = NodeConnection & { readonly authJwtToken?: string };

/**
 * Finds this node's member, and how to connect to it. It only reads files: it runs no program and opens no connection.
 * @param withoutOverridden removes the parts of the found connection that `given` replaces, so that their files are not read
 * @throws {OperationError} unless there is exactly one member whose files can be read
 */
export function findLocalMember(
  caller: Caller,
  search: Search,
  given: Given = {},
  withoutOverridden = (found: NodeConnection): NodeConnection => found,
): LocalMember {
  const searchedMs = Date.now();
  let chosen: Candidate | undefined;
  try {
    const all = candidatesOf(search);
    chosen = choose(all, search);
    if (chosen === undefined) throw nothingFound(caller, search);
    const candidate = search.acceptsCertificates && chosen.error ? withUsualFiles(chosen, search.root) : chosen;
    if (candidate.error !== undefined) throw candidate.error;
    const { distribution, running, nextStart, pid, usual = {}, manifestCopies = [] } = candidate;
    const definition = running ?? nextStart;
    const differences =
      running === undefined
        ? []
        : [...(nextStart ? differencesOf(running, nextStart) : []), ...editedConfig(running, distribution)];
    const nextStartError = candidate.nextStartError === undefined ? undefined : messageOf(candidate.nextStartError);
    const reach = reachOf(candidate, all, search.root);
    const credentials = credentialsView(candidate);
    const whole =
      credentials === undefined
        ? usual
        : connectionOf(caller, { ...candidate, ...reach }, credentials, search.root, given);
    const connection = withoutOverridden(whole);
    for (const path of [connection.cacert, connection.cert, connection.key]) {
      if (path) (credentials?.files ?? new NamedFiles(search.root)).read(path);
    }
    const peerCaFile = credentials && fileOf(credentials, 'peer-trusted-ca-file');
    if (peerCaFile !== undefined) credentials?.files.check(peerCaFile);
    const others = all.filter((each) => each !== candidate && isAlternative(each, candidate));
    const flags = others.map((each) => `--local-member=${containerNameOf(each) ?? nameOf(each)}`);
    const also = flags.length === 0 ? '' : `; also here: ${flags.join(', ')}`;
    return {
      distribution,
      running,
      pid,
      searchedMs,
      root: search.root,
      supervisor: supervisorOf(candidate),
      container: candidate.container,
      isIsolated: reach.isIsolated,
      clientUrl:
        definition && attempt(() => clientUrl({ ...reach, definition, certificate: serverCertificate(definition) })),
      redirects: withoutGiven(reach.redirects, given.endpoints),
      nextStart,
      nextStartError,
      definition,
      differences,
      manifestCopies,
      otherDataDirs: all.flatMap((each) => (each !== candidate && (each.running ?? each.nextStart)?.dataDir) || []),
      user: definition?.user,
      advice: definition && adviceFor(distribution, nextStart ?? definition),
      connection,
      advertisedUrls: definition === undefined ? [] : advertisedUrls(definition),
      peerCaFile,
      summary: printable(`Local member: ${nameOf(candidate)}, ${originOf(candidate)}${also}`),
      warnings: warningsOf(candidate, differences).map((text) => warning`${printable(text)}`),
    };
  } catch (error) {
    throw error instanceof OperationError ? error : withHints(error, chosen);
  }
}

function warningsOf(candidate: Candidate, differences: readonly Difference[]): string[] {
  const { nextStart, nextStartError, manifestCopies = [] } = candidate;
  return [
    ...(candidate.warnings ?? []),
    ...(nextStart?.warnings ?? []),
    ...(nextStartError === undefined
      ? []
      : [`etcd runs, but its manifest or unit file cannot be read: ${messageOf(nextStartError)}`]),
    ...differences.map(differenceText),
    ...manifestCopies.map(
      (file) => `the kubelet also reads ${file}, and may start etcd from that copy: move it out of the folder`,
    ),
  ];
}

function withHints(error: unknown, chosen: Candidate | undefined): OperationError {
  const fix = isDenied(error)
    ? 'run as root'
    : 'give the connection with --endpoints=URLS, --cacert=FILE, --cert=FILE and --key=FILE';
  const log = chosen?.container?.logCommand;
  const details = [hint`${fix}`, ...(log ? [hint`to see the log of etcd's container: ${log}`] : [])];
  return new OperationError('unreadable-member', messageOf(error), { details, cause: error });
}

const isAlternative = ({ purpose, container }: Candidate, chosen: Candidate): boolean =>
  (purpose !== undefined && chosen.purpose === undefined) ||
  (container?.record !== undefined && container.record.state !== 'stopped');

/** An address of the node that the user has typed means what it says. */
function withoutGiven(redirects: Reach['redirects'], endpoints: readonly string[] = []): Reach['redirects'] {
  const typed = endpoints.flatMap((url) => addressOf(url) ?? []).filter(({ host }) => isLoopback(host));
  return (
    redirects && new Map([...redirects].filter(([key]) => !typed.some(({ host, port }) => key === `${host}:${port}`)))
  );
}

function withUsualFiles(failed: Candidate, root: string): Candidate {
  const { distribution, purpose, error } = failed;
  const usual = attempt(() => usualConnection(distribution, root));
  if (usual === undefined || purpose) return failed;
  return { distribution, source: usual.cert ?? '', usual, warnings: [messageOf(error)] };
}

function originOf({ running, nextStart, source, pid }: Candidate): string {
  const definition = running ?? nextStart;
  if (definition === undefined) return `without its manifest or unit file: from the defaults and ${source}`;
  const files = new Set([source, ...(nextStart ?? definition).settings.map(({ file }) => file)]);
  const process = running === undefined || running.source === source ? '' : ` and process ${pid}`;
  const data = definition.dataDir === undefined ? '' : `; data in ${definition.dataDir}`;
  return `from ${[...files].join(', ')}${process}${data}`;
}

const credentialFlags = /^((client-|peer-)?(cert|key)-file|(peer-)?(trusted-)?ca-file|client-cert-auth|auto-tls)$/;
const credentialVariables = /^(ETCDCTL_(CACERT|CERT|KEY|USER|PASSWORD)|ETCD_ROOT_PASSWORD(_FILE)?)$/;

/**
 * Chooses the settings from which certificates and passwords are taken: the running process's, or those in the member's
 * manifest or unit. If both name the same credentials, the manifest or unit is chosen, so that files are read with its
 * owner's permissions. A unit owned by root can then name a client certificate that etcd's own user cannot read.
 */
function credentialsView({ running, nextStart }: Candidate): MemberDefinition | undefined {
  if (running === undefined || nextStart === undefined) return running ?? nextStart;
  const flags = [...running.settings, ...nextStart.settings].filter(({ flag }) => credentialFlags.test(flag));
  const variables = [...running.env.keys(), ...nextStart.env.keys()].filter((name) => credentialVariables.test(name));
  const hasSameFile = (flag: string): boolean => fileOf(running, flag) === fileOf(nextStart, flag);
  const isUnchanged =
    flags.every(({ flag }) =>
      flag.endsWith('-file') ? hasSameFile(flag) : givenValueOf(running, flag) === givenValueOf(nextStart, flag),
    ) && variables.every((name) => running.env.get(name) === nextStart.env.get(name));
  return isUnchanged ? nextStart : running;
}

const nothingFound = ({ userId }: Caller, { root }: Search): OperationError =>
  new OperationError('no-member', `no etcd member was found ${root === '' ? 'on this machine' : `below ${root}`}`, {
    details: [
      'there is no static pod, service, Docker container or process of etcd, and no server of k3s or RKE2',
      ...(userId === undefined || userId === 0
        ? []
        : [hint`run as root, if processes of other users or Docker's files are hidden`]),
      hint`in a container, name the folder with the node's files: --local-root=/host`,
      hint`elsewhere, name the cluster with --endpoints=URLS, --cacert=FILE, --cert=FILE and --key=FILE`,
    ],
  });

/**
 * @param definition the settings from which certificates and passwords are taken. The addresses are also taken from
 * them, unless the member is running.
 */
function connectionOf(
  { env }: Caller,
  member: Candidate & Reach,
  definition: MemberDefinition,
  root: string,
  given: Given,
): NodeConnection {
  const { distribution, running, nextStart, isIsolated } = member;
  const vantage = { ...member, definition: running ?? definition, certificate: serverCertificate(definition) };
  const endpoints = given.endpoints ?? [clientUrl(vantage)];
  const metrics = metricsUrls(vantage);
  const hasTls = vantage.certificate !== undefined || fileOf(definition, 'cert-file') !== undefined;
  const usesTls = hasTls && endpoints.some((url) => !/^(http|unix):/.test(url));
  const cacert = usesTls && given.cacert === undefined ? authorityFile(definition, distribution, root) : undefined;
  // A Unix socket would switch to TLS if it got these files.
  const isPlain = hasTls && endpoints.every((url) => url.startsWith('http:'));
  const { hidesPassword, signs } = recordOf(distribution);
  // If root found a process of an unprivileged user, send the password from root's environment only inside Bitnami's
  // image. Elsewhere, any user could imitate Bitnami's etcd to obtain the password.
  const isInImage =
    !definition.files.isRestricted || (signs.variable !== undefined && env[signs.variable] !== undefined);
  const hasUser = given.user !== undefined || given.authJwtToken !== undefined;
  return {
    endpoints,
    ...(cacert !== undefined && { cacert }),
    ...(usesTls && given.cert === undefined && clientPair(definition, distribution, root)),
    ...(isPlain && filesBesidePlainUrl(definition, distribution, root)),
    // A start script may remove the password from etcd's process, but the container's settings still have it.
    ...(!hasUser && nextStart?.kind === 'container' && userOf(nextStart, {})),
    ...(!hasUser && userOf(definition, hidesPassword && !isIsolated && isInImage ? env : {})),
    ...(metrics.length > 0 && { metricsUrls: metrics }),
  };
}

/**
 * @param shell the caller's environment. Bitnami's image removes the password variables from etcd's process, but a
 * shell in its container has them.
 */
function userOf(definition: MemberDefinition, shell: Caller['env']): NodeConnection {
  const { env } = definition;
  const [user, password] = [env.get('ETCDCTL_USER'), env.get('ETCDCTL_PASSWORD')];
  if (user !== undefined) return { user, ...(password !== undefined && { password }) };
  const file = env.get('ETCD_ROOT_PASSWORD_FILE') ?? (shell['ETCD_ROOT_PASSWORD_FILE'] || undefined);
  const ofRoot =
    file === undefined
      ? (env.get('ETCD_ROOT_PASSWORD') ?? shell['ETCD_ROOT_PASSWORD'])
      : definition.files.readLines(definition.pathOf(file)).replace(/(?<!\n)\n+$/, '');
  return ofRoot ? { user: 'root', password: ofRoot } : {};
}
