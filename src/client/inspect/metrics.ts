import type { Reach } from '../config.ts';
import { readEndpoints } from '../endpoints/endpoints.ts';
import { HttpRequestError } from '../errors.ts';
import { type HttpAnswer, httpGet } from './http.ts';

/** One value of a metric: `name{label="value"} 1.5`. */
export interface Sample {
  readonly name: string;
  readonly labels: ReadonlyMap<string, string>;
  readonly value: number;
}

/**
 * The maximum size of a /metrics response. It is generous: even a member with many peers and clients returns only a few
 * hundred kB.
 */
const maxBytes = 16 * 1024 * 1024;

/**
 * Reads the metrics that a member serves at its client URL.
 * @throws Error if they are not served there, or not in time
 */
export const readMetrics = async (url: string, reach: Reach, timeoutMs: number): Promise<Sample[]> =>
  parseMetrics(await fetchMetrics(url, reach, timeoutMs));

/** Like `readMetrics`, without parsing them. */
export async function fetchMetrics(url: string, reach: Reach, timeoutMs: number): Promise<string> {
  const { status, text } = await fetchPage(url, '/metrics', reach, timeoutMs);
  if (status !== 200) throw new HttpRequestError(status);
  return text;
}

/** Gets a path at a member's URL. @throws Error if there is no complete answer in time */
export async function fetchPage(url: string, path: string, reach: Reach, timeoutMs: number): Promise<HttpAnswer> {
  const [endpoint] = readEndpoints([url], reach.tls !== undefined);
  if (endpoint === undefined || 'problem' in endpoint) throw new Error(`${url} is not a valid address`);
  return httpGet(endpoint, reach, { path, timeoutMs, maxBytes });
}

/**
 * Parses the Prometheus text format. Lines without a number are skipped. The time is linear in the length of the text,
 * whatever a server sends, which is why the labels are scanned instead of being matched with one regular expression.
 */
export function parseMetrics(text: string): Sample[] {
  const samples: Sample[] = [];
  for (const line of text.split('\n')) {
    const name = /^[a-zA-Z_:][\w:]*/.exec(line)?.[0];
    if (name === undefined) continue;
    const labels = new Map<string, string>();
    const end = line[name.length] === '{' ? readLabels(line, name.length + 1, labels) : name.length;
    const rest = line.slice(end);
    const value = /^\s/.test(rest) ? parseValue(/^\S+/.exec(rest.trimStart())?.[0] ?? 'NaN') : Number.NaN;
    if (!Number.isNaN(value)) samples.push({ name, labels, value });
  }
  return samples;
}

/**
 * Adds the labels that begin at `start` to `labels`.
 * @returns the position after the closing brace, or the end of the line if there is no closing brace
 */
function readLabels(line: string, start: number, labels: Map<string, string>): number {
  let nameStart = start;
  for (let at = start; at < line.length; at++) {
    if (line[at] === '}') return at + 1;
    if (line[at] === ',') nameStart = at + 1;
    if (line[at] !== '=' || line[at + 1] !== '"') continue;
    const name = line.slice(nameStart, at).trim();
    const valueStart = at + 2;
    for (at = valueStart; at < line.length && line[at] !== '"';) at += line[at] === '\\' ? 2 : 1;
    labels.set(name, unescapeLabel(line.slice(valueStart, at)));
    nameStart = at + 1;
  }
  return line.length;
}

const unescapeLabel = (value: string): string =>
  value.replace(/\\(.)/g, (_, character: string) => (character === 'n' ? '\n' : character));

const parseValue = (text: string): number =>
  /^[+-]?Inf$/.test(text) ? Number(text.replace('Inf', 'Infinity')) : Number(text);
