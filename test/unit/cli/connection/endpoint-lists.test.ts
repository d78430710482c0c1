import { describe, expect, it } from 'vitest';
import { ClientError, type ClientConfig } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import type { FakeIoOptions } from '../../../support/fakes/fake-io.ts';

/**
 * The members a, b and c form one cluster, and c is down. `tunnel` leads to b. x is another cluster. p and q are two
 * clusters with the same IDs and advertised URLs, like two containers with default settings.
 */
function connect({ endpoints }: ClientConfig) {
  const host = endpoints.map((url) => url.replace(/:1$/, '')).find((name) => name !== 'c' && name !== 'silent');
  if (host === undefined) throw new ClientError('rpc', 'context deadline exceeded');
  const names = host === 'x' ? ['x'] : 'pq'.includes(host) ? ['default'] : ['a', 'b', 'c'];
  const members = names.map((name, at) => ({ ID: BigInt(at + 1), name, clientURLs: [`http://${name}:1`] }));
  const header = {
    cluster_id: BigInt(names[0]!.charCodeAt(0)),
    member_id: host === 'b' || host === 'tunnel' ? 2n : 1n,
  };
  return fakeClient({
    cluster: { memberList: { header, members } },
    maintenance: { status: { header, raftIndex: host === 'q' ? 9n : 5n } },
    kv: { range: { count: 0n } },
  });
}

/** `del --dry-run` is our own command line, and `get` is Go's. */
async function run(command: string, flags: string, options: FakeIoOptions = {}) {
  const argv = [...command.split(' '), ...flags.replaceAll(/(?<==|,)(\w+)/g, '$1:1').split(' ')];
  const { code, err, configs } = await runCli(argv, connect, options);
  return { code, err, used: configs.at(-1)?.endpoints.join().replaceAll(':1', '') };
}

describe('repeated --endpoints', () => {
  it.each([
    ['a repeated list counts once', '--endpoints=a,b --endpoints=b,a', 'b,a'],
    ['a second list narrows the first', '--endpoints=a,b,c --endpoints=b', 'b'],
    ['another address of a member narrows the list', '--endpoints=a,b,c --endpoints=tunnel', 'tunnel'],
    [
      'one flag for each member adds up, also if a member is down',
      '--endpoints=a --endpoints=b --endpoints=c',
      'a,b,c',
    ],
  ])('for our own commands, %s', async (_title, flags, used) => {
    expect(await run('del k --dry-run', flags)).toMatchObject({ code: 0, used });
  });

  it.each([
    ['--endpoints=a,b --endpoints=x', 'name different clusters'],
    ['--endpoints=p --endpoints=q', 'name different clusters'],
    ['--endpoints=a,b --endpoints=silent', 'cannot tell whether'],
  ])('our own commands refuse %s', async (flags, message) => {
    expect(await run('del k --dry-run', flags)).toMatchObject({ code: 1, err: expect.stringContaining(message) });
  });

  it("Go's commands use all lists, and only a person at a shell gets a hint if the lists differ", async () => {
    const flags = '--endpoints=a,b --endpoints=x';
    expect(await run('get k', flags, { tty: true, isBehindExec: true })).toEqual({ code: 0, err: '', used: 'a,b,x' });
    expect((await run('get k', flags, { tty: true })).err).toMatch(/^hint: .*--only-endpoints=x:1\n$/);
    expect(await run('get k', '--endpoints=a --endpoints=a', { tty: true })).toEqual({ code: 0, err: '', used: 'a,a' });
  });
});

describe('--only-endpoints', () => {
  it.each([
    ['--endpoints=a --only-endpoints=x --endpoints=b', {}],
    ['--only-endpoints=a --only-endpoints=x', {}],
    ['--only-endpoints=x', { ETCDCTL_ENDPOINTS: 'a:1', ETCDCTL_DISCOVERY_SRV: 'cluster.invalid' }],
    ['--endpoints=a', { ETCDCTL_ONLY_ENDPOINTS: 'x:1' }],
  ])('the flags %s with the variables %j use only the endpoint x', async (flags, env) => {
    expect(await run('get k', flags, { env, tty: true })).toEqual({ code: 0, err: '', used: 'x' });
  });

  it("an empty --only-endpoints is refused, and does not fall back to the alias's endpoints", async () => {
    expect(await run('get k', '--endpoints=a --only-endpoints=')).toMatchObject({ code: 128, used: undefined });
  });
});
