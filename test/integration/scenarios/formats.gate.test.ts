/** Every command that prints a result prints it as a table and as YAML, with the right values. */
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import { describe, expect, it } from 'vitest';
import { etcdutlTree } from '../../../src/cli/etcdutl-tree.ts';
import { etcdctlTree } from '../../../src/cli/etcdctl-tree.ts';
import { openClient } from '../../../src/client/index.ts';
import { runPatiently, runOffline } from '../../support/cli.ts';
import { fakeIo } from '../../support/fakes/fake-io.ts';
import { lastingPorts } from '../../support/servers/ports.ts';
import { cellsOf } from '../../support/table-cells.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { eventually, until } from '../../support/until.ts';
import { wordsOf } from '../../support/words.ts';
import { etcdctlTrials, etcdutlTrials, type Names, others, type Trial } from './harness/format-trials.ts';
import { bounds } from './harness/kit.ts';
import { describeAlone, type Scene } from './harness/scenario.ts';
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

async function namesOf(scene: Scene, format: string): Promise<Names> {
  const directory = temporaryFolder('formats-');
  const { raw } = await scene.client();
  const lease = 0x77n;
  await raw.lease.leaseGrant({ TTL: 600n, ID: lease });
  await raw.auth.userAdd({ name: 'root', password: 'pw' });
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
  const words = ['-w', format, ...wordsOf(line)];
  const running =
    tool === 'etcdutl'
      ? runOffline(tool, words, { io })
      : runPatiently(['--endpoints', endpoint, ...words], (config) => openClient(config), { io });
  if (holds) {
    await until(() => io.out() !== '');
    io.interrupt('SIGINT');
  }
  return running;
}

async function expectTrial(names: Names, trial: Trial): Promise<void> {
  const { tool, format } = names;
  if (trial.setup !== undefined) await runOffline('etcdutl', wordsOf(trial.setup));
  // In the first seconds, the members do not consider each other healthy yet.
  const { code, out, err } = await eventually(async () => {
    const result = await runTrial(tool, names, trial);
    return !result.err.includes('unhealthy cluster') && result;
  });
  const line = `${tool} ${trial.line}\n${err}`;
  expect.soft(code, line).toBe(trial.exitCode ?? 0);
  if (format === 'yaml') expect.soft(loadAll(out).at(-1), line).toMatchObject(trial.yaml);
  else expect.soft(cellsOf(out), line).toContainEqual(trial.row);
}

describeAlone('formats', (scene) => {
  describe.each(['table', 'yaml'])('-w %s', (format) => {
    // Each command works on what the earlier commands have left, so they are the steps of one test.
    it('every command prints the right values in this output format', async () => {
      await scene.start({ members: 3 });
      const names = await namesOf(scene, format);
      for (const [tool, , trialsOf] of tools) {
        for (const trial of Object.values(trialsOf({ ...names, tool })))
          if (trial.since === undefined || scene.since(trial.since)) await expectTrial({ ...names, tool }, trial);
      }
      expect.hasAssertions();
    });

    it.for(examples)('the help example "%s %s" works in this output format', async ([tool, example]) => {
      await scene.start();
      const names = await namesOf(scene, format);
      const snapshot = join(names.directory, 'backup.db');
      for (const line of ['del /app/ --prefix', 'put /app/config on', `snapshot save ${snapshot}`])
        await runTrial('etcdctl', names, { line });
      const { code, out, err } = await runTrial(tool, names, { line: example.replace('backup.db', snapshot) });
      expect(code, err).toBe(0);
      if (format === 'yaml') expect(loadAll(out).at(-1)).toBeTypeOf('object');
      else expect(cellsOf(out)).not.toEqual([]);
    });
  });
});
