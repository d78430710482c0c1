import fs, { existsSync, readFileSync } from 'node:fs';
import { afterEach, expect, it, vi } from 'vitest';
import { runCli } from '../../../../support/cli.ts';
import { callsOf, withFailingCall } from '../../../../support/fakes/failing-calls.ts';
import { fakeClient } from '../../../../support/fakes/fake-client.ts';
import { Home } from '../../../../support/home.ts';

afterEach(() => vi.restoreAllMocks());

const run = (home: Home, line: string) => runCli(line.split(' '), fakeClient({ kv: { put: {} } }), home);

async function prepared(): Promise<Home> {
  const home = new Home();
  home.write('one', { endpoints: ['127.0.0.1:1'], protected: true });
  home.write('two', { endpoints: ['127.0.0.1:2'] });
  await run(home, 'context use one');
  return home;
}

const stateOf = (home: Home): string[] =>
  ['context', 'contexts/one.json', 'contexts/two.json', 'contexts/three.json']
    .map((name) => `${home.path}/.config/etcdctl/${name}`)
    .map((path) => (existsSync(path) ? readFileSync(path, 'utf8') : 'missing'));

it.each([
  'context add three --endpoints=127.0.0.1:3',
  'context add one --endpoints=127.0.0.1:3',
  'context use two',
  'context rm one',
])('after any failed file call, `%s` leaves each file whole, and a second run finishes the job', async (line) => {
  const clean = await prepared();
  const before = stateOf(clean);
  const calls = await callsOf(() => run(clean, line));
  const goal = stateOf(clean);
  expect(goal).not.toEqual(before);
  for (const [at, call] of calls.entries()) {
    for (const fault of ['once', 'killed'] as const) {
      const home = await prepared();
      const { result } = await withFailingCall({ at, fault }, () => run(home, line));
      const after = stateOf(home);
      for (const [file, text] of after.entries()) expect([before[file], goal[file]], call).toContain(text);
      if (result.code !== 0) expect(result.err, call).toContain('input/output error');
      if (result.code !== 0 && after.join() !== goal.join()) expect((await run(home, line)).code, call).toBe(0);
      expect(stateOf(home), call).toEqual(goal);
    }
  }
});

it('no failed file call lets a write pass a protected context, or go to the default endpoint', async () => {
  const home = await prepared();
  const calls = await callsOf(() => run(home, 'put k v'));
  expect(calls).not.toEqual([]);
  for (const [at, call] of calls.entries()) {
    const { result } = await withFailingCall({ at, fault: 'for good' }, () => run(home, 'put k v'));
    expect({ failed: result.code !== 0, connections: result.configs }, call).toEqual({ failed: true, connections: [] });
  }
});

it('a home folder that the user may not enter stops no command', async () => {
  const home = await prepared();
  const { statSync } = fs;
  const denied = Object.assign(new Error('denied'), { code: 'EACCES', errno: -13 });
  vi.spyOn(fs, 'statSync').mockImplementation((path, options) => {
    if (String(path).startsWith(home.path)) throw denied;
    return statSync(path, options);
  });
  expect(await run(home, 'put k v')).toMatchObject({ code: 0, out: 'OK\n' });
});
