/** Runs the examples of docs/guides/library.md, each with a client of its own. */
import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type Cluster, startCluster } from '../../../src/embed/index.ts';
import { connect, keyRange, PermissionType } from '../../../src/library/index.ts';
import { doctor, saveBackup } from '../../../src/library/operations/index.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { eventually } from '../../support/library.ts';

const AsyncFunction: new (...words: string[]) => (...values: unknown[]) => Promise<void> = Object.getPrototypeOf(
  async () => undefined,
).constructor;

const examples = [
  ...readFileSync('docs/guides/library.md', 'utf8').matchAll(/^## (.*)$|^```js\n([^]*?)^```$/gm),
].reduce<{ readonly heading: string; readonly code: string }[]>(
  (found, [, heading, code = '']) => [...found, { heading: heading ?? found.at(-1)?.heading ?? 'the first', code }],
  [],
);

const directory = temporaryFolder('examples-');

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster.stop());

describe('the examples of docs/guides/library.md', () => {
  it.each(examples.flatMap(({ heading, code }) => (code === '' ? [] : [[heading, code]])))(
    'the example "%s" in docs/guides/library.md runs',
    async (_, code) => {
      const log: unknown[][] = [];
      const etcd = await connect({ endpoints: cluster.endpoints });
      await etcd.put('config/a', '1');
      const known = {
        connect,
        keyRange,
        PermissionType,
        doctor,
        saveBackup: (...[target, options]: Parameters<typeof saveBackup>) =>
          saveBackup(target, { ...options, directory: join(directory, options.directory) }),
        console: { log: (...words: unknown[]) => log.push(words) },
        process: { exit: vi.fn(), once: vi.fn(), env: { ETCDCTL_ENDPOINTS: cluster.endpoints[0] } },
        migrate: async (signal: AbortSignal) => expect(signal.aborted).toBe(false),
        schedule: async (signal: AbortSignal) => expect(signal.aborted).toBe(false),
        // The first example creates its own client.
        ...(!code.includes('const etcd') && { etcd }),
      };
      const text = code.replace(/^import .*\n/m, '');
      const run = new AsyncFunction(...Object.keys(known), text)(...Object.values(known));
      if (code.includes('etcd.watch')) {
        await expect.poll(() => log).toEqual([['config/a', 'is', '1']]);
        await etcd.delete('config/a');
        await expect.poll(() => log.at(-1)).toEqual(['config/a', 'was deleted']);
        await etcd.close();
      }
      await run;
      if (code.includes('console.log(')) expect(log.flat().every((word) => word !== undefined)).toBe(true);
      await etcd.close();
    },
  );
});

it.each([
  ['leader', {}],
  ['waiting candidate', { 'scheduler/other': '' }],
])(
  'the shutdown example in the docs deletes the keys of a %s before it exits, even on a slow cluster',
  async (_, data) => {
    const own = await startCluster({ data });
    onTestFinished(() => own.stop());
    const { code } = examples.find((example) => example.heading === 'Shutdown' && example.code !== '')!;
    const signals = new EventEmitter();
    const schedule = (signal: AbortSignal) => sleep(600_000, undefined, { signal });
    const run = new AsyncFunction('etcd', 'process', 'schedule', code)(await own.connect(), signals, schedule);
    await expect.poll(async () => Object.keys(await own.dump()).length).toBe(Object.keys(data).length + 2);
    own.clients.delay(200);
    signals.emit('SIGTERM');
    await run;
    expect(await own.dump()).toEqual(data);
  },
);

it.each([
  ['down', 'after its start', 1],
  ['frozen', 'after its start', 1],
  ['without a quorum', 'after its start', 3],
  ['down', 'during its start', 1],
])('the shutdown example in the docs ends without an error if etcd is %s %s', async (state, when, size) => {
  const own = await startCluster({ size });
  onTestFinished(() => own.stop());
  const { code } = examples.find((example) => example.heading === 'Shutdown' && example.code !== '')!;
  const [signals, warn] = [new EventEmitter(), vi.fn()];
  const schedule = (signal: AbortSignal) => sleep(600_000, undefined, { signal });
  // The test fails if a step of the shutdown waits for this timeout.
  const etcd = await connect({ endpoints: own.endpoints, timeoutMs: 3_600_000 });
  const fail = async (): Promise<unknown> =>
    state === 'frozen' ? own.members[0]!.pause() : Promise.all(own.members.slice(0, 2).map((member) => member.kill()));
  const hasStarted = when === 'after its start';
  if (!hasStarted) await fail();
  const run = new AsyncFunction('etcd', 'process', 'schedule', 'console', code)(etcd, signals, schedule, { warn });
  if (hasStarted) {
    await eventually(async () => expect(Object.keys(await own.dump())).toHaveLength(2));
    await fail();
  }
  signals.emit('SIGTERM');
  await run;
  expect(warn.mock.calls).toEqual(hasStarted ? [[expect.stringContaining('not deregistered')]] : []);
  await expect(etcd.get('a')).rejects.toThrow('the client is closed');
});
