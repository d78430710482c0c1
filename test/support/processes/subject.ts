/**
 * The built tools that process tests run. ETCDCTL_UNDER_TEST names another
 * etcdctl, such as the standalone file, with its etcdutl beside it.
 */
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { byDepth } from '../depth.ts';

export type Tool = 'etcdctl' | 'etcdutl';

/** The server. ETCD_UNDER_TEST names another build of it, such as the standalone file. */
export function serverSubject(): string {
  const named = process.env.ETCD_UNDER_TEST ?? '';
  return named === '' ? fileURLToPath(new URL('../../../bin/etcd.js', import.meta.url)) : resolve(named);
}

/** Returns the absolute path of the tool's executable. */
export function subject(tool: Tool): string {
  const named = process.env.ETCDCTL_UNDER_TEST ?? '';
  if (named !== '') return join(dirname(resolve(named)), tool);
  return fileURLToPath(new URL(`../../../bin/${tool}.js`, import.meta.url));
}

/** For a long suite that starts hundreds of commands. The gate runs the standalone executable, which starts faster. */
export const quickSubject = (tool: Tool): string =>
  byDepth({ gate: resolve('dist/standalone', tool), full: subject(tool) });
