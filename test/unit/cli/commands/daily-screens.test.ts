/** What a person at a shell sees on 80 columns, and what a script behind the same terminal still gets. */
import { describe, expect, it } from 'vitest';
import { ClientError, openClient } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient, type Stubs } from '../../../support/fakes/fake-client.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';

const terminal = (isShellJob: boolean) => ({
  io: { ...fakeIo({ tty: true, columns: 80, env: { NO_COLOR: '1' } }), isShellJob: () => isShellJob },
});
const screen = (line: string, stubs: Stubs, isShellJob: boolean) =>
  runCli(line.split(' '), fakeClient(stubs), terminal(isShellJob));
const count = (text: string, part: string): number => text.split(part).length - 1;

describe('tables', () => {
  const member = {
    ID: 0xfedcba9876543211n,
    name: 'control-plane-1',
    peerURLs: ['https://192.0.2.10:2380'],
    clientURLs: ['https://192.0.2.10:2379'],
  };
  const kv = { key: Buffer.from('/shop/settings/database/host'), value: Buffer.from('db1.internal.example.test') };
  const listing = (changes: object): Stubs => ({ cluster: { memberList: { members: [{ ...member, ...changes }] } } });
  const reading = (changes: object): Stubs => ({ kv: { range: { kvs: [{ ...kv, ...changes }], count: 1n } } });

  it.each([
    ['member list', listing({}), ['fedcba9876543211', 'control-plane-1', '192.0.2.10:2380', '192.0.2.10:2379']],
    ['member list', listing({ isLearner: true }), ['fedcba9876543211', 'LEARNER', 'true']],
    ['get k', reading({}), ['VERSION']],
    ['get k', reading({ lease: 0x1234567890abcdefn }), ['1234567890abcdef']],
  ])('%s is one table for a person, and two tables for a script: case %#', async (line, stubs, parts) => {
    const { out } = await screen(`${line} -w table`, stubs, true);
    expect(count(out, '┌')).toBe(1);
    expect(out.split('\n').filter(({ length }) => length > 80)).toEqual([]);
    for (const part of parts) expect(out).toContain(part);
    expect(count((await screen(`${line} -w table`, stubs, false)).out, '┌')).toBe(2);
  });
});

it.each([
  ['endpoint status', 3],
  ['endpoint hashkv', 4],
  ['defrag', 3],
])(
  'if %s fails at three endpoints, a person gets the hint once, and a script gets it with each failure',
  async (line, failures) => {
    const failure = new ClientError('rpc', 'context deadline exceeded', {
      explanations: [{ cause: 'a cause', hint: 'a fix' }],
    });
    const stubs = { maintenance: { status: failure, hashKV: failure, defragment: failure } };
    const counts = async (isShellJob: boolean) => {
      const { err } = await screen(`${line} --endpoints=a,b,c`, stubs, isShellJob);
      return [count(err, 'a cause'), count(err, 'hint: a fix')];
    };
    expect([await counts(true), await counts(false)]).toEqual([
      [failures, 1],
      [failures, failures],
    ]);
  },
);

describe('a refused connection', () => {
  const status = (flags: string, isShellJob: boolean) =>
    runCli(
      `endpoint status -w table --endpoints=127.0.0.1:1 ${flags}`.split(' '),
      (config) => openClient(config),
      terminal(isShellJob),
    );

  it('the short table shows the member as down without waiting for the timeout', async () => {
    const { code, out, err } = await status('--command-timeout=1h', true);
    expect({ code, out }).toEqual({ code: 1, out: expect.stringContaining(' down ') });
    expect(err).toContain('127.0.0.1:1: connection refused');
  });

  it('with --cluster, the short table fails without waiting for the timeout', async () => {
    expect((await status('--command-timeout=1h --cluster', true)).err).toContain('127.0.0.1:1: connection refused');
  });

  it("a script still waits for the member, and gets Go's error", async () => {
    expect((await status('--command-timeout=200ms', false)).err).toContain('(context deadline exceeded)');
  });
});
