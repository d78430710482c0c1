/** Commands that look short to start.c, but need more than the small runtime has after their first request. */
import process from 'node:process';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { OwnCluster } from '../../support/own-cluster.ts';
import { run, type RunOptions } from '../../support/run.ts';
import { builtFile } from './file.ts';

let cluster: OwnCluster;
beforeAll(async () => {
  cluster = await OwnCluster.started({ size: 1 });
});
afterAll(() => cluster.end());

async function etcdctl(line: string, how: Partial<RunOptions> = {}): Promise<string> {
  const { stdout, stderr } = await run({
    argv: [builtFile(), `--endpoints=${cluster.endpoints.join()}`, ...line.split(' ')],
    env: { PATH: process.env.PATH, TERM: 'xterm' },
    ...how,
  });
  return stdout.toString() + stderr.toString();
}

const answer = (send: string) => ({ terminal: true, steps: [{ waitFor: '[y/N]' }, { send }] });

it('del of a range asks on a terminal, and takes the answer', async () => {
  await etcdctl('put a/1 one');
  expect(await etcdctl('del a/ --prefix', answer('n\n'))).toContain('not confirmed');
  expect(await etcdctl('get a/1')).toBe('a/1\none\n');
  await etcdctl('del a/ --prefix', answer('y\n'));
  expect(await etcdctl('get a/1')).toBe('');
});

it('member promote waits for a learner, and member remove asks', async () => {
  const url = 'http://127.0.0.1:1';
  await etcdctl(`member add new --learner --peer-urls=${url}`);
  expect(await etcdctl(`member promote ${url} --wait=500ms`)).toContain('was never started');
  expect(await etcdctl(`member remove ${url}`, answer('y\n'))).toContain('removed from cluster');
});

it('endpoint health --wait goes on after it has shown what it waits for', async () => {
  const peer = `--endpoints=127.0.0.1:${cluster.places[0]?.peer}`;
  const said = await etcdctl(`endpoint health ${peer} --wait=2s --command-timeout=400ms`, { terminal: true });
  expect(said).toMatch(/waiting: [^]*unhealthy cluster/);
});
