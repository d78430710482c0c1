/** Connects to etcd as the node's API server does: at its URLs, and with its certificate files. */
import { attempt, Deadline, PROBE_NAME, onRelease } from '../../../base/index.ts';
import { type ClientConfig, ClientError, openClient, type TlsFiles } from '../../../client/index.ts';
import { acceptsConnections } from '../../../client/inspect/index.ts';
import { findApiServer, isInNodeNetwork } from '../../../host/machine/examine/index.ts';
import type { DoctorDependencies } from '../../../operations/doctor/index.ts';
import { standardChain, standardKey } from '../../../protocol/grpc/index.ts';

const CONNECT_TIMEOUT_MS = 1500;
/** The second attempt is longer, so that a busy machine gets no false alarm. */
const ATTEMPTS_MS = [500, 3000];
const DEFAULT_LIMITS = { keepAliveTimeMs: 30_000, keepAliveTimeoutMs: 10_000, maxRequestBytes: 0, maxReceiveBytes: 0 };

type ApiServer = NonNullable<ReturnType<typeof findApiServer>>;

/** Returns undefined if the node has no API server, or if this process is in another network than the API server. */
export function apiServerTargets(root: string): DoctorDependencies['apiServer'] {
  const apiServer = attempt(() => (isInNodeNetwork(root) ? findApiServer(root) : undefined));
  return (
    apiServer && {
      servers: apiServer.servers,
      acceptsConnections: (url) => acceptsConnections(url, CONNECT_TIMEOUT_MS),
      refusal: (url) => refusalAt(url, apiServer),
    }
  );
}

/** @throws FileError */
function tlsOf({ pair, caFile, files }: ApiServer, url: string): { tls?: TlsFiles } {
  if (pair === undefined && caFile === undefined && !url.startsWith('https:')) return {};
  const loaded = {
    defaultSni: PROBE_NAME,
    ...(pair && { cert: standardChain(files.read(pair.cert)), key: standardKey(files.read(pair.key)) }),
    ...(caFile !== undefined && { ca: standardChain(files.read(caFile)) }),
  };
  return {
    tls: {
      certFile: pair?.cert ?? '',
      keyFile: pair?.key ?? '',
      caFile: caFile ?? '',
      serverName: '',
      skipVerify: false,
      loaded,
    },
  };
}

async function refusalAt(url: string, apiServer: ApiServer): Promise<string | undefined> {
  // Without the API server's files, a failure would say nothing about the API server.
  const files = url.startsWith('http:') ? {} : apiServer.areFilesKnown && attempt(() => tlsOf(apiServer, url));
  if (!files) return undefined;
  let refusal: string | undefined;
  for (const timeoutMs of ATTEMPTS_MS) {
    refusal = await tryOnce({ ...DEFAULT_LIMITS, ...files, endpoints: [url], dialTimeoutMs: timeoutMs });
    if (refusal === undefined) break;
  }
  return refusal;
}

/** Stops at the first connection that fails, because etcd logs each of them. */
async function tryOnce(config: ClientConfig): Promise<string | undefined> {
  const failed = new AbortController();
  let refusal: string | undefined;
  const client = await openClient(config, {
    onRetry([first]) {
      refusal = first?.cause;
      failed.abort();
    },
  });
  using _client = onRelease(() => client.close());
  try {
    await client.cluster.memberList(
      { linearizable: false },
      { deadline: Deadline.after(config.dialTimeoutMs), signal: failed.signal },
    );
    return undefined;
  } catch (error) {
    // Any answer shows that the connection works.
    if (!(error instanceof ClientError) || error.obstacle === undefined) return undefined;
    return refusal ?? error.explanations[0]?.cause ?? error.message;
  }
}
