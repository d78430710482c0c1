/**
 * Finds a member's metrics. A URL may lead to another server, so metrics are accepted only if they carry the member's
 * ID.
 */
import { messageOf } from '../../base/index.ts';
import { withoutPassword } from '../../base/etcd/endpoint-passwords.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { withoutScheme } from '../../base/etcd/member-urls.ts';
import { HttpRequestError } from '../../client/index.ts';
import type { Sample } from '../../client/inspect/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import type { Inspector } from './inspector.ts';

export interface MetricsDependencies {
  readonly access: ClusterAccess;
  readonly inspector: Inspector;
}

export interface FoundMetrics {
  readonly url: string;
  readonly samples: readonly Sample[];
  readonly error?: undefined;
}

export interface MissingMetrics {
  readonly samples?: undefined;
  readonly error: string;
  /** True if no reachable URL serves the metrics. False if a URL that should serve them failed or timed out. */
  readonly isRuledOut: boolean;
  /** The usual URLs that have neither accepted nor refused a connection, so that they may have the metrics. */
  readonly blocked?: readonly string[];
}

/** A member, and the endpoint at which it has answered. */
interface Source {
  readonly endpoint: string;
  readonly member?: { readonly clientURLs: readonly string[] };
  readonly status: { readonly header?: { readonly member_id: bigint } | undefined };
}

/**
 * How often to fetch the metrics to reach the wanted member. Behind a load balancer, each connection may lead to
 * another member.
 */
const MAX_ATTEMPTS = 12;

class ForeignMetricsError extends Error {}

/** Tries `--metrics-urls`, the URLs in the member's flags, its endpoint, and then the usual ports at each of its addresses. */
export async function findMetrics(
  { access, inspector }: MetricsDependencies,
  { endpoint, status, member }: Source,
  timeoutMs: number = access.requestTimeoutMs,
): Promise<FoundMetrics | MissingMetrics> {
  const id = status.header?.member_id ?? 0n;
  const failures = new Map<string, unknown>();
  const first = (urls: readonly string[], attempts: number): Promise<FoundMetrics | undefined> =>
    Promise.any(
      urls
        .filter((url) => !failures.has(url))
        .map(async (url) => {
          try {
            return { url, samples: await readMetricsOf(inspector, id, url, timeoutMs, attempts, url === endpoint) };
          } catch (error) {
            failures.set(url, error);
            throw error;
          }
        }),
    ).catch(() => undefined);
  const given = inspector.metricsUrls.filter((url) => url !== endpoint);
  const { declared, usual } = await inspector.likelyMetricsUrls(endpoint);
  let found = (await first(given, 1)) ?? (await first(declared, 1)) ?? (await first([endpoint], MAX_ATTEMPTS));
  for (const urls of usual) found ??= await first(urls, 1);
  // A member that was slow at its advertised URL has answered at another address, where its metrics need not be.
  const advertised = (member?.clientURLs ?? []).filter((url) => withoutScheme(url) !== withoutScheme(endpoint));
  for (const url of found === undefined ? advertised : []) {
    const likely = await inspector.likelyMetricsUrls(url);
    for (const urls of likely.usual) found ??= await first(urls, 1);
  }
  if (found !== undefined) return found;
  const broken = given.find((url) => !(failures.get(url) instanceof ForeignMetricsError));
  if (broken !== undefined)
    return {
      error: `${withoutPassword(broken)}: ${messageOf(failures.get(broken))}`,
      isRuledOut: false,
    };
  const failure = failures.get(endpoint);
  // A gRPC proxy forwards a member's metrics, and answers with status 500 if that member is down.
  const isPassing = failure instanceof HttpRequestError && (failure.reason === 'timeout' || failure.reason === 500);
  if (isPassing) return { error: messageOf(failure), isRuledOut: false };
  const timedOut = (wasConnected: boolean): string[] =>
    [...failures].flatMap(([url, error]) =>
      error instanceof HttpRequestError && error.reason === 'timeout' && error.wasConnected === wasConnected ? url : [],
    );
  const [slow] = timedOut(true);
  if (slow !== undefined) return { error: `${slow}: ${messageOf(failures.get(slow))}`, isRuledOut: false };
  const blocked = timedOut(false);
  return { error: messageOf(failure), isRuledOut: true, ...(blocked.length > 0 && { blocked }) };
}

/**
 * Reads the metrics of one member at a URL.
 * @param acceptsNoId whether to accept metrics without a member ID, which etcd only includes since 3.3.10
 * @throws Error if the metrics cannot be read, or come from another server in every attempt
 */
export async function readMetricsOf(
  inspector: Inspector,
  id: bigint,
  url: string,
  timeoutMs: number,
  attempts: number = MAX_ATTEMPTS,
  acceptsNoId: boolean = true,
): Promise<readonly Sample[]> {
  for (let attempt = 1; ; attempt++) {
    const samples = await inspector.metrics(url, timeoutMs);
    const served = samples.find(({ name }) => name === 'etcd_server_id')?.labels.get('server_id');
    if (served === formatId(id)) return samples;
    if (served === undefined) {
      // The gRPC proxy of etcd 3.3 serves the same metric names as a member, but with the value 0.
      const isProxy = samples.some(({ name, value }) => name === 'etcd_server_quota_backend_bytes' && value === 0);
      if (acceptsNoId && !isProxy) return samples;
      throw new Error('the metrics at that URL do not belong to an etcd member');
    }
    if (attempt >= attempts) throw new ForeignMetricsError('the metrics at that URL belong to another member');
  }
}
