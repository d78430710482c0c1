import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { CommandNode } from '../../../../src/cli/command-node.ts';
import { etcdctlTree } from '../../../../src/cli/commands/tree.ts';
import { ClientError } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fake-client.ts';
import type { FakeIoOptions } from '../../../support/fake-io.ts';
import { Home } from '../../../support/home.ts';

let home: Home;
beforeEach(() => {
  home = new Home();
  home.write('prod', { endpoints: ['https://10.0.0.1:2379', '10.0.0.2:2479'], protected: true });
  home.write('dev', { endpoints: ['https://10.0.1.1:2379'] });
});
afterEach(() => home.remove());

const run = async (argv: readonly string[], options: FakeIoOptions = {}) => {
  const client = fakeClient({ kv: { range: {}, put: {} } });
  const { code, err } = await runCli(argv, client, { ...options, env: home.env });
  return { code, err, calls: client.calls.length };
};

describe('a command that changes something', () => {
  it('says on a terminal where', async () => {
    home.use('dev');
    expect(await run(['put', 'a', 'b'], { tty: true })).toEqual({ code: 0, err: 'dev: 10.0.1.1\n', calls: 1 });
    expect(await run(['put', 'a', 'b'])).toEqual({ code: 0, err: '', calls: 1 });
    expect(await run(['get', 'a'], { tty: true })).toEqual({ code: 0, err: '', calls: 1 });
    expect(await run(['put', 'a', 'b', '--endpoints=x:1'], { tty: true })).toEqual({ code: 0, err: '', calls: 1 });
  });

  it.each([
    ['prod\n', 0, 1],
    ['y\n', 1, 0],
    ['\n', 1, 0],
    ['', 1, 0],
  ])('wants the name of a protected context: %j', async (stdin, code, calls) => {
    const seen = await run(['put', 'a', 'b', '--context=prod'], { tty: true, stdin });
    expect(seen).toMatchObject({ code, calls });
    expect(seen.err).toContain('prod: 10.0.0.1, 10.0.0.2:2479\nThis context is protected.\nType prod to go on: ');
  });

  it('needs --yes for a protected context without a terminal', async () => {
    home.use('prod');
    expect(await run(['put', 'a', 'b'])).toEqual({
      code: 1,
      calls: 0,
      err: 'Error: the context prod is protected: nothing was done\n  hint: give --yes to change prod: 10.0.0.1, 10.0.0.2:2479\n',
    });
    expect(await run(['put', 'a', 'b', '--yes'])).toEqual({ code: 0, err: '', calls: 1 });
    expect(await run(['get', 'a'])).toEqual({ code: 0, err: '', calls: 1 });
  });

  it('names the context when a request fails', async () => {
    home.use('dev');
    const client = fakeClient({ kv: { range: new ClientError('rpc', 'context deadline exceeded') } });
    const { err } = await runCli(['get', 'a'], client, { env: home.env });
    expect(err).toBe('Error: context deadline exceeded\n  this was the connection of the context dev\n');
  });
});

const isReading =
  /(^|[ -])(du|doctor|export|get|hashkv|health|list|ls|save|show|status|timetolive|top|validate|verify|watch)$/;
/** They read the cluster of the connection, or keep a lease as it is. */
const others = ['lease keep-alive'];

it('every command that does not sound like reading says whether it changes the cluster', async () => {
  const silent: string[] = [];
  const visit = async (node: CommandNode, path: string): Promise<void> => {
    const command = await node.load?.();
    if (command !== undefined && command.offline !== true && command.mutatesCluster === false) silent.push(path);
    for (const child of node.children ?? []) await visit(child, `${path} ${child.name}`.trim());
  };
  await visit(etcdctlTree, '');
  expect(silent).toContain('get');
  expect(silent.filter((path) => !isReading.test(path))).toEqual(others);
});
