import { expect, it } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { Home } from '../../../support/home.ts';
import { setUp } from '../../../support/library.ts';

it.each([
  'del a --prefix --yes --endpoints=URL',
  'defrag --only-endpoints=URL',
  'export a --context=p --compare-endpoints=URL',
  'endpoint status --context=p',
  'context show p',
  'make-mirror --once --prefix=a --context=p URL',
])("`%s` connects, and does not show the password of an endpoint's URL", async (line) => {
  const { cluster } = await setUp({ data: { a: '1' } });
  const url = cluster.endpoints.join().replace('//', '//root:secret@');
  const home = new Home();
  home.write('p', { endpoints: [url] });
  const env = { ...home.env, ETCDCTL_COMMAND_TIMEOUT: '60s', ETCDCTL_DIAL_TIMEOUT: '60s' };
  const { out, err, configs } = await runCli(line.replace('URL', url).split(' '), openClient, { env, tty: true });
  const seen = out + err + configs.flatMap(({ endpoints }) => endpoints).join();
  expect(seen).toContain('***@127.0.0.1');
  expect(seen).not.toContain('secret');
});
