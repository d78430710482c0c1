/**
 * Sets up a context for our etcdctl. By default each case runs with a current context that points nowhere, which the
 * connection variables must override. With PARITY_CONTEXT=1 the context holds the connection, and the variables are not
 * set.
 */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { connectionFlags as flagsOfConnections } from '../../../src/cli/connection/contexts/connection.ts';
import { flagName } from '../../../src/cli/flags/index.ts';
import type { EtcdCluster } from '../../support/servers/etcd-server.ts';
import type { Case } from './case.ts';
import { connectionFlags, variableOf } from './topology.ts';

const isInForce = process.env.PARITY_CONTEXT === '1';
const names = flagsOfConnections.map(flagName);

/**
 * Whether a case gets its connection from the context. It does not if its line has connection flags, which disable
 * contexts, or if it runs on a terminal, where commands print the name of their context.
 */
export const usesContext = ({ line, terminal = false, outputTerminals = false, bare = false }: Case): boolean =>
  isInForce &&
  !terminal &&
  !outputTerminals &&
  !bare &&
  !names.some((name) => line.includes(`--${name}`) || line.includes(variableOf(name)));

/** @param files the directory with the certificates */
export async function writeCurrentContext(folder: string, cluster: EtcdCluster, files: string): Promise<void> {
  await mkdir(join(folder, 'etcdctl/contexts'), { recursive: true });
  const write = (name: string, context: object): Promise<void> =>
    writeFile(join(folder, `etcdctl/contexts/${name}.json`), JSON.stringify(context));
  await write('nowhere', { endpoints: ['127.0.0.1:1'], cacert: 'missing.crt', protected: true });
  const connection = connectionFlags(cluster).map(([flag, value]) => [
    flag,
    flag === 'endpoints' ? [value] : join(files, value),
  ]);
  await write('cluster', Object.fromEntries(connection));
}

/**
 * Selects the current context for a case. On a terminal there is none, because writes would warn that they bypass it.
 */
export const chooseContext = (folder: string, parityCase: Case): Promise<void> =>
  writeFile(
    join(folder, 'etcdctl/context'),
    parityCase.terminal || parityCase.outputTerminals ? '' : usesContext(parityCase) ? 'cluster\n' : 'nowhere\n',
  );
