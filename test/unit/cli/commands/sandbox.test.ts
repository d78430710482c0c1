import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { sandboxCommand, type StartSandbox } from '../../../../src/cli/commands/sandbox.ts';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import type { CommandNode } from '../../../../src/cli/program/command-node.ts';
import type { ChildExit, ChildOptions } from '../../../../src/cli/io/io.ts';
import { main } from '../../../../src/cli/main.ts';
import type { RunningSandbox, SandboxOptions } from '../../../../src/embed/sandbox/index.ts';
import { type FakeIo, fakeIo, type FakeIoOptions } from '../../../support/fakes/fake-io.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { snapshotAfter } from '../../operations/backup/bench.ts';

interface Run {
  readonly code: number;
  readonly io: FakeIo;
  /** What happened, in order. */
  readonly events: readonly string[];
  readonly started: readonly SandboxOptions[];
  readonly children: readonly (readonly string[])[];
  readonly childEnv: ChildOptions['env'] | undefined;
}

interface Doubles extends FakeIoOptions {
  readonly exit?: ChildExit;
  readonly start?: StartSandbox;
  /** Called while the cluster starts. */
  readonly whileStarting?: (io: FakeIo) => void;
  /** Called while the command runs, or while the sandbox waits if there is no command. */
  readonly meanwhile?: (io: FakeIo, child: ChildOptions | undefined) => void;
}

/** Runs `etcdctl sandbox …` with a fake cluster and a fake child process. */
async function runSandbox(argv: readonly string[], doubles: Doubles = {}): Promise<Run> {
  const events: string[] = [];
  const started: SandboxOptions[] = [];
  const children: (readonly string[])[] = [];
  let childEnv: ChildOptions['env'] | undefined;
  const io: FakeIo = fakeIo({
    ...doubles,
    runChild: async (command, options) => {
      events.push('child');
      children.push(command);
      childEnv = options.env;
      doubles.meanwhile?.(io, options);
      return doubles.exit ?? { code: 0 };
    },
  });
  const running: RunningSandbox = {
    endpoints: ['http://127.0.0.1:1001', 'http://127.0.0.1:1002'],
    env: { ETCDCTL_ENDPOINTS: '127.0.0.1:1001,127.0.0.1:1002', ETCDCTL_CERT: undefined },
    envFile: '/tmp/sandbox/env',
    stop: async () => void events.push('stop'),
  };
  const start: StartSandbox = async (options, signal) => {
    events.push('start');
    started.push(options);
    doubles.whileStarting?.(io);
    if (doubles.start !== undefined) return doubles.start(options, signal);
    if (!argv.slice(0, -1).includes('--') && doubles.tty !== true)
      setImmediate(() => doubles.meanwhile?.(io, undefined));
    return running;
  };
  const tree: CommandNode = {
    ...etcdctlTree,
    children: (etcdctlTree.children ?? []).map((node) =>
      node.name === 'sandbox' ? { ...node, load: async () => sandboxCommand(start) } : node,
    ),
  };
  const code = await main(tree, ['sandbox', ...argv], io);
  return { code, io, events, started, children, childEnv };
}

it.each([
  ['', '--tls'],
  ['--data-dir=kept', '--tls --auth=false'],
  ['--data-dir=kept --tls', '--auth=false'],
  ['--data-dir=kept --tls --client-cert-auth=false', '--client-cert-auth=true --auth=false'],
  ['--tls-ca=a --tls-cert=b --tls-key=c', '--tls-client-cert=FILE --tls-client-key=FILE'],
  [
    '--tls-ca=a --tls-cert=b --tls-key=c --client-cert-auth=false',
    '--tls-client-cert=FILE --tls-client-key=FILE --client-cert-auth=true',
  ],
])('sandbox %s names all flags with which certificates replace the login', async (given, advised) => {
  const start: StartSandbox = async () => ({
    endpoints: [],
    env: {},
    envFile: '/tmp/sandbox/env',
    hasDefaultAuth: true,
    stop: async () => undefined,
  });
  const { io } = await runSandbox([...given.split(' ').filter(Boolean), '--', 'true'], { start });
  // If certificates are demanded already, --auth=false does not open the keys to every account.
  expect(io.err()).toContain(`instead of a login, give ${advised}${advised === '--auth=false' ? '\n' : '. To let'}`);
});

it('sandbox --data takes the newest backup of a folder', async () => {
  const folder = temporaryFolder('backups-');
  const pathOf = (day: number): string => join(folder, `etcd-2020-01-0${day}.db`);
  for (const day of [1, 2]) {
    writeFileSync(pathOf(day), snapshotAfter('a=1'));
    utimesSync(pathOf(day), new Date(Date.UTC(2020, 0, day)), new Date(Date.UTC(2020, 0, day)));
  }
  expect(await runSandbox([`--data=${folder}`, '--', 'true'])).toMatchObject({
    code: 0,
    started: [{ data: pathOf(2) }],
  });
});

describe('flags', () => {
  it.each([
    [[], { size: 1, port: 0, dataDir: undefined, tls: false }],
    [['--auth=false'], { auth: false }],
    [['--size', '3', '--tls', '--auth'], { size: 3, tls: true, auth: true }],
    [['--port', '2379', '--data-dir', '/data'], { port: 2379, dataDir: '/data' }],
  ] as const)('sandbox %j starts a cluster with the expected options', async (flags, expected) => {
    const { started } = await runSandbox([...flags, '--', 'true']);
    expect(started).toMatchObject([expected]);
  });

  it.each([
    [['--size', '0', '--', 'true'], /invalid --size 0: must be 1 to 9/],
    [['--size', '10', '--', 'true'], /invalid --size 10: must be 1 to 9/],
    [['--port', '65535', '--size', '2', '--', 'true'], /invalid --port 65535: must be 0 to 65534/],
    [['--port', '-1', '--', 'true'], /invalid --port -1: must be 0 to 65535/],
    [['true'], /run after --, as in: etcdctl sandbox -- npm test/],
    [['true', '--', 'false'], /run after --/],
  ] as const)('sandbox refuses %j, and starts nothing', async (argv, message) => {
    const { code, io, events } = await runSandbox([...argv]);
    expect([code, events]).toEqual([128, []]);
    expect(io.err()).toMatch(message);
  });

  it('sandbox --help describes the command and lists its flags', async () => {
    const { io } = await runSandbox(['--help']);
    for (const text of [
      '--size',
      '--port',
      '--data-dir',
      '--tls',
      '--auth',
      'only for tests',
      'etcdctl sandbox -- npm test',
    ]) {
      expect(io.out()).toContain(text);
    }
  });
});

describe('with a command', () => {
  it("sandbox runs its command with the cluster's variables, and then stops the cluster", async () => {
    const { code, events, children, childEnv } = await runSandbox(['--', 'npm', 'test', '--', '-x']);
    expect([code, events, children]).toEqual([0, ['start', 'child', 'stop'], [['npm', 'test', '--', '-x']]]);
    expect(childEnv).toEqual({ ETCDCTL_ENDPOINTS: '127.0.0.1:1001,127.0.0.1:1002', ETCDCTL_CERT: undefined });
  });

  it.each([
    [{ code: 7 }, 7],
    [{ code: -1, signal: 'killed', signalNumber: 9 }, 137],
    [{ code: -1, signal: 'terminated', signalNumber: 15 }, 143],
    [{ code: -1, startError: 'exec: "nope": executable file not found in $PATH' }, 127],
    [{ code: -1, startError: 'fork/exec ./data: permission denied' }, 126],
  ] as const)("sandbox turns its command's result %o into exit code %i", async (exit, expected) => {
    const { code, events } = await runSandbox(['--', 'command'], { exit });
    expect([code, events.at(-1)]).toEqual([expected, 'stop']);
  });

  it('sandbox writes nothing to stdout while it runs a command', async () => {
    const { io } = await runSandbox(['--', 'command'], { tty: true });
    expect(io.out()).toBe('');
    expect(io.err()).toMatch(/on this machine/);
  });

  it.each([
    [0, /^$/],
    [1, /on this machine.*\n {2}endpoints: /],
  ])(
    'without a terminal, sandbox describes its cluster only if the command fails (exit code %i)',
    async (code, expected) => {
      const { io } = await runSandbox(['--', 'command'], { exit: { code } });
      expect(io.err()).toMatch(expected);
    },
  );

  it.each([
    ['SIGTERM', true],
    ['SIGINT', false],
  ] as const)('sandbox forwards %s to its command: %s', async (signal, expected) => {
    let isAsked: boolean | undefined;
    await runSandbox(['--', 'command'], {
      meanwhile: (io, child) => {
        io.interrupt(signal);
        isAsked = child?.terminate?.aborted;
      },
    });
    expect(isAsked).toBe(expected);
  });

  it.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)('after %s during the start, sandbox exits with %d and does not run its command', async (signal, code) => {
    const whileStarting = (io: FakeIo) => io.interrupt(signal);
    expect(await runSandbox(['--', 'true'], { whileStarting })).toMatchObject({ code, events: ['start', 'stop'] });
    const start: StartSandbox = (_, { aborted }) => Promise.reject(new Error(aborted ? 'interrupted' : 'no signal'));
    const ended = await runSandbox(['--', 'true'], { whileStarting, start });
    expect([ended.code, ended.events, ended.io.err()]).toEqual([code, ['start'], '']);
  });
});

describe('without a command', () => {
  it.each(['SIGINT', 'SIGTERM'] as const)(
    'sandbox without a command runs until %s, and says how to connect',
    async (signal) => {
      const { code, io, events } = await runSandbox([], { meanwhile: (fake) => fake.interrupt(signal) });
      expect([code, events]).toEqual([0, ['start', 'stop']]);
      expect(io.err()).toContain('endpoints: http://127.0.0.1:1001,http://127.0.0.1:1002');
      expect(io.err()).toContain('. /tmp/sandbox/env');
    },
  );

  it.each([
    [':', '--no-globalrcs'],
    ['ZDOTDIR=/home', '-f'],
    ['[ "$2" = -i ] && ZDOTDIR=/home', '-f'],
    ['[ "$1" = -f ] || ZDOTDIR=/home', '-f'],
  ])("on a terminal, and with `%s` as the system's zshenv, sandbox starts zsh %s", async (zshenv, flag) => {
    const zsh = join(temporaryFolder('shell-'), 'zsh');
    writeFileSync(zsh, `#!/bin/sh\n${zshenv}\necho "<$ZDOTDIR>"`, { mode: 0o755 });
    const { code, children, io } = await runSandbox([], { tty: true, env: { SHELL: zsh }, exit: { code: 3 } });
    expect([code, children, io.err().includes('ZDOTDIR')]).toEqual([3, [[zsh, flag]], flag === '-f']);
  });

  it('sandbox starts /bin/sh if SHELL is not set', async () => {
    const { children } = await runSandbox([], { tty: true });
    expect(children).toEqual([['/bin/sh']]);
  });
});

describe('a cluster that does not start', () => {
  it('sandbox reports why its cluster did not start, and runs no command', async () => {
    const failing: StartSandbox = () =>
      Promise.reject(
        new Error(
          'the cluster did not start: cannot listen on 127.0.0.1:2379: listen EADDRINUSE: address already in use',
          { cause: Object.assign(new Error('the latest log events of the members'), { logLines: ['warn: more'] }) },
        ),
      );
    const { code, io, events } = await runSandbox(['--', 'command'], { start: failing });
    expect([code, events]).toEqual([1, ['start']]);
    expect(io.err()).toBe(
      [
        'Error: the cluster did not start: cannot listen on 127.0.0.1:2379: listen EADDRINUSE: address already in use',
        '  warn: more',
        '  hint: choose another --port, or leave it out to use free ports\n',
      ].join('\n'),
    );
  });
});

describe('mistakes in CI', () => {
  it.each([[['--']], [['--', '']]])('sandbox refuses %j, which lacks its command', async (words) => {
    const { code, io, events } = await runSandbox(words);
    expect([code, events]).toEqual([128, []]);
    expect(io.err()).toContain('Error: the command after -- is missing');
  });

  it.each([
    ['a && b', true],
    ['npm test', true],
    ['CI=1', true],
    ['cd', true],
    ['missing', false],
  ])('if the program "%s" is not found, the hint to use a shell is shown: %s', async (program, isShown) => {
    const { code, io } = await runSandbox(['--', program], { exit: { code: -1, startError: 'not found' } });
    expect([code, io.err().includes("sh -c 'COMMANDS' after --")]).toEqual([127, isShown]);
  });
});
