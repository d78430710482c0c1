/** etcd compares peer URLs after it has resolved their names. These functions do the same in the member's network. */
import { isIP } from 'node:net';
import { addressOf, urlOf } from '../../../base/etcd/member-urls.ts';
import type { LocalNode } from './local-node.ts';

/** Returns the URL as it is if its name cannot be resolved. */
export async function resolvedUrl({ network }: LocalNode, url: string): Promise<string> {
  const { scheme, host = '', port = '' } = addressOf(url) ?? {};
  const [address] = (host !== '' && isIP(host) === 0 && (await network?.resolve(host))) || [];
  return address === undefined ? url : urlOf(scheme ?? 'http', address, port);
}

/** Returns `own`, and the listed URLs that lead to the same addresses. No name is resolved if `own` is listed as it is. */
export async function withAliases(node: LocalNode, own: readonly string[], listed: readonly string[]) {
  if (listed.some((url) => own.includes(url))) return own;
  const resolved = (urls: readonly string[]) => Promise.all(urls.map((url) => resolvedUrl(node, url)));
  const others = [...new Set(listed)];
  const [ownAddresses, addresses] = await Promise.all([resolved(own), resolved(others)]);
  return [...own, ...others.filter((_, at) => ownAddresses.includes(addresses[at] ?? ''))];
}
