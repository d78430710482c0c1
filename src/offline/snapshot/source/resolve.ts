import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';

import { type LogSink, quote, sleep } from '../../../base/index.ts';
import type { GoUrl } from '../../../base/go/url.ts';
import { splitHostPort } from '../../../base/etcd/peer-urls.ts';

const RETRY_MS = 1000;
const TIMEOUT_MS = 30_000;
const MAX_PORT = 65_535;

/** DNS lookups and delays. Tests replace them. */
export interface Resolver {
  /** Returns the first address of a host name; rejects if there is none. */
  lookup(host: string): Promise<string>;
  sleep(ms: number): Promise<void>;
  readonly log: LogSink;
}

export const systemResolver = (log: LogSink, signal?: AbortSignal): Resolver => ({
  lookup: async (host) => (await lookup(host)).address,
  sleep: async (ms) => {
    await sleep(ms, signal);
    signal?.throwIfAborted();
  },
  log,
});

/** A host name could not be resolved in time. */
export class ResolveError extends Error {
  override readonly name = 'ResolveError';
}

/**
 * Returns the `ip:port` of a URL's host, or undefined if there is nothing to resolve. The DNS record may not exist
 * before its member has been set up, so this retries for 30 seconds, with a warning each time.
 * @throws ResolveError
 */
export async function resolveHost(url: GoUrl, resolver: Resolver): Promise<string | undefined> {
  if (url.scheme === 'unix' || url.scheme === 'unixs') return undefined;
  const { host, port } = splitHostPort(url.host) ?? { host: url.host, port: '' };
  if (host === 'localhost') return undefined;
  if (Number(port) > MAX_PORT) throw failed(url, `address ${port}: invalid port`);
  const suffix = `:${Number(port)}`;
  if (isIP(host)) return join(host, suffix);
  for (let waitedMs = 0; ; waitedMs += RETRY_MS) {
    try {
      return join(await resolver.lookup(host), suffix);
    } catch {
      const reason = `lookup ${host}: no such host`;
      const fields = { url: url.text, host: url.host, 'retry-interval': '1s', error: reason };
      if (waitedMs >= TIMEOUT_MS) {
        resolver.log({ level: 'warn', message: 'failed to resolve URL Host; returning', fields });
        throw failed(url, reason);
      }
      resolver.log({ level: 'warn', message: 'failed to resolve URL Host', fields });
      await resolver.sleep(RETRY_MS);
    }
  }
}

const join = (ip: string, suffix: string): string => (ip.includes(':') ? `[${ip}]` : ip) + suffix;

const failed = (url: GoUrl, reason: string): ResolveError =>
  new ResolveError(`failed to resolve ${quote(url.text)} (${reason})`);
