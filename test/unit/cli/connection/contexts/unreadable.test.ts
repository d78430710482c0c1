/** A home folder that cannot be read, as on a dead mount. */
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { nodeFiles } from '../../../../../src/base/files/node-files.ts';
import { statFiles } from '../../../../../src/base/files/system-files.ts';
import { FileError } from '../../../../../src/base/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { KeyStore } from '../../../../support/fakes/key-store.ts';
import { Home } from '../../../../support/home.ts';

let home: Home;
beforeEach(() => void (home = new Home()));

const MIRROR = 'make-mirror --endpoints=127.0.0.1:1 --once --prefix=a --dest-prefix=b 127.0.0.1:2';
const run = (line: string, env = {}) =>
  runCli(line.split(' '), new KeyStore({ a: '1' }).client, { env: { ...home.env, ...env } });

it.each(['get a', 'put a 2', MIRROR])('`%s` is refused, and works in both ways that its error shows', async (line) => {
  for (const files of [statFiles, nodeFiles]) {
    const stat = vi.spyOn(files, 'stat').mockImplementation((path) => {
      if (path.startsWith(home.path)) throw new FileError('stat', path, 'ENOTCONN', 'socket is not connected');
      return undefined;
    });
    onTestFinished(() => stat.mockRestore());
  }
  expect(await run(line)).toMatchObject({
    code: 1,
    err: expect.stringContaining('add --context="" or set ETCDCTL_CONTEXT=""'),
  });
  expect(await run(`${line} --context=`)).toMatchObject({ code: 0 });
  expect(await run(line, { ETCDCTL_CONTEXT: '' })).toMatchObject({ code: 0 });
});

it('with --context="", make-mirror still refuses a protected destination if the contexts can be read', async () => {
  home.write('prod', { endpoints: ['127.0.0.1:2'], protected: true });
  expect(await run(`${MIRROR} --context=`)).toMatchObject({ code: 1, err: expect.stringContaining('protected') });
});
