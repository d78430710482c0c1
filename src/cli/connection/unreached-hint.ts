/** Says which cluster the user may have meant. Loaded only after a connection has failed. */
import { advice, type Advice, attempt, etcdctlAt, inline } from '../../base/index.ts';
import type { Io } from '../io/io.ts';
import { ContextStore } from './contexts/index.ts';
import type { SettingsSource } from './settings.ts';

/** The names that other clients of etcd read, and near misses of our own name. */
const OTHER_VARIABLE = /^ETCD(CTL)?_(ENDPOINTS?|HOSTS?|URLS?|SERVERS|ADDR(ESS)?)$/;
const OWN_MEMBER = /^(https?:\/\/)?(localhost|127\.0\.0\.1|\[::1\]):(2379|4001)$/;
const CLUSTER_SETTINGS = ['endpoints', 'cacert', 'cert', 'key', 'user'];

export async function unreachedHint(
  io: Io,
  source: SettingsSource,
  hasNoListener: boolean,
): Promise<Advice | undefined> {
  if (source.flags.discoverySrv !== '') return undefined;
  const hint = variableHint(io, source) ?? (await localHint(io, source));
  if (hint !== undefined || !hasNoListener || CLUSTER_SETTINGS.some((name) => source.set.has(name))) return hint;
  // Unreadable contexts must not hide the failure of the connection.
  return attempt(() => contextHint(io, source)) ?? sandboxHint();
}

/**
 * Somebody who has saved a context, and has neither selected nor declined it, may have forgotten to name it. The hint is
 * no order, because a write may have been meant for a local etcd, while the context leads to production.
 */
function contextHint(io: Io, { set }: SettingsSource): string | undefined {
  if (set.has('context') || io.env['ETCDCTL_CONTEXT'] !== undefined) return undefined;
  const store = new ContextStore(io);
  const names = store.names();
  if (names.length === 0 || store.current !== '') return undefined;
  const choice = names.length === 1 ? names.join('') : `NAME (available contexts: ${names.join(', ')})`;
  return `is etcd running at this default endpoint? If you meant a saved context instead, add --context=${choice}`;
}

/** Somebody who has given neither an address nor credentials may have no cluster yet. */
const sandboxHint = (): Advice =>
  advice`is etcd running there? check --endpoints (ETCDCTL_ENDPOINTS), or start a temporary cluster with ${inline(etcdctlAt({})`sandbox`)}`;

function variableHint({ env }: Io, { set }: SettingsSource): string | undefined {
  if (set.has('endpoints')) return undefined;
  const lead = 'this is the default endpoint, because';
  if (env['ETCDCTL_ENDPOINTS'] === '') return `${lead} ETCDCTL_ENDPOINTS is empty`;
  const other = Object.keys(env).find((name) => OTHER_VARIABLE.test(name) && env[name]);
  return other && `${lead} etcdctl reads ETCDCTL_ENDPOINTS and not ${other}`;
}

/** Suggests `--local` if the user may have meant this node's member. */
async function localHint({ nodeRoot }: Io, { flags, set }: SettingsSource): Promise<string | undefined> {
  const root = flags.localRoot || nodeRoot;
  const endpoints = set.has('endpoints') ? flags.endpoints : undefined;
  const isOwn = endpoints?.every((url) => OWN_MEMBER.test(url));
  if (root === undefined || isOwn === false || (isOwn && flags.cert !== '')) return undefined;
  const { suggestLocal } = await import('./local/suggestion.ts');
  return suggestLocal(root, endpoints);
}
