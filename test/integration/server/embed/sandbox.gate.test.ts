import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { PATIENT_ENV, run as runProcess, shellQuote } from '../../../support/processes/run.ts';
import { needs } from '../../../support/skipped.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const scratch = temporaryFolder('sandbox-test-');

describe('etcdctl sandbox, as a process', () => {
  async function run(...args: readonly string[]): Promise<{ code: unknown; out: string }> {
    const { exitCode, stdout } = await runProcess({
      argv: [process.execPath, 'bin/etcdctl.js', 'sandbox', ...args],
      env: { ...process.env, ...PATIENT_ENV, TMPDIR: scratch, ETCDCTL_CERT: '/of/another/cluster.crt' },
    });
    return { code: exitCode, out: stdout.toString() };
  }

  it("`sandbox` runs a command against a new cluster, and exits with the command's exit code", async () => {
    const etcdctl = `"${process.execPath}" bin/etcdctl.js`;
    const { code, out } = await run(
      '--size',
      '3',
      '--tls',
      '--auth',
      '--',
      'sh',
      '-c',
      `${etcdctl} put key value && ${etcdctl} get key; exit 7`,
    );
    expect([code, out]).toEqual([7, 'OK\nkey\nvalue\n']);
    expect(readdirSync(scratch)).toEqual([]);
  });

  it.each([
    ['KILL', 137],
    ['TERM', 143],
  ])('when its command is killed by SIG%s, `sandbox` exits with %i', async (signal, expected) => {
    expect(await run('--', 'sh', '-c', `kill -${signal} $$`)).toEqual({ code: expected, out: '' });
  });

  it('`sandbox` unsets variables that belong to other clusters', async () => {
    const { out } = await run('--', 'sh', '-c', 'echo "${ETCDCTL_CERT-none}"');
    expect(out).toBe('none\n');
  });
});

describe('the command of a sandbox', () => {
  needs('/proc on Linux');

  /** Neither the tools nor Node.js are on this PATH. */
  const installed = temporaryFolder('sandbox-path-');
  const temporary = temporaryFolder("sandbox's $tmp ");
  afterAll(() => [installed, temporary].forEach((directory) => rmSync(directory, { recursive: true })));

  async function inSandbox(words: readonly string[], TMPDIR = temporary, env = {}) {
    const { exitCode, stdout, stderr } = await runProcess({
      argv: [process.execPath, 'bin/etcdctl.js', 'sandbox', ...words],
      env: { PATH: installed, TMPDIR, ...PATIENT_ENV, ...env },
    });
    expect(readdirSync(temporary)).toEqual([]);
    return { exitCode, out: stdout.toString(), err: stderr.toString() };
  }

  it('a sandbox command finds etcdctl and etcdutl from any directory, even if they are not installed', async () => {
    const script = 'cd / && etcdctl put k "a  \\$b" && etcdctl get k && etcdutl version';
    expect(await inSandbox(['--', '/bin/sh', '-c', script])).toMatchObject({
      exitCode: 0,
      out: expect.stringMatching(/^OK\nk\na {2}\$b\netcdutl version: /),
    });
  });

  it('the command of a sandbox may be etcdctl itself', async () => {
    expect(await inSandbox(['--', 'etcdctl', 'put', 'k', 'v'])).toMatchObject({ exitCode: 0, out: 'OK\n' });
  });

  it('etcdctl in a sandbox reaches the sandbox, even if the environment names a Kubernetes pod', async () => {
    const env = { ETCDCTL_KUBE_POD: 'kube-system/etcd-prod', ETCDCTL_KUBE_CONTEXT: 'prod' };
    expect(await inSandbox(['--', 'etcdctl', 'put', 'k', 'v'], temporary, env)).toMatchObject({
      exitCode: 0,
      out: 'OK\n',
    });
  });

  it("etcdctl uses the default message size limits if the flags are negative, as Go's etcdctl does", async () => {
    const words = ['--', 'etcdctl', 'put', 'k', 'v', '--max-request-bytes=-1', '--max-recv-bytes=-1'];
    expect(await inSandbox(words)).toMatchObject({ exitCode: 0, out: 'OK\n' });
  });

  it('`sandbox` warns but still runs its command if the temporary directory cannot be added to PATH', async () => {
    expect(await inSandbox(['--', '/bin/sh', '-c', 'exit 7'], mkdtempSync(join(installed, 'a:b')))).toMatchObject({
      exitCode: 7,
      err: expect.stringContaining('has ":" in its name'),
    });
  });

  it('`sandbox` warns but still runs its command if the temporary directory does not exist', async () => {
    const words = [`--data-dir=${join(installed, 'data')}`, '--', '/bin/sh', '-c', 'exit 7'];
    expect(await inSandbox(words, join(temporary, 'missing'))).toMatchObject({
      exitCode: 7,
      err: expect.stringContaining('Warning: cannot put etcdctl and etcdutl on PATH: '),
    });
  });

  it("`sandbox` refuses a member's data directory as --data-dir, and serves its keys with --data", async () => {
    const [own, restored] = [join(installed, 'own'), join(installed, 'restored')];
    const on = (directory: string, script: string) =>
      inSandbox([`--data-dir=${directory}`, '--', '/bin/sh', '-c', script]);
    await on(own, `etcdctl put /saved 1 && etcdctl snapshot save ${shellQuote(own)}.db`);
    const restore = await on(own, `etcdutl snapshot restore ${shellQuote(own)}.db --data-dir=${shellQuote(restored)}`);
    expect(restore).toMatchObject({ exitCode: 0 });

    const read = await on(restored, 'etcdctl get /saved');
    expect(read).toMatchObject({ exitCode: 1, out: '', err: expect.stringContaining('sandbox --data') });
    expect(readdirSync(restored)).toEqual(['member']);
    for (const data of [restored, `${own}.db`]) {
      const words = [`--data=${data}`, '--', '/bin/sh', '-c', 'etcdctl get /saved'];
      expect(await inSandbox(words)).toMatchObject({ exitCode: 0, out: '/saved\n1\n' });
    }
    expect(await inSandbox([`--data=${own}.db`, `--data-dir=${own}`, '--', '/bin/true'])).toMatchObject({
      exitCode: 1,
      err: expect.stringContaining('--data would overwrite'),
    });
  });

  it('in a sandbox, an installed etcdctl takes precedence, and the sandbox provides etcdutl if it is not installed', async () => {
    writeFileSync(join(installed, 'etcdctl'), '#!/bin/sh\necho installed\n', { mode: 0o700 });
    expect(await inSandbox(['--', '/bin/sh', '-c', 'etcdctl version && etcdutl version'])).toMatchObject({
      exitCode: 0,
      out: expect.stringMatching(/^installed\netcdutl version: /),
    });
  });
});
