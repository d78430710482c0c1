import { expect, it } from 'vitest';
import { serverError } from '../../../../src/cli/v2/failures.ts';
import { withV3Hint } from '../../../../src/cli/v2/v3-hint.ts';
import { V2Error } from '../../../../src/client/v2/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeIo, type FakeIoOptions } from '../../../support/fakes/fake-io.ts';
import { serveHttp } from '../../../support/servers/http-server.ts';
import { linesOf } from '../../../support/advice.ts';

const V3 = { ETCDCTL_REPLACES: '3.3.15', ETCDCTL_CACERT: 'ca.crt' };
const failure = (hint: string) => serverError(new V2Error('failed', [{ cause: 'a cause', hint, needsTls: true }]));

it.each(['give --cert=FILE', 'give --cacert=FILE', 'use https://'])(
  "with v3's certificate variables, ETCDCTL_API=3 replaces the hint to %s",
  (hint) => {
    const error = withV3Hint(fakeIo({ env: V3 }), failure(hint), 'member list', ['member', 'list']);
    expect(linesOf(error)).toEqual(['a cause', expect.stringMatching(/ETCDCTL_API=3.* ignores ETCDCTL_CACERT$/)]);
    expect(error).toMatchObject({ exitCode: 4, message: failure(hint).message });
  },
);

it.each<[string, string, Record<string, string>]>([
  ['get k', 'get', { ETCDCTL_API: '2' }],
  ['get k', 'get', { ETCDCTL_CA_FILE: 'ca.crt' }],
  ['get k', 'get', { ETCDCTL_CACERT: '' }],
  ['--ca-file=ca.crt get k', 'get', {}],
  ['set k v', 'set', {}],
])('%s keeps the hints of v2 (%s with %j)', (line, name, env) => {
  const error = failure('give --cert=FILE');
  expect(withV3Hint(fakeIo({ env: { ...V3, ...env } }), error, name, line.split(' '))).toBe(error);
});

it('only a person is told that a key which v2 lacks may be in v3', async () => {
  const { url } = await serveHttp(() => ({
    status: 404,
    body: '{"errorCode":100,"message":"Key not found","cause":"/k","index":1}',
  }));
  const get = (options: FakeIoOptions) =>
    runCli([`--endpoints=${url}`, 'get', 'k'], undefined, { ...options, env: V3 });
  expect(await get({ tty: true })).toMatchObject({ code: 4, err: expect.stringContaining('ETCDCTL_API=3') });
  expect(await get({ tty: true, isBehindExec: true })).toMatchObject({
    code: 4,
    err: expect.not.stringContaining('hint'),
  });
});
