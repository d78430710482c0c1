import { readFileSync } from 'node:fs';
import { etcdctl } from '../../../src/base/index.ts';
import { ClientError } from '../../../src/client/index.ts';
import { runCli } from '../cli.ts';
import { Home } from '../home.ts';
import { nodeLayouts } from './node-layouts.ts';
import { NodeRoot } from './node-root.ts';
import { wordsOf } from '../words.ts';

export type Layout = keyof typeof nodeLayouts;

export const ports = { client: 12379, peer: 12380, metrics: 12381, http: 12382 };
export const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
export const PKI = '/etc/kubernetes/pki/etcd';

export async function node(...layouts: Layout[]): Promise<NodeRoot> {
  const root = new NodeRoot();
  for (const layout of layouts) {
    const { flags } = await nodeLayouts[layout](root, ports);
    root.put(`${flags['data-dir']}/member/snap/db`);
  }
  return root;
}

/** Runs a command up to its connection, which is not opened. */
export async function connect(root: NodeRoot, line = '--local', env: Record<string, string> = {}) {
  const { code, out, err, configs } = await runCli(
    ['put', 'a', 'b', ...wordsOf(line).filter(Boolean)],
    () => {
      throw new ClientError('rpc', 'stopped', { explanations: [{ cause: 'the test', hint: etcdctl`doctor` }] });
    },
    { env: { ETCDCTL_LOCAL_ROOT: root.path, ...env } },
  );
  const [suggestion = '', printed = ''] = / {2}the test\n {2}hint: (.*)\n/.exec(err) ?? [];
  // The earlier connections only check the target.
  const config = configs.at(-1);
  return { code, out, err: err.replace(suggestion, ''), printed, config, endpoint: config?.endpoints.join() };
}

export const edit = (root: NodeRoot, path: string, from: string | RegExp, to: string): string =>
  root.put(path, readFileSync(root.at(path), 'utf8').replaceAll(from, to));

export function home(): Home {
  return new Home();
}
