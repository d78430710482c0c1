import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { runOffline, runPatiently } from '../../../support/cli.ts';
import type { FakeIoOptions } from '../../../support/fakes/fake-io.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { wordsOf } from '../../../support/words.ts';
import { setUp } from '../../../support/library.ts';

const SILENCE = { code: 0, out: '', err: '' };

async function start(data: Record<string, string> = { key: 'value' }) {
  const { cluster } = await setUp({ data });
  return (line: string, options: FakeIoOptions = {}) =>
    runPatiently([`--endpoints=${cluster.endpoints.join()}`, ...wordsOf(line)], openClient, options);
}

it.each([
  ['a script', {}],
  ['a terminal', { tty: true }],
  ['a host that replaces 3.3', { env: { ETCDCTL_REPLACES: '3.3', ETCDCTL_API: '3' } }],
])('successful runs with --quiet print nothing for %s', async (_, options) => {
  const etcdctl = await start();
  const folder = temporaryFolder('quiet-');
  const file = join(temporaryFolder('quiet-'), 'backup.db');
  const checks = ['endpoint health', 'doctor', 'defrag', 'defrag --cluster --min-free=20MB,45%'];
  for (const line of [...checks, `snapshot save ${file}`, `snapshot save --dir=${folder}`])
    expect(await etcdctl(`${line} --quiet`, options), line).toMatchObject(SILENCE);
  for (const path of [file, folder])
    expect(await runOffline('etcdutl', ['snapshot', 'verify', path, '--quiet'], options)).toMatchObject(SILENCE);
});

it('a run with a warning prints the same with and without --quiet', async () => {
  const etcdctl = await start({});
  const file = join(temporaryFolder('quiet-'), 'empty.db');
  await etcdctl(`snapshot save ${file}`);
  const { code, out, err } = await etcdctl(`snapshot verify ${file}`);
  expect({ code, out, err }).toEqual({
    code: 0,
    out: expect.stringMatching(/^sound/),
    err: expect.stringMatching(/^Warning: /),
  });
  expect(await etcdctl(`snapshot verify ${file} --quiet`)).toMatchObject({ code, out, err });
});

it('a failed run with --quiet prints its result, the warnings that were held back, and its error', async () => {
  const etcdctl = await start();
  const line = 'endpoint health --only-endpoints=127.0.0.1:1 --command-timeout=50ms';
  const env = { ETCDCTL_TYPO: '1' };
  const { code, out, err } = await etcdctl(line, { env });
  expect(err).toMatch(/is unhealthy.*\nWarning: unrecognized .*\nError: unhealthy cluster/s);
  expect(await etcdctl(`${line} --quiet`, { env })).toMatchObject({ code, out, err });
});

it('--quiet keeps the data that was asked for on stdout', async () => {
  const etcdctl = await start();
  expect((await etcdctl('endpoint health --quiet -w json')).out).toContain('"health":true');
  expect((await etcdctl('doctor --quiet', { env: { ETCDCTL_WRITE_OUT: 'prometheus' } })).out).toContain('_doctor_ok');
  expect((await etcdctl('doctor --quiet --help')).out).toContain('--quiet');
  const stdin = (await etcdctl('snapshot save - --quiet')).io.outBytes();
  expect(await runOffline('etcdutl', ['snapshot', 'verify', '-', '--quiet'], { stdin })).toMatchObject(SILENCE);
});
