import { isAscii } from 'node:buffer';
import { cp, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type Cluster, startCluster } from '../../../src/embed/index.ts';
import { type OneKeyServer, startOneKeyServer } from '../../support/servers/one-key-server.ts';
import { run } from '../../support/processes/run.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** Uses a copy of the build without the large script, so any command that needs that script fails. */
describe('at start', () => {
  let directory: string;
  let server: OneKeyServer;

  beforeAll(async () => {
    directory = temporaryFolder('start-');
    for (const name of ['bin', 'dist']) {
      const filter = (path: string): boolean => !/(standalone|cache)$/.test(path);
      await cp(name, join(directory, name), { recursive: true, filter });
    }
    await symlink(resolve('node_modules'), join(directory, 'node_modules'));
    for (const tool of ['etcdctl', 'etcdutl']) await rm(join(directory, 'dist', `${tool}-more.cjs`));
    server = await startOneKeyServer();
  });

  afterAll(() => server.close());

  const start = async (tool: string, ...words: string[]): Promise<object> => {
    const { exitCode, stdout, stderr } = await run({
      argv: [process.execPath, join(directory, 'bin', tool), ...words],
    });
    return { exitCode, out: stdout.toString(), err: stderr.toString() };
  };

  it('`get` runs with only the first of the three scripts', async () => {
    const common = join(directory, 'dist/etcdctl-common.cjs');
    await rename(common, `${common}.away`);
    onTestFinished(() => rename(`${common}.away`, common));
    const words = ['get', 'foo', '--endpoints', server.endpoint];
    expect(await start('etcdctl.js', ...words)).toEqual({ exitCode: 0, out: 'foo\nbar\n', err: '' });
  });

  describe.each([false, true])('with TLS: %s', (tls) => {
    let cluster: Cluster;
    const flags = ['--dial-timeout=60s', '--command-timeout=60s'];

    beforeAll(async () => {
      cluster = await startCluster({ tls });
      flags.push(`--endpoints=${cluster.endpoints.join()}`);
      const files = cluster.tls ? { cacert: cluster.tls.ca, cert: cluster.tls.cert, key: cluster.tls.key } : {};
      for (const [flag, pem] of Object.entries(files)) {
        await writeFile(join(directory, flag), pem);
        flags.push(`--${flag}=${join(directory, flag)}`);
      }
    });

    afterAll(() => cluster.stop());

    it.each([
      'put a 1',
      'get a',
      'get a --prefix -w json',
      'del a',
      'member list',
      'member list -w table',
      'endpoint health',
      'endpoint status',
      'endpoint status -w table',
    ])('`%s` runs without loading etcdctl-more.cjs, the bundle of less common features', async (line) => {
      expect(await start('etcdctl.js', ...flags, ...line.split(' '))).toMatchObject({ exitCode: 0, err: '' });
    });
  });

  it.each(['etcdctl', 'etcdctl-common', 'etcdctl-more'])(
    '%s.cjs is ASCII, which V8 keeps in one byte per character',
    async (name) => expect(isAscii(await readFile(`dist/${name}.cjs`))).toBe(true),
  );

  it.each([
    ['20.20.2', 1],
    ['26.9.0', 1],
    ['26.10.0', 0],
    ['27.0.0', 0],
  ])('under Node.js %s, a tool exits with %d', async (release, code) => {
    const pretend = `data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '${release}' })`;
    for (const [tool, word] of Object.entries({ etcdutl: 'version', etcd: '--version' })) {
      const { exitCode, stderr } = await run({ argv: [process.execPath, '--import', pretend, `bin/${tool}.js`, word] });
      expect([exitCode, stderr.includes('26.10 or later is needed')], tool).toEqual([code, code === 1]);
    }
  });

  it('`version` runs without loading etcdctl-more.cjs, the bundle of less common features', async () => {
    expect(await start('etcdutl.js', 'version')).toMatchObject({ exitCode: 0, err: '' });
  });

  it('less common features, such as YAML output, are loaded from a separate bundle', async () => {
    expect(await start('etcdctl.js', 'get', 'foo', '-w', 'yaml')).toEqual({
      exitCode: 1,
      out: '',
      err: expect.stringMatching(/^Error: .*etcdctl-more\.cjs is missing\. In a clone, run `npm run build`\.\n$/),
    });
  });
});
