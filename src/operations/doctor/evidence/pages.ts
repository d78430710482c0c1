/** Reads the HTTP pages that a member serves beside gRPC. */
import { type JsonValue, parseJson } from '../../../base/text/parse-json.ts';
import { attempt } from '../../../base/index.ts';
import type { MetricsDependencies } from '../../cluster/index.ts';
import type { MemberMetrics } from './metrics.ts';

export interface Page {
  readonly url: string;
  readonly status: number;
  readonly json: JsonValue | undefined;
}

/**
 * Fetches an HTTP page from a member's client URL. If `--listen-client-http-urls` has moved HTTP away from the client
 * URL, tries the metrics URL. Returns undefined if neither URL answers.
 */
export async function readPage(
  { inspector, access }: MetricsDependencies,
  { state, metrics }: MemberMetrics,
  path: string,
): Promise<Page | undefined> {
  const get = (url: string, at: string) => inspector.page(url, at, access.requestTimeoutMs).catch(() => undefined);
  for (const url of new Set([state.endpoint, ...(metrics.error === undefined ? [metrics.url] : [])])) {
    // Check /version first. A metrics-only port answers 404 to every other path, which would look like a disabled API.
    const version = await get(url, '/version');
    if (version?.status !== 200) continue;
    const page = path === '/version' ? version : await get(url, path);
    return page && { url, status: page.status, json: attempt(() => parseJson(page.text)) };
  }
  return undefined;
}
