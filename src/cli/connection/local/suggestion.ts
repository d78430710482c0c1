import { includesEndpoint } from '../hosts.ts';
import type { Distribution } from '../../../ecosystem/distributions/index.ts';
import { candidatesOf, choose, findLocalMember, valueOf } from '../../../host/machine/index.ts';
import { rootOf } from './member.ts';

/**
 * Returns a hint to use `--local` after a failed connection, if `--local` would connect differently.
 * @param endpoints the endpoints that the user has given
 */
export function suggestLocal(root: string, endpoints: readonly string[] | undefined): string | undefined {
  try {
    const search = { root: rootOf(root), member: '', readsFilesOnly: true };
    if (candidatesOf(search).every(({ isFallback }) => isFallback)) return undefined;
    const hint = 'this node has an etcd member: --local (ETCDCTL_LOCAL=true) connects with its settings';
    try {
      const { endpoints: own = [], cacert } = findLocalMember({ env: {}, userId: undefined }, search).connection;
      if (endpoints !== undefined) return cacert === undefined ? undefined : hint;
      const isDefault = own.every((url) => url.startsWith('http:') && includesEndpoint(['127.0.0.1:2379'], url));
      return isDefault ? undefined : hint;
    } catch {
      return hint; // Running with --local will report the actual error.
    }
  } catch {
    return undefined;
  }
}

/** Returns the distribution of this node's member and the value of its `--data-dir`, if the files show exactly one member. */
export function localDistribution(
  root: string,
): { distribution: Distribution; dataDir: string | undefined } | undefined {
  try {
    const search = { root: rootOf(root), member: '', readsFilesOnly: true };
    const member = choose(candidatesOf(search), search);
    return (
      member && {
        distribution: member.distribution,
        dataDir: member.nextStart && valueOf(member.nextStart, 'data-dir'),
      }
    );
  } catch {
    return undefined;
  }
}
