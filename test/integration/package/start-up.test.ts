import { cp, rm, symlink } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type OneKeyServer, startOneKeyServer } from '../../support/servers/one-key-server.ts';
import { run } from '../../support/processes/run.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** Uses a copy of the build without the lazily loaded script, so any command that needs that script fails. */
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

  it('`get` runs without loading etcdctl-more.cjs, the bundle of less common features', async () => {
    const words = ['get', 'foo', '--endpoints', server.endpoint];
    expect(await start('etcdctl.js', ...words)).toEqual({ exitCode: 0, out: 'foo\nbar\n', err: '' });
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
