/** Only a process shows how many bytes a command takes from stdin, and the two runtimes differ in that. */
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Cluster, startCluster } from '../../../../src/embed/index.ts';
import { asShellJob, PATIENT_ENV, run, type RunOptions } from '../../../support/processes/run.ts';
import { builtFile, subject } from '../../../support/processes/subject.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

let cluster: Cluster;
beforeAll(async () => void (cluster = await startCluster()));
afterAll(() => cluster.stop());

describe.each([
  ['the Node build', () => subject('etcdctl')],
  ['the standalone executable', () => builtFile()],
])('%s', (_, program) => {
  /** Runs a script of bash, in which `e` is etcdctl. Authentication is off, so every login succeeds. */
  async function sh(script: string, options: Partial<RunOptions> = {}) {
    const cwd = options.cwd ?? temporaryFolder('stdin-');
    const env = { ...PATIENT_ENV, PATH: process.env.PATH, HOME: cwd, ETCDCTL_ENDPOINTS: cluster.endpoints.join() };
    const argv = ['bash', '-c', `e() { "$E" "$@"; }; set -e; ${script}`] as const;
    const result = await run({ argv, cwd, env: { ...env, E: program() }, ...options });
    expect(result.stepFailure).toBeUndefined();
    return { code: result.exitCode, out: result.stdout.toString(), err: result.stderr.toString() };
  }

  const sources = [
    ['a file', 'cat >input; { COMMANDS; } <input'],
    ['a pipe', 'cat | { COMMANDS; }'],
    ['a socket', 'COMMANDS'],
  ] as const;

  it.each(sources)('each password takes one line of %s, and leaves the rest to the next program', async (_, form) => {
    const commands = 'e --user=a user add u >&2; e user passwd u --interactive=false >&2; e user delete u >&2; cat';
    const stdin = { text: 'new\r\nnew\nlogin\nnewer\nrest\n' };
    expect(await sh(form.replace('COMMANDS', commands), { stdin })).toMatchObject({ code: 0, out: 'rest\n' });
  });

  it.each(sources)('put reads the password of the login from %s, and then a large value', async (_, form) => {
    const [cwd, value] = [temporaryFolder('stdin-'), randomBytes(300_000)];
    const stdin = { text: Buffer.concat([Buffer.from('login\n'), value]) };
    const script = `${form.replace('COMMANDS', 'e --user=a put large')}; e get large --raw >value`;
    expect(await sh(script, { stdin, cwd })).toMatchObject({ code: 0, out: 'Password: \nOK\n' });
    expect(readFileSync(join(cwd, 'value')).equals(value)).toBe(true);
  });

  it('a password that arrives in parts is read to the end of its line', async () => {
    const steps = [
      { send: 'new\nn' },
      { waitFor: 'confirmation: ' },
      { send: 'ew\nrest' },
      { endInput: true },
    ] as const;
    const { out } = await sh('cat | { e user add parts; e user delete parts; cat; }', { steps });
    expect(out).toMatch(/User parts deleted\nrest$/);
  });

  it('a snapshot and an export on stdout can be read again after a prompt', async () => {
    const script = `e put k v; echo pw | e --user=a snapshot save - >db; e snapshot verify db
      echo pw | e --user=a export k >keys; e import keys --if-exists=skip`;
    expect(await sh(script)).toMatchObject({ code: 0, err: expect.stringContaining('Password: \n') });
  });

  it('on a terminal, the lines that were typed after a password are left to the next program', async () => {
    const steps = [{ waitFor: 'Password: ' }, { send: 'secret\nrest\n' }, { waitFor: 'left: rest' }];
    const { out } = await sh('e --user=a get none; read -r line; echo "left: $line"', { terminal: true, steps });
    expect(out).not.toContain('secret');
  });

  it('on a terminal, a password can be corrected with Backspace and Ctrl-U', async () => {
    const steps = [
      { waitFor: 'Password of typed: ' },
      { send: 'wrong\u0015pw\u00e4\u{1f511}\u007f\r' },
      { waitFor: 'confirmation: ' },
      { send: 'pw\u00e4\r' },
    ];
    expect(await sh('e user add typed; e user delete typed', { terminal: true, steps })).toMatchObject({ code: 0 });
  });

  it.each([
    ['an empty line', '\n\n'],
    ['Ctrl-D', '\n\u0004'],
  ])('after a paste that ends with %s, the shell gets the next line', async (_, end) => {
    const cwd = temporaryFolder('stdin-');
    writeFileSync(join(cwd, 'session'), '"$E" context add pasted -\nread -r line; echo "left: $line"\n');
    const steps = [
      { waitFor: 'Paste' },
      { send: `etcdctl --endpoints=127.0.0.1:1${end}` },
      { waitFor: 'Context pasted' },
      { send: 'rest\n' },
      { waitFor: 'left: rest' },
    ];
    const script = `unset ETCDCTL_ENDPOINTS; exec ${asShellJob('. ./session')}`;
    expect(await sh(script, { terminal: true, steps, cwd })).toMatchObject({ code: 0 });
  });

  it('lock fails if a real-time signal kills its command', async ({ skip }) => {
    if (process.platform !== 'linux') skip('only Linux has real-time signals');
    expect(await sh(`e lock job -- sh -c 'kill -35 $$'`)).toMatchObject({
      code: 255,
      err: expect.stringMatching(/^Error: signal: (signal 35|real-time)\n$/),
    });
  });
});
