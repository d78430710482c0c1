import { basename } from 'node:path';

/**
 * Selects the tool by the name under which the executable was started. Only a name that starts with `etcd` and mentions
 * no client starts the server, which creates a data directory and opens ports.
 */
export function toolOf(path: string): 'etcdctl' | 'etcdutl' | 'etcd' {
  const name = process.platform === 'win32' ? basename(path).toLowerCase() : basename(path);
  if (name.startsWith('etcdctl')) return 'etcdctl';
  if (/etcd.*utl/i.test(name)) return 'etcdutl';
  return name.startsWith('etcd') && !/ctl|cli/i.test(name) ? 'etcd' : 'etcdctl';
}
