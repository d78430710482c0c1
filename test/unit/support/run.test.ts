import { describe, expect, it } from 'vitest';
import { run, shellQuote, type RunOptions, type RunResult } from '../../support/processes/run.ts';
import { itWith, needs } from '../../support/skipped.ts';

function sh(script: string, options: Omit<RunOptions, 'argv'> = {}): Promise<RunResult> {
  return run({ argv: ['sh', '-c', script], env: { PATH: process.env.PATH }, ...options });
}

describe('run', () => {
  it('run() captures stdout and stderr separately, byte for byte', async () => {
    const result = await sh(`printf 'a\\000\\377'; printf 'b\\n' >&2; exit 7`);
    expect(result.stdout).toEqual(Buffer.from([0x61, 0x00, 0xff]));
    expect(result.stderr.toString()).toBe('b\n');
    expect(result.exitCode).toBe(7);
  });

  it.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGKILL', 137],
  ])('run() reports death by %s with the same exit code as a shell', async (signal, exitCode) => {
    expect((await sh(`kill -${signal.slice(3)} $$`)).exitCode).toBe(exitCode);
  });

  it('run() rejects when the command does not exist', async () => {
    await expect(run({ argv: ['/no-such-path/tool'] })).rejects.toThrow('ENOENT');
  });

  it('run() kills a command that takes too long', async () => {
    const result = await sh('exec sleep 30', { timeoutMs: 50 });
    expect(result).toMatchObject({ timedOut: true, exitCode: 137 });
  });

  it('run() passes only the given variables, and the folders, PATH and the time zone of the test', async () => {
    const result = await run({ argv: ['/usr/bin/env'], env: { ONLY: 'this' } });
    expect(result.stdout.toString()).toMatch(
      /^HOME=.*\nTMPDIR=.*\nTZ=.*\nTEST_ETCD_HOST_ROOT=.*\nPATH=.*\nONLY=this\n$/,
    );
  });
});

describe('stdin', () => {
  it('run() writes the given text to stdin', async () => {
    expect((await sh('cat', { stdin: { text: 'one\ntwo' } })).stdout.toString()).toBe('one\ntwo');
  });

  it('run() gives the command an empty stdin by default', async () => {
    expect((await sh('cat; echo end')).stdout.toString()).toBe('end\n');
  });

  itWith('/proc')('run() can start a command with stdin closed', async () => {
    const result = await sh('[ -e /proc/self/fd/0 ] || echo closed; exit 3', { stdin: 'closed' });
    expect(result.exitCode).toBe(3);
    expect((await sh('cat', { stdin: 'closed' })).stderr.toString()).toContain('Bad file descriptor');
  });

  it('run() succeeds even if the command does not read its stdin', async () => {
    const result = await sh('exit 0', { stdin: { text: 'x'.repeat(1_000_000) } });
    expect(result.exitCode).toBe(0);
  });
});

describe('terminal', () => {
  needs("util-linux's script");

  it("with terminal: true, run() connects the command's stdin, stdout and stderr to a terminal, and returns the exit code", async () => {
    const result = await sh('test -t 0 && test -t 1 && test -t 2 && echo "it\'s a tty"; exit 5', { terminal: true });
    expect(result.stdout.toString()).toBe("it's a tty\r\n");
    expect(result.exitCode).toBe(5);
  });

  it("run() can answer a command's prompt on a terminal", async () => {
    const result = await sh('printf "name? "; read -r name; echo "hello $name"', {
      terminal: true,
      steps: [{ waitFor: 'name? ' }, { send: 'you\n' }, { waitFor: 'hello you' }],
    });
    expect(result).toMatchObject({ exitCode: 0, stepFailure: undefined });
  });
});

describe('steps', () => {
  it('run() can alternate between waiting for output and sending input, and never matches the same output twice', async () => {
    const result = await sh('echo ready; read -r a; echo "got $a"; read -r b; echo "got $b"', {
      steps: [{ waitFor: 'ready' }, { send: '1\n' }, { waitFor: /got \d/ }, { send: '2\n' }, { waitFor: /got \d/ }],
    });
    expect(result.stepFailure).toBeUndefined();
    expect(result.stdout.toString()).toBe('ready\ngot 1\ngot 2\n');
  });

  it('run() can send a signal to the running command', async () => {
    const result = await sh('trap "echo caught >&2; exit 9" USR1; echo ready; while :; do sleep 0.01; done', {
      steps: [{ waitFor: 'ready' }, { signal: 'SIGUSR1' }, { waitFor: 'caught', in: 'stderr' }],
    });
    expect(result).toMatchObject({ exitCode: 9, stepFailure: undefined });
  });

  it('run() can close the stdin of the running command', async () => {
    const result = await sh('cat; echo end', { steps: [{ send: 'x' }, { endInput: true }, { waitFor: 'xend' }] });
    expect(result.stepFailure).toBeUndefined();
  });

  it('run() can execute a second command while the first is running, and reports if the second command fails', async () => {
    const ran: string[] = [];
    const result = await sh('read -r line; echo "$line"', {
      steps: [{ shell: 'prepare' }, { send: 'go\n' }, { waitFor: 'go' }, { shell: 'fail' }],
      shell: (command) => {
        ran.push(command);
        return command === 'fail' ? Promise.reject(new Error('no luck')) : Promise.resolve();
      },
    });
    expect(ran).toEqual(['prepare', 'fail']);
    expect(result.stepFailure).toMatch(/step 4 .*no luck/);
  });

  it('if the output that run() waits for never appears, the error shows the actual output', async () => {
    const result = await sh('echo something', { steps: [{ waitFor: /other/ }] });
    expect(result.stepFailure).toMatch(/step 1 .*never came.*something/);
  });
});

describe('shellQuote', () => {
  it.each(['plain', 'two words', "it's", '$HOME `id` \\ "x"', '', 'line\nbreak'])(
    'shellQuote keeps %j as a single shell word',
    async (word) => {
      expect((await sh(`printf %s ${shellQuote(word)}`)).stdout.toString()).toBe(word);
    },
  );
});
