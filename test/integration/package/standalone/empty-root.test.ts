/** Runs the standalone executable in an otherwise empty chroot: no C library, no /proc, no /dev and no environment. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { OwnEtcd } from '../../../support/servers/own-etcd.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { run, shellQuote } from '../../../support/processes/run.ts';
import { builtFile } from './file.ts';
import { Root, rootEnv, whyNoRoot } from './root.ts';

const why = whyNoRoot();
if (why !== undefined) console.log(`*** SKIPPED: the standalone file in an empty root: ${why} ***`);

describe.skipIf(why !== undefined)('in a root with nothing but itself', () => {
  let root: Root;
  beforeAll(async () => {
    root = await Root.make();
  });
  afterAll(() => root.remove());

  it.each([['version'], ['--help'], ['watch', '--help'], ['options'], ['completion', 'bash'], ['nonsense'], ['get']])(
    'in an empty chroot, etcdctl %s %s prints the same as on a normal system',
    async (...words) => {
      expect(await root.etcdctl(words)).toEqual(await run({ argv: [builtFile(), ...words], env: {} }));
    },
  );

  it('in an empty chroot, etcdctl refuses an argument with invalid UTF-8, because it cannot recover the original bytes', async () => {
    const before = String.raw`set -- "$@" "$(printf '\377')"`;
    const { exitCode, stderr } = await root.etcdctl(['--endpoints=127.0.0.1:1', 'put', 'k'], { before });
    expect([exitCode, String(stderr)]).toEqual([128, expect.stringContaining('argument 4 contains invalid UTF-8')]);
  });

  it('in an empty chroot, etcdctl leaves no files behind', async () => {
    await root.etcdctl(['version']);
    expect(await root.list()).toEqual(['etcdctl']);
  });

  it.each([
    ['stdin', '<&-', { stdout: /^etcdctl version: .*\nAPI version: .*\n$/, stderr: /^$/ }],
    ['stdout', '>&-', { stdout: /^$/, stderr: /^$/ }],
    ['stderr', '2>&-', { stdout: /^etcdctl version: /, stderr: /^$/ }],
    ['every stream', '<&- >&- 2>&-', { stdout: /^$/, stderr: /^$/ }],
  ])('in an empty chroot, etcdctl works with %s closed', async (_which, redirection, expected) => {
    const { exitCode, stdout, stderr } = await root.etcdctl(['version'], { redirection });
    expect(exitCode).toBe(0);
    expect(stdout.toString()).toMatch(expected.stdout);
    expect(stderr.toString()).toMatch(expected.stderr);
  });

  it('in an empty chroot, etcdctl treats a closed stdin as it does on a normal system', async () => {
    const { exitCode, stderr } = await root.etcdctl(['put', 'k'], { redirection: '<&-' });
    const elsewhere = await run({ argv: ['sh', '-c', `exec ${shellQuote(builtFile())} put k <&-`], env: rootEnv });
    expect([exitCode, stderr.toString()]).toEqual([elsewhere.exitCode, elsewhere.stderr.toString()]);
  });

  it('in an empty chroot, etcdctl exits with the right code even if it cannot print the error', async () => {
    expect((await root.etcdctl(['get'], { redirection: '<&- >&- 2>&-' })).exitCode).toBe(128);
  });

  it.each(['unlimited', '65536', '512'])(
    'in an empty chroot, etcdctl works with a stack limit of %s kB',
    async (limit) => {
      const { stdout } = await root.etcdctl(['version'], { before: `ulimit -s ${limit}` });
      expect(stdout.toString()).toMatch(/^etcdctl version: /);
    },
  );

  it('in an empty chroot, etcdctl explains why it cannot start if a file size limit blocks its in-memory file', async () => {
    const { exitCode, stderr } = await root.etcdctl(['options'], { before: "trap '' XFSZ && ulimit -f 0" });
    expect([exitCode, stderr.toString()]).toEqual([
      127,
      expect.stringMatching(/^etcdctl: cannot start: .*memfd_create/),
    ]);
  });

  it('in an empty chroot, etcdctl explains why no member is reachable', async () => {
    const flags = ['--endpoints=127.0.0.1:1', '--dial-timeout=1s', '--command-timeout=1s'];
    const { exitCode, stderr } = await root.etcdctl([...flags, 'get', 'k']);
    expect(exitCode).toBe(1);
    expect(stderr.toString()).toContain('127.0.0.1:1: connection refused');
  });
});

describe.skipIf(why !== undefined)('in a root with itself and a place for data', () => {
  let root: Root;
  beforeAll(async () => {
    root = await Root.make();
    await root.write('/tmp/.keep', '');
    for (const tool of ['etcd', 'etcdutl'] as const) await root.take(builtFile(tool), `/${tool}`);
  });
  afterAll(() => root.remove());

  it('in a minimal chroot, etcdctl starts a sandbox and runs itself inside it', async () => {
    const { exitCode, stdout } = await root.etcdctl(['sandbox', '--', '/etcdctl', 'put', 'k', 'v']);
    expect([exitCode, stdout.toString()]).toEqual([0, 'OK\n']);
  });

  it('in a minimal chroot, the executable runs a server whose snapshots can be saved, read and restored', async () => {
    const [client = 0, peer = 0] = await lastingPorts(2);
    const flags = [
      '--name=alone',
      '--data-dir=/tmp/data',
      `--listen-client-urls=http://127.0.0.1:${client}`,
      `--advertise-client-urls=http://127.0.0.1:${client}`,
      `--listen-peer-urls=http://127.0.0.1:${peer}`,
      `--initial-advertise-peer-urls=http://127.0.0.1:${peer}`,
    ];
    const server = new OwnEtcd(flags, rootEnv, root.command(['/etcd']));
    try {
      await server.says('ready to serve client requests');
      const to = `--endpoints=127.0.0.1:${client}`;
      expect((await root.etcdctl([to, 'put', 'k', 'v'])).stdout.toString()).toBe('OK\n');
      expect((await root.etcdctl([to, 'snapshot', 'save', '/tmp/db'])).exitCode).toBe(0);
    } finally {
      await server.stop('SIGTERM');
    }
    const etcdutl = async (...words: string[]): Promise<string> => {
      const { stdout, stderr } = await run({ argv: root.command(['/etcdutl', ...words]), env: rootEnv });
      return `${stdout.toString()}${stderr.toString()}`;
    };
    expect(await etcdutl('snapshot', 'status', '/tmp/db')).toMatch(/^[0-9a-f]+, 2, 1, /);
    expect(await etcdutl('snapshot', 'restore', '/tmp/db', '--data-dir=/tmp/restored')).toContain('restored snapshot');
    expect(await etcdutl('salvage', '/tmp/restored', '--output=/tmp/salvaged')).toContain('keys: 1,');
    expect(await root.list()).toContain(join('tmp', 'restored', 'member', 'snap', 'db'));
  });
});
