/** Every command that prints a result prints it as a table and as YAML, with the right values. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { etcdutlTree } from '../../../src/cli/etcdutl-tree.ts';
import { etcdctlTree } from '../../../src/cli/etcdctl-tree.ts';
import { openClient } from '../../../src/client/index.ts';
import { runCli, runOffline } from '../../support/cli.ts';
import { fakeIo } from '../../support/fake-io.ts';
import { lastingPorts } from '../../support/ports.ts';
import { cellsOf } from '../../support/table-cells.ts';
import { until } from '../../support/until.ts';
import { etcdctlTrials, etcdutlTrials, type Names, others, type Trial } from './harness/format-trials.ts';
import { bounds } from './harness/kit.ts';
import { describeTogether, type Scene } from './harness/scenario.ts';
import { unlistedExamples } from '../../support/command-tree.ts';

const nowhere: Names = {
  tool: 'etcdctl',
  format: '',
  endpoint: '',
  revision: 0n,
  lease: '',
  follower: '',
  directory: '',
  peerUrl: '',
};
const tools = [
  ['etcdctl', etcdctlTree, etcdctlTrials],
  ['etcdutl', etcdutlTree, etcdutlTrials],
] as const;

/** Every other command that prints a result is tried with an example from its help. Its own test checks the values. */
const examples: (readonly [tool: 'etcdctl' | 'etcdutl', line: string])[] = [];
for (const [tool, tree, trials] of tools) {
  const listed = { ...trials(nowhere), ...others };
  const unlisted = await unlistedExamples(tree, (name, { prints }) => name in listed || prints === undefined);
  examples.push(...unlisted.map(({ line }) => [tool, line] as const));
}

async function namesOf(scene: Scene, format: string, directory: string): Promise<Names> {
  const { raw } = await scene.client();
  const lease = format === 'table' ? 0x77n : 0x78n;
  await raw.lease.leaseGrant({ TTL: 600n, ID: lease });
  if (format === 'table') await raw.auth.userAdd({ name: 'root', password: 'pw' });
  const { header } = await raw.kv.put({ key: Buffer.from('first') });
  const { leader } = await raw.maintenance.status(bounds());
  const { members } = await raw.cluster.memberList({ linearizable: true }, bounds());
  const [port] = await lastingPorts(1);
  return {
    tool: 'etcdctl',
    format,
    endpoint: scene.cluster.endpoints[0] ?? '',
    revision: header?.revision ?? 0n,
    lease: lease.toString(16).padStart(16, '0'),
    follower: members.find(({ ID }) => ID !== leader)?.ID.toString(16) ?? '',
    directory,
    peerUrl: `http://127.0.0.1:${port}`,
  };
}

async function runTrial(
  tool: 'etcdctl' | 'etcdutl',
  { format, endpoint, directory }: Names,
  trial: Pick<Trial, 'line' | 'stdin' | 'holds'>,
) {
  const { line, stdin = '', holds = false } = trial;
  const env = { XDG_CONFIG_HOME: directory, HOME: directory, EDITOR: 'true' };
  const io = fakeIo({ env, stdin, runChild: async ([program]) => ({ code: program === 'true' ? 0 : 1 }) });
  const words = ['-w', format, ...line.split(' ')];
  const running =
    tool === 'etcdutl'
      ? runOffline(tool, words, { io })
      : runCli(['--endpoints', endpoint, ...words], (config) => openClient(config), { io });
  if (holds) {
    await until(() => io.out() !== '');
    io.interrupt('SIGINT');
  }
  return running;
}

describeTogether('formats', { members: 3 }, (scene) => {
  describe.each(['table', 'yaml'])('-w %s', (format) => {
    const directory = mkdtempSync(join(tmpdir(), 'formats-'));
    let names: Names;
    beforeAll(async () => {
      names = await namesOf(scene, format, directory);
    });
    afterAll(() => rmSync(directory, { recursive: true, force: true }));

    it.for(tools.flatMap(([tool, , trials]) => Object.keys(trials(nowhere)).map((name) => [tool, name] as const)))(
      '%s %s prints the right values in this output format',
      async ([tool, name], { skip }) => {
        const trial = (tool === 'etcdctl' ? etcdctlTrials : etcdutlTrials)({ ...names, tool })[name]!;
        if (trial.since !== undefined && !scene.since(trial.since)) skip(`came with etcd ${trial.since}`);
        if (trial.setup !== undefined) await runOffline('etcdutl', trial.setup.split(' '));
        let result = await runTrial(tool, names, trial);
        // In the first seconds, the members do not consider each other healthy yet.
        await until(async () => {
          if (!result.err.includes('unhealthy cluster')) return true;
          result = await runTrial(tool, names, trial);
          return false;
        });
        const { code, out, err } = result;
        expect({ code, err }).toEqual({ code: trial.exitCode ?? 0, err: expect.any(String) });
        if (format === 'yaml') expect(loadAll(out).at(-1)).toMatchObject(trial.yaml);
        else expect(cellsOf(out)).toContainEqual(trial.row);
      },
    );

    it.for(examples)('the help example "%s %s" works in this output format', async ([tool, example]) => {
      const snapshot = join(directory, 'backup.db');
      for (const line of ['put /app/config on', `snapshot save ${snapshot}`])
        await runTrial('etcdctl', names, { line });
      const { code, out, err } = await runTrial(tool, names, { line: example.replace('backup.db', snapshot) });
      expect(code, err).toBe(0);
      if (format === 'yaml') expect(loadAll(out).at(-1)).toBeTypeOf('object');
      else expect(cellsOf(out)).not.toEqual([]);
    });
  });
});
