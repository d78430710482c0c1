/** Both builds on hosts that differ from a plain Linux. strace imitates the answers of shares and of failing disks. */
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type Cluster, startCluster } from '../../../../src/embed/index.ts';
import { OwnEtcd } from '../../../support/servers/own-etcd.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { run } from '../../../support/processes/run.ts';
import { itWith, needs } from '../../../support/skipped.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { builtFile, onNode } from './file.ts';
import { whyNoRoot } from './root.ts';

needs('/proc');

let cluster: Cluster;
beforeAll(async () => void (cluster = await startCluster({ data: { k: 'v' } })));
afterAll(() => cluster.stop());

/** A folder with the tools of a build and Node.js in `bin`, and a function that runs a script there. */
function hostWith(programOf: typeof onNode) {
  const cwd = temporaryFolder('host-');
  mkdirSync(join(cwd, 'bin'));
  for (const tool of ['etcdctl', 'etcdutl'] as const) symlinkSync(programOf(tool), join(cwd, 'bin', tool));
  symlinkSync(process.execPath, join(cwd, 'bin/node'));
  const env = {
    PATH: `${cwd}/bin:${process.env['PATH']}`,
    HOME: cwd,
    ETCDCTL_ENDPOINTS: cluster.endpoints.join(),
    ETCDCTL_COMMAND_TIMEOUT: '60s',
  };
  const bash = async (script: string) => {
    const { exitCode, stdout, stderr } = await run({
      argv: ['bash', '--norc', '-ec', script],
      cwd,
      env,
      timeoutMs: 150_000,
    });
    return { code: exitCode, out: String(stdout), err: String(stderr) };
  };
  return { cwd, bash };
}

const failing = (calls: string, error: string): string =>
  `strace -f --seccomp-bpf -o /dev/null -e trace=${calls} -e inject=${calls}:error=${error}`;

describe.each([
  ['the standalone executable', builtFile],
  ['the build for Node.js', onNode],
])('%s', (_build, programOf) => {
  it.each(['lock l', 'loc l', 'watch k --until=exists', 'sandbox'])(
    'the command of %s gets the open descriptors, and no others',
    async (command) => {
      const probe = `sh -c 'cat "$0" >&3; ls /proc/$$/fd' <(echo text) 3>log 9>&1; cat log`;
      const { bash } = hostWith(programOf);
      expect(await bash(`etcdctl ${command} -- ${probe}`)).toMatchObject({ code: 0, out: (await bash(probe)).out });
    },
  );

  it('commands work in a deleted working directory, and a relative path leads nowhere else', async () => {
    // From the root folder, the relative paths would lead to the files of this test.
    const { out, err } = await hostWith(programOf).bash(`mkdir gone; cd gone; rmdir ../gone
      etcdctl snapshot save "$HOME/s.db" >&2
      etcdutl snapshot restore "$HOME/s.db" --data-dir "$HOME/data" >&2
      etcdctl context add absolute --endpoints=127.0.0.1:1 >&2
      etcdctl lock l readlink /proc/self/cwd
      etcdutl snapshot status ".$HOME/s.db" || echo failed
      etcdutl snapshot restore "$HOME/s.db" --data-dir ".$HOME/other" || echo failed
      etcdctl context add relative --cacert=".$HOME/s.db" || echo failed`);
    expect(out, err).toMatch(/gone \(deleted\)\n(failed\n){3}$/);
  });

  it("watch --timeout leaves none of its command's processes behind", async () => {
    // The pipe ends only when the last process that has it is gone.
    const script = `etcdctl watch k --initial --until=delete --timeout=3s -- sh -c '(sleep 100; echo survived) & wait' | cat`;
    const { out, err } = await hostWith(programOf).bash(script);
    expect([out, err]).toEqual([expect.not.stringContaining('survived'), expect.stringContaining('after 3s')]);
  });

  it('a server on localhost answers at both addresses of that name', async ({ skip }) => {
    skip(whyNoRoot() !== undefined, whyNoRoot());
    const { cwd, bash } = hostWith(programOf);
    writeFileSync(join(cwd, 'hosts'), '::1 localhost\n127.0.0.1 localhost\n');
    const [client, peer] = (await lastingPorts(2)).map((port) => `http://localhost:${port}`);
    const flags = [
      `--data-dir=${cwd}/data`,
      `--listen-client-urls=${client}`,
      `--advertise-client-urls=${client}`,
      `--listen-peer-urls=${peer}`,
    ];
    const mount = 'mount --bind "$0" /etc/hosts && exec "$@"';
    const server = new OwnEtcd(flags, {}, ['unshare', '-rm', 'sh', '-c', mount, join(cwd, 'hosts'), programOf('etcd')]);
    onTestFinished(async () => void (await server.stop()));
    await server.says('ready to serve client requests');
    const hasIpv6 = (await bash('grep -qw lo /proc/net/if_inet6')).code === 0;
    for (const host of hasIpv6 ? ['127.0.0.1', '[::1]'] : ['127.0.0.1']) {
      expect((await bash(`etcdctl --endpoints='${client!.replace('localhost', host)}' put a b`)).out).toBe('OK\n');
      expect((await fetch(`${peer!.replace('localhost', host)}/version`)).status).toBe(200);
    }
  });

  itWith('strace')(
    'backups, restores and contexts work where a directory cannot be synced, but not after an I/O error',
    async () => {
      const { cwd, bash } = hostWith(programOf);
      const save = 'etcdctl put n 1; etcdctl snapshot save --dir=share --keep-last=1';
      const jobs = `${save}; ${save}; etcdutl snapshot restore share/*.db --data-dir=data; etcdctl context add c`;
      const folders = ['', '/share', '/data', '/.config/etcdctl/contexts'].map((path) => `-P "$PWD${path}"`).join(' ');
      expect(await bash(`mkdir share; ${failing('fsync', 'EINVAL')} ${folders} sh -ec '${jobs}'`)).toMatchObject({
        code: 0,
      });
      const kept = readdirSync(join(cwd, 'share'));
      expect(kept).toHaveLength(1);
      expect(await bash(`${failing('fsync', 'EIO')} ${folders} sh -ec '${save}'`)).toMatchObject({
        code: 5,
        err: expect.stringContaining('input/output error'),
      });
      expect(readdirSync(join(cwd, 'share'))).toContain(kept[0]);
    },
  );

  itWith('strace')('restores and contexts work where chmod is refused, but not after an I/O error', async () => {
    const { bash } = hostWith(programOf);
    const restore = 'etcdutl snapshot restore s.db --as=m1 --data-dir=data --replace';
    await bash(`etcdctl snapshot save s.db; ${restore}; chmod -R 755 data`);
    const jobs = `sh -ec '${restore}; etcdctl context add c --yes; etcdctl context use c'`;
    expect(await bash(`${failing('/chmod', 'EPERM')} ${jobs}`)).toMatchObject({ code: 0 });
    expect(await bash(`${failing('/chmod', 'EIO')} ${jobs}`)).toMatchObject({
      code: 1,
      err: expect.stringContaining('input/output error'),
    });
  });
});

itWith('strace')('a sandbox warns if its password stays readable because chmod is refused', async () => {
  const script = `mkdir data; touch data/env; ${failing('/chmod', 'EPERM')} etcdctl sandbox --auth --data-dir=data -- true`;
  expect(await hostWith(builtFile).bash(script)).toMatchObject({
    code: 0,
    err: expect.stringContaining('may be able to read'),
  });
});

it('the standalone executable explains a script without #!', async () => {
  const result = await hostWith(builtFile).bash('echo true >job; chmod +x job; etcdctl lock l ./job');
  expect(result).toMatchObject({
    code: 1,
    err: expect.stringMatching(/^Error: fork\/exec .\/job: exec format error\n.*#!/),
  });
});

it('without the flock utility, each user of a lock in the build for Node.js says so', async () => {
  const { cwd, bash } = hostWith(onNode);
  await bash('etcdctl snapshot save s.db; etcdutl snapshot restore s.db --data-dir=data');
  // `etcdutl defrag` has no such warning. It refuses, unless the system's list of locks shows that the file is free.
  for (const line of [
    'etcdctl backup --with-v3 --data-dir=data --backup-dir=copy',
    'etcdctl context add c',
    'etcdctl make-mirror --once --prefix=k --dest-prefix=copy --checkpoint=c.json $ETCDCTL_ENDPOINTS',
    'etcdctl sandbox --data-dir=sandbox -- /bin/true',
  ])
    expect.soft((await bash(`PATH=$PWD/bin ${line}`)).err, line).toContain('without a working flock utility');
  const [client, peer] = (await lastingPorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const flags = [
    `--data-dir=${cwd}/data`,
    `--listen-client-urls=${client}`,
    `--advertise-client-urls=${client}`,
    `--listen-peer-urls=${peer}`,
  ];
  const server = new OwnEtcd(flags, { PATH: `${cwd}/bin` }, [onNode('etcd')]);
  onTestFinished(async () => void (await server.stop()));
  await server.says('without a working flock utility');
});

/** Runs a program under a profile like Docker's of 2019, which answers every system call from number 424 on with EPERM. */
const OLD_PROFILE = `import ctypes, os, struct, sys
steps = ctypes.create_string_buffer(struct.pack("HBBI" * 4, 0x20, 0, 0, 0, 0x35, 0, 1, 424, 6, 0, 0, 0x50001, 6, 0, 0, 0x7fff0000))
prctl = ctypes.CDLL(None).prctl
assert prctl(38, 1, 0, 0, 0) == 0 and prctl(22, 2, struct.pack("HP", 4, ctypes.addressof(steps))) == 0
os.execvp(sys.argv[1], sys.argv[1:])`;

it('the standalone executable starts threads and children under an old seccomp profile', async ({ skip }) => {
  skip(process.arch !== 'x64', 'only the file for linux-x64 has our loader');
  const result = await hostWith(builtFile).bash(
    `python3 -c '${OLD_PROFILE}' etcdctl lock l -- etcdctl snapshot save s.db`,
  );
  expect(result).toMatchObject({ code: 0, out: expect.stringContaining('Snapshot saved') });
});
