/** Finds out whether a cluster has keys of the v2 API, which are in no snapshot. */
import { type JsonValue, parseJson } from '../../base/text/parse-json.ts';
import { attempt, messageOf, quote, type Warning, warning } from '../../base/index.ts';
import { objectsAt, textAt } from '../../ecosystem/kubernetes/fields.ts';
import type { Inspector } from '../cluster/index.ts';

/** The directories are listed one by one, because a recursive request would make etcd copy its whole v2 store. */
const MAX_DIRECTORIES = 20;

interface V2Source {
  readonly inspector: Pick<Inspector, 'page'>;
  readonly endpoint: string;
  /** The member's version of etcd. Undefined if the user may not read the member's status. */
  readonly version: string | undefined;
  readonly timeoutMs: number;
}

const CONSEQUENCE = 'A snapshot has no v2 keys, so a restore loses them';

/**
 * Returns a warning if the member serves v2 keys, or may do so. The requests are not quorum reads, so they add no v2
 * request to the Raft log. The v2 API does not list hidden keys, whose names begin with `_`.
 */
export async function v2KeysWarnings(source: V2Source): Promise<Warning[]> {
  // etcd 3.6 has removed the v2 API.
  if (source.version !== undefined && !/^3\.[0-5]\./.test(source.version)) return [];
  const directories = ['/'];
  for (const [at, directory] of directories.entries()) {
    if (at === MAX_DIRECTORIES) return [foundWarning(`v2 directories, such as ${quote(directory)}`, source)];
    const listing = await list(source, directory);
    if (typeof listing === 'string')
      return [warning`could not check for keys of the v2 API: ${listing}. ${CONSEQUENCE}`];
    for (const node of objectsAt(listing, 'node', 'nodes')) {
      const key = textAt(node, 'key');
      if (node['dir'] !== true) return [foundWarning(`keys of the v2 API, such as ${quote(key)}`, source)];
      directories.push(key);
    }
  }
  return [];
}

const foundWarning = (what: string, { endpoint }: V2Source): Warning =>
  warning`the cluster has ${what}. ${CONSEQUENCE}: also save the answer to /v2/keys/?recursive=true of ${endpoint}`;

/** Returns the listing of a directory, undefined if there is none, or the reason why that is not known. */
async function list(source: V2Source, directory: string): Promise<Exclude<JsonValue, string> | string | undefined> {
  const { inspector, endpoint, version = '', timeoutMs } = source;
  // From etcd 3.4 on, the v2 API is off by default. An endpoint that answers no HTTP then gives no reason for a warning.
  const isExpected = directory !== '/' || /^3\.[0-3]\./.test(version);
  const path = `/v2/keys${directory.split('/').map(encodeURIComponent).join('/')}`;
  try {
    const { status, text } = await inspector.page(endpoint, path, timeoutMs);
    if (status === 404) return undefined;
    if (status === 401) return 'the v2 API asks for a login of its own';
    const json = status === 200 ? attempt(() => parseJson(text)) : undefined;
    if (typeof json === 'object') return json;
    return isExpected ? `the answer to ${path} is no listing (HTTP status ${status})` : undefined;
  } catch (error) {
    return isExpected ? messageOf(error) : undefined;
  }
}
