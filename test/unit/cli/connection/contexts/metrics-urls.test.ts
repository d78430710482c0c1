import { beforeEach, describe, expect, it } from 'vitest';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient } from '../../../../support/fakes/fake-client.ts';
import { Home } from '../../../../support/home.ts';

const home = new Home();
const etcdctl = (line: string, env: object = {}) =>
  runCli(line.split(' '), fakeClient({ kv: { range: {} } }), { env: { ...home.env, ...env } });

beforeEach(() => {
  home.write('prod', { version: 1, endpoints: ['prod:1'], 'metrics-urls': ['http://prod:2'], protected: true });
  home.use('prod');
});

describe('--metrics-urls', () => {
  it.each([
    ['the context', 'get k', {}, 'http://prod:2'],
    ['the flag', 'get k --metrics-urls=http://flag:2', {}, 'http://flag:2'],
    ['the variable', 'get k', { ETCDCTL_METRICS_URLS: 'http://variable:2' }, 'http://variable:2'],
  ])('metrics URLs from %s are used together with the current context', async (_source, line, env, url) => {
    expect(await etcdctl(line, env)).toMatchObject({
      err: '',
      configs: [{ endpoints: ['prod:1'], metricsUrls: [url] }],
    });
  });

  it('context add --metrics-urls updates an existing context, and keeps its other settings', async () => {
    expect((await etcdctl('context add prod --metrics-urls=http://a:2,http://b:2 --yes')).code).toBe(0);
    expect(JSON.parse((await etcdctl('context show prod -w json')).out)).toMatchObject({
      endpoints: ['prod:1'],
      metrics_urls: ['http://a:2', 'http://b:2'],
      protected: true,
    });
  });

  it('a context is refused if its metrics-urls is not a list', async () => {
    home.write('prod', { endpoints: ['prod:1'], 'metrics-urls': 2381 });
    expect(await etcdctl('get k')).toMatchObject({
      code: 1,
      err: expect.stringContaining('"metrics-urls" must be a list'),
    });
  });
});
