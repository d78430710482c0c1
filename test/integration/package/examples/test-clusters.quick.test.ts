/** Runs the programs in docs/guides/test-clusters.md. The program with `useCluster` is covered by use-cluster.quick.test.ts. */
import { readFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { runInThisContext } from 'node:vm';
import { Etcd3 } from 'etcd3';
import { expect, it, onTestFinished } from 'vitest';
import { type Cluster, type ClusterOptions, startCluster } from '../../../../src/embed/index.ts';
import { connect } from '../../../../src/library/index.ts';

const programs = [...readFileSync('docs/guides/test-clusters.md', 'utf8').matchAll(/^```js\n([^]*?)^```$/gm)]
  .map(([, code = '']) => code.replace(/^(?:import .*\n)+/, ''))
  .filter((code) => code.includes('startCluster'));

async function start(options: ClusterOptions): Promise<Cluster> {
  const cluster = await startCluster(options);
  onTestFinished(() => cluster.stop());
  return cluster;
}

it.each(programs)('program %$ of docs/guides/test-clusters.md prints what its comments say', async (code) => {
  const printed: string[] = [];
  const log = (value: unknown): void => void printed.push(inspect(value));
  await runInThisContext(`async (startCluster, connect, Etcd3, console) => { ${code} }`)(start, connect, Etcd3, {
    log,
  });
  expect(printed).toEqual([...code.matchAll(/^console\.log.*\/\/ (.*)$/gm)].map(([, shown]) => shown));
});
