/** A flag or variable that names no endpoint replaces the current context, so the command goes to the default endpoint. */
import { mkdirSync, rmSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { advice, type Advice, askedFlags } from '../../../../../src/base/index.ts';
import { ClientError } from '../../../../../src/client/index.ts';
import { textOf } from '../../../../support/advice.ts';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient, type Stubs } from '../../../../support/fakes/fake-client.ts';
import type { FakeIoOptions } from '../../../../support/fakes/fake-io.ts';
import { Home } from '../../../../support/home.ts';

let home: Home;
beforeEach(() => {
  home = new Home();
  home.write('dev', { endpoints: ['127.1.1.1:2379'] });
  home.use('dev');
});

const warningFor = (cause: string): string =>
  `Warning: reading from 127.0.0.1:2379, which is not in the context dev: ${cause} is set\n` +
  '  hint: add --context=dev to use that context, or --context="" to silence this warning\n';
const WARNING = warningFor('--user');

const HEALTHY: Stubs = { kv: { range: {} }, maintenance: { alarm: {} } };
const failing = (hint?: Advice): Stubs => ({
  kv: { range: new ClientError('rpc', 'refused', { explanations: [{ cause: 'a cause', ...(hint && { hint }) }] }) },
});

const run = (line: string, options: FakeIoOptions = {}, stubs = HEALTHY) =>
  runCli(line.split(' '), fakeClient(stubs), { ...options, env: { ...home.env, ...options.env } });

it.each(['export', 'snapshot save -'])('%s warns in a script before it connects', async (command) => {
  const errorsAtConnection = async (flags: string, env = {}): Promise<string> => {
    const stop = () => Promise.reject(new ClientError('construction', 'stopped'));
    const { err } = await runCli(`${command} ${flags}`.trim().split(' '), stop, { env: { ...home.env, ...env } });
    return err.slice(0, err.indexOf('Error: '));
  };
  expect(await errorsAtConnection('--user=a:b')).toBe(WARNING);
  expect(await errorsAtConnection('', { ETCDCTL_CACERT: 'ca' })).toBe(warningFor('ETCDCTL_CACERT'));
  expect(await errorsAtConnection('--user=a:b --context=')).toBe('');
  expect(await errorsAtConnection('--user=a:b --context=dev')).toBe('');
  expect(await errorsAtConnection('--user=a:b --endpoints=127.0.0.1:2379')).toBe('');
  expect(await errorsAtConnection('--user=a:b', { ETCDCTL_ENDPOINTS: '127.0.0.1:2379' })).toBe('');
});

it.each(['get a', 'endpoint health'])('%s that succeeds warns only at an interactive shell', async (command) => {
  const line = `${command} --user=a:b`;
  expect(await run(line)).toMatchObject({ code: 0, err: '', configs: [{ endpoints: ['127.0.0.1:2379'] }] });
  expect(await run(line, { tty: true, isBehindExec: true })).toMatchObject({ code: 0, err: '' });
  expect(await run(line, { tty: true })).toMatchObject({ code: 0, err: WARNING });
});

it.each([
  ['get a', false],
  ['get a', true],
  ['endpoint health', false],
])('%s that fails warns once, also if a terminal is %s', async (command, tty) => {
  const { code, err } = await run(`${command} --user=a:b`, { tty }, failing());
  expect([code, err.split(WARNING).length - 1]).toEqual([1, 1]);
});

it.each([[{ endpoints: ['https://localhost:2379'] }], [{ user: 'root' }]])(
  'a read does not warn if the context %j leads to the default endpoint too',
  async (connection) => {
    home.write('dev', connection);
    expect((await run('get a --user=a:b', { tty: true }, failing())).err).not.toContain('context');
  },
);

it('a context that cannot be read fails no read that passes over it', async () => {
  const path = home.write('dev', '{');
  expect(await run('get a --user=a:b', { tty: true })).toMatchObject({ code: 0, err: WARNING });
  rmSync(path);
  expect(await run('get a --user=a:b', { tty: true })).toMatchObject({ code: 0, err: WARNING });
  const current = `${home.path}/.config/etcdctl/context`;
  rmSync(current);
  mkdirSync(current);
  expect(await run('get a --user=a:b', { tty: true })).toMatchObject({ code: 0, err: '' });
});

it.each([
  [
    advice`give ${askedFlags('--user NAME[:PASSWORD] (ETCDCTL_USER)')}, or another`,
    'give --context=dev --user NAME[:PASSWORD], or another',
  ],
  [
    advice`give ${askedFlags('--cert=FILE and --key=FILE (ETCDCTL_CERT, ETCDCTL_KEY)')}`,
    'give --context=dev --cert=FILE and --key=FILE',
  ],
  [
    advice`add ${askedFlags('--password=PASSWORD (ETCDCTL_PASSWORD)')}`,
    'add --context=dev --password=PASSWORD (ETCDCTL_PASSWORD)',
  ],
  ['check --endpoints (ETCDCTL_ENDPOINTS)', 'check --endpoints (ETCDCTL_ENDPOINTS)'],
])('a hint that asks for flags keeps the context that is in use (case %#)', async (hint, keeping) => {
  const hintOf = async (line: string, env = {}) =>
    /hint: (.*)/.exec((await run(line, { env }, failing(hint))).err)?.[1];
  expect(await hintOf('get a')).toBe(keeping);
  expect(await hintOf('endpoint health')).toBe(keeping);
  expect(await hintOf('get a', { ETCDCTL_CONTEXT: 'dev' })).toBe(keeping);
  expect(await hintOf('get a --context=dev')).toBe(textOf(hint));
  expect(await hintOf('get a --endpoints=127.1.1.1:2379')).toBe(textOf(hint));
});
