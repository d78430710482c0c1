/**
 * The built tools that process tests run. ETCDCTL_UNDER_TEST names another
 * etcdctl, such as the standalone file, with its etcdutl beside it.
 */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { currentProgram } from '../current-build.ts';
import { byDepth } from '../depth.ts';

export type Tool = 'etcdctl' | 'etcdutl';

/** The server. ETCD_UNDER_TEST names another build of it, such as the standalone file. */
export function serverSubject(): string {
  const named = process.env.ETCD_UNDER_TEST ?? '';
  return named === '' ? fileURLToPath(new URL('../../../bin/etcd.js', import.meta.url)) : currentProgram(named);
}

/** Returns the absolute path of the tool's executable. */
export function subject(tool: Tool): string {
  const named = process.env.ETCDCTL_UNDER_TEST ?? '';
  if (named !== '') return currentProgram(join(dirname(named), tool));
  return fileURLToPath(new URL(`../../../bin/${tool}.js`, import.meta.url));
}

/** Returns the absolute path of the standalone executable under one of its names. */
export const builtFile = (tool: Tool | 'etcd' = 'etcdctl'): string =>
  currentProgram(fileURLToPath(new URL(`../../../dist/standalone/${tool}`, import.meta.url)));

/** For a long suite that starts hundreds of commands. The gate runs the standalone executable, which starts faster. */
export const quickSubject = (tool: Tool): string => byDepth({ gate: builtFile, full: subject })(tool);
