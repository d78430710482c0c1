import { type Advice, Deadline } from '../base/index.ts';
import { type ChannelOptions, GrpcError, OwnFailureCode, TransportFailure } from '../protocol/grpc/index.ts';
import type { AuthenticateRequest, AuthenticateResponse, Init } from '../protocol/wire/index.ts';
import type { CallBounds, Client } from './api.ts';
import { makeApis } from './apis.ts';
import { Balancer } from './endpoints/balancer.ts';
import { Callable, type Fail } from './callable.ts';
import { Caller } from './caller.ts';
import type { ClientConfig } from './config.ts';
import { readEndpoints } from './endpoints/endpoints.ts';
import { ClientError, type Explanation, type Obstacle } from './errors.ts';
import { DiagnosticContext, WaitingNotice } from './diagnostic-context.ts';
import type { MemberEndpoints } from './endpoints/member-endpoints.ts';
import type { Node } from './endpoints/node.ts';
import { type MakeNodes, nodeMaker } from './endpoints/node-maker.ts';
import type { StreamSettings } from './lasting-streams.ts';
import { within } from './pause.ts';
import { Token } from './token.ts';

/** Callbacks of the client, and functions that tests replace. All are optional. */
export interface ClientDeps extends StreamSettings {
  /** Cancels the first sign-in. */
  readonly signal?: AbortSignal;
  /** The maximum time for the extra requests that diagnose a failure. By default, they take up to about a second. */
  readonly diagnosisTimeoutMs?: number;
  /** How many attempts a call makes if the only endpoint keeps leading to a learner. See Caller.maxLearnerRefusals. */
  readonly learnerAttempts?: number;
  /** Called for each failed attempt of a call. */
  readonly debug?: (text: string) => void;
  /** Called when a connection, a call or a stream begins or ends. The text contains no secret. */
  readonly trace?: (text: string) => void;
  /**
   * Called with the reasons when no endpoint can be reached and a call keeps waiting. Called again only when the
   * reasons change, or after a connection was established in between.
   */
  readonly onRetry?: (explanations: readonly Explanation[]) => void;
  /**
   * Called with the reasons when a call without a deadline has waited five seconds, either for the client's first
   * connection or because every endpoint has a certificate error. There is one exception: if the client has never
   * connected, certificate errors fail the call instead.
   */
  readonly onLongWait?: (explanations: readonly Explanation[]) => void;
  /** Returns a hint for a call that has reached no endpoint. If nothing listens, it replaces the general hint. */
  readonly suggestion?: (obstacle: Obstacle, hasNoListener: boolean) => Promise<Advice | undefined>;
  /** Called when a connection has been established or has ended. */
  readonly onConnectivity?: () => void;
  /**
   * Creates the connection instead of opening a socket, e.g. to a server in this process. If it returns undefined, a
   * socket is opened.
   */
  readonly connect?: ChannelOptions['connect'];
  /** Returns a random number, 0 <= n < 1, that selects the first endpoint to try. */
  readonly random?: () => number;
}

/**
 * Creates a client. It connects at the first call, or at once if it must request a token for a user.
 * @throws ClientError of kind `config` or `construction`
 */
export async function openClient(config: ClientConfig, deps: ClientDeps = {}): Promise<Client> {
  const tls = config.tls && (await loadTls(config.tls));
  for (const warning of tls?.warnings ?? []) deps.warn?.(warning);
  const endpoints = readEndpoints(config.endpoints, config.tls !== undefined);
  const makeNodes = nodeMaker(config, tls?.options ?? {}, {
    ...(deps.connect && { connect: deps.connect }),
    trace: deps.trace,
    onConnectivity() {
      if (balancer.nodes.some(({ isConnected }) => isConnected)) balancer.noteConnection();
      deps.onConnectivity?.();
    },
  });
  const nodes = await makeNodes(endpoints);
  const situation = new DiagnosticContext(config, endpoints, {
    get nodes() {
      return balancer.nodes;
    },
    successes: () => caller.successes,
    metadata: () => caller.metadata(),
    reach: async (clientUrls) => makeNodes(readEndpoints(clientUrls, config.tls !== undefined)),
  });
  const notify = deps.onRetry && new WaitingNotice(situation, deps.onRetry);
  const prepared = await config.tunnel?.prepare(nodes.map(({ endpoint }) => endpoint.address));
  const { onLongWait } = deps;
  const balancer: Balancer = new Balancer(nodes, prepared ?? firstOf(nodes, config, deps.random ?? Math.random), {
    roundFailed: () => void notify?.update(),
    givesUpIfRefused: config.givesUpIfRefused,
    connected: () => notify?.reset(),
    longWait: onLongWait && (() => void new WaitingNotice(situation, onLongWait).update()),
  });
  const token: Token = new Token(config, async (request, bounds) => authenticate(caller, request, bounds));
  const caller: Caller = new Caller(balancer, token, deps.debug ?? (() => undefined), deps.learnerAttempts);
  const fail = failureExplainer(caller, situation, deps);
  const dialBounds = (): CallBounds => ({
    deadline: dialDeadline(config),
    ...(deps.signal && { signal: deps.signal }),
  });
  try {
    if (token.isRenewable) {
      const isEnabled = await token.signIn(dialBounds());
      if (!isEnabled) deps.warn?.('authentication is not enabled on the server: --user is ignored');
    } else if (config.connectsAtOnce === true && config.dialTimeoutMs > 0)
      await firstConnection(balancer, dialBounds());
  } catch (error) {
    const failure = await fail(error, { deadline: dialDeadline(config) });
    balancer.close();
    throw failure instanceof ClientError ? failure.wrap(failure.message, 'construction') : failure;
  }
  const callable = new Callable(caller, fail);
  return {
    ...makeApis(caller, fail, deps, Boolean(config.user || config.jwt || tls?.options.cert)),
    unary: (method, request, bounds) => callable.unary(method, request, bounds),
    ...endpointsApi(balancer, caller, makeNodes, fail),
    authToken: () => token.issued,
    endpoints: config.endpoints,
    close: () => balancer.close(),
  };
}

const isAccepted = ({ failure }: Node): boolean =>
  failure instanceof TransportFailure && failure.phase === 'http2' && failure.code === OwnFailureCode.NoAnswer;

/** The old client takes a connection as made before the server has sent anything, so a slow member is no failure. */
async function firstConnection(balancer: Balancer, bounds: CallBounds): Promise<void> {
  await balancer.ready(bounds).catch((error: unknown) => {
    if (!balancer.nodes.some(isAccepted)) throw error;
  });
}

async function loadTls(files: NonNullable<ClientConfig['tls']>) {
  const { readTls } = await import('./tls/tls.ts');
  return readTls(files);
}

/** Returns the function that converts the gRPC error of a call to a ClientError with causes and hints. */
function failureExplainer(caller: Caller, situation: DiagnosticContext, deps: ClientDeps): Fail {
  return async (error, bounds, rpc, attempts) => {
    if (!(error instanceof GrpcError)) return error;
    const { askRevisions, explainCall, hasNoListener, mayLackQuorum, withPeerPorts } = await import(
      './explain/index.ts'
    );
    const diagnose = async () => {
      const quorum = mayLackQuorum(error) ? await situation.quorum() : undefined;
      return { ...(await withPeerPorts(situation.now())), quorum, ...(await askRevisions(error, caller)) };
    };
    const deadline = Deadline.after(deps.diagnosisTimeoutMs ?? Number.POSITIVE_INFINITY);
    const isWanted = !bounds.signal?.aborted && !caller.isClosed;
    const found = isWanted ? await ifInTime(diagnose(), { ...bounds, deadline }) : undefined;
    const known = { ...(found ?? situation.now()), rpc, attempts: attempts?.failures };
    const failure = explainCall(error, bounds, known);
    if (!failure.obstacle || !isWanted) return failure;
    const isRefused = hasNoListener(known);
    return failure.withHint(await deps.suggestion?.(failure.obstacle, isRefused), isRefused);
  };
}

function endpointsApi(
  balancer: Balancer,
  caller: Caller,
  makeNodes: MakeNodes,
  fail: Fail,
): Pick<Client, 'connectivity' | 'syncEndpoints'> {
  let members: MemberEndpoints | undefined;
  return {
    connectivity: () => ({
      endpoints: balancer.nodes.map(({ endpoint }) => endpoint.text),
      connected: [balancer.next, ...balancer.nodes].find(({ isConnected }) => isConnected)?.endpoint.text,
    }),
    async syncEndpoints() {
      const module = await import('./endpoints/member-endpoints.ts');
      members ??= new module.MemberEndpoints(balancer, caller, makeNodes);
      await members.sync().catch(async (error: unknown) => Promise.reject(await fail(error, {})));
    },
  };
}

const ifInTime = <T>(work: Promise<T>, bounds: CallBounds): Promise<T | undefined> =>
  within(work, bounds).catch(() => undefined);

function firstOf(nodes: readonly Node[], { preferredEndpoint }: ClientConfig, random: () => number): number {
  const preferred = nodes.findIndex(({ endpoint }) => endpoint.text === preferredEndpoint);
  return preferred < 0 ? Math.floor(random() * nodes.length) : preferred;
}

async function authenticate(
  caller: Caller,
  request: Init<AuthenticateRequest>,
  bounds: CallBounds,
): Promise<AuthenticateResponse> {
  const { auth } = await import('../protocol/wire/services/auth.ts');
  return caller.unary(auth.authenticate, request, bounds);
}

const dialDeadline = ({ dialTimeoutMs, dialTimeoutSource = 'dial-timeout' }: ClientConfig): Deadline =>
  dialTimeoutMs > 0 ? Deadline.after(dialTimeoutMs, dialTimeoutSource) : Deadline.never;
