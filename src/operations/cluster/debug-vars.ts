/** Reads a member's page /debug/vars. */
import { isObject } from '../../base/is-object.ts';
import { type JsonValue, parseJson } from '../../base/text/parse-json.ts';
import { attempt } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import type { MetricsDependencies } from './member-metrics.ts';

export interface DebugVars {
  /** Empty if the member does not publish it. It may contain secrets. */
  readonly commandLine: readonly string[];
  /** The last log index that a member has acknowledged. Only the leader knows it. */
  acknowledged(id: bigint): bigint | undefined;
}

const at = (json: JsonValue | undefined, ...path: readonly string[]): JsonValue | undefined =>
  path.reduce((value, name) => (isObject(value) ? value[name] : undefined), json);

/** The result is empty if the port serves only gRPC, or if a proxy has answered. */
export async function readDebugVars({ inspector, access }: MetricsDependencies, url: string): Promise<DebugVars> {
  const page = await inspector.page(url, '/debug/vars', access.requestTimeoutMs).catch(() => undefined);
  const json = page && attempt(() => parseJson(page.text));
  const words = at(json, 'cmdline');
  return {
    commandLine: Array.isArray(words) ? words.filter((word) => typeof word === 'string') : [],
    acknowledged(id) {
      const match = at(json, 'raft.status', 'progress', formatId(id), 'match');
      return typeof match === 'bigint' ? match : undefined;
    },
  };
}
