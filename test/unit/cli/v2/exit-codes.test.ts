/** The exit codes by which old scripts decide, in states that the recorded exchanges do not have. */
import { expect, it, vi } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { serveHttp } from '../../../support/servers/http-server.ts';

const answering = (body: object, status = 200) => serveHttp(() => ({ status, body: JSON.stringify(body) }));
const at = (url: string): string[] => ['--timeout=0', '--total-timeout=0', '--no-sync', '-C', url];

const MEMBERS = {
  healthy: async () => [(await answering({ health: 'true' })).url],
  unhealthy: async () => [(await answering({ health: 'false' }, 503)).url],
  down: async () => ['http://127.0.0.1:1'],
  unstarted: async () => [],
};

it.each([
  [['healthy', 'healthy'], 'healthy', 0],
  [['healthy', 'unhealthy'], 'degraded', 5],
  [['down', 'healthy'], 'degraded', 5],
  [['healthy', 'unstarted'], 'degraded', 5],
  [['unhealthy', 'down'], 'unavailable', 5],
] as const)('with the members %j, cluster-health says %s and exits with %i', async (states, verdict, code) => {
  const members = await Promise.all(
    states.map(async (state, id) => ({ id: `${id}`, clientURLs: await MEMBERS[state]() })),
  );
  const run = await runCli([...at((await answering({ members })).url), 'cluster-health'], undefined);
  expect(run).toMatchObject({ code, out: expect.stringContaining(`\ncluster is ${verdict}\n`) });
});

it.each([
  ['the program is missing', 'v', 'not found'],
  ['the value has a zero byte', '\0', 'fork/exec reload: invalid argument'],
])('exec-watch exits with 1 if %s', async (_, value, message) => {
  const { url } = await answering({ action: 'set', node: { key: '/k', value, modifiedIndex: 1 } });
  const runChild = async () => ({ code: -1, startError: 'not found' });
  const run = await runCli([...at(url), 'exec-watch', 'k', '--', 'reload'], undefined, { runChild });
  expect(run).toMatchObject({ code: 1, err: `${message}\n` });
});

it('exec-watch does not ask for the exit status, which would take a thread for each event', async () => {
  const { url } = await answering({ action: 'set', node: { key: '/k', value: 'v', modifiedIndex: 1 } });
  const runChild = vi.fn(async () => ({ code: -1, startError: 'not found' }));
  await runCli([...at(url), 'exec-watch', 'k', '--', 'reload'], undefined, { runChild });
  expect(runChild).toHaveBeenCalledWith(['reload'], expect.objectContaining({ ignoresExit: true }));
});
