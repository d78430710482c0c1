import { addressOf } from '../../../base/etcd/member-urls.ts';
import { bypassesProxy } from '../../../client/endpoints/proxies.ts';

/**
 * If Go's net/http would send etcd's requests to this peer URL through a proxy, returns the name of the environment
 * variable that sets the proxy. The variable's value is not returned, because it may hold a password.
 */
export function proxyVariable(env: ReadonlyMap<string, string>, url: string): string | undefined {
  const address = addressOf(url);
  if (
    address === undefined ||
    bypassesProxy(address.host, address.port, env.get('NO_PROXY') || env.get('no_proxy') || '')
  )
    return undefined;
  const name = `${address.scheme}_proxy`;
  return [name.toUpperCase(), name].find((each) => env.get(each));
}
