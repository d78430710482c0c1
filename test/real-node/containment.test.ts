/** The other tests of this folder stop services and replace system folders as root. That must never reach the host. */
import { existsSync, readlinkSync } from 'node:fs';
import { expect, it } from 'vitest';
import { BUILDS, describeOnNode, GO_ETCDCTL, USER } from '../support/real-node/index.ts';

describeOnNode('a real node', { kind: 'systemd' }, (node) => {
  it("runs Debian's etcd as a unit of systemd", async () => {
    expect(await node.must(`systemctl is-active etcd; ${GO_ETCDCTL.systemd} put a b`)).toBe('active\nOK\n');
  });

  it.each(BUILDS)('runs the %s build for an ordinary user and through sudo', async (build) => {
    await node.install(build);
    const script = `id -un; sudo id -un; etcdctl put build ${build}; sudo etcdctl --local get build --print-value-only`;
    expect(await node.must(script, { user: USER })).toBe(`${USER}\nroot\nOK\n${build}\n`);
  });

  it('gives a command a terminal on request', async () => {
    expect(await node.must('sudo tty', { user: USER, terminal: true })).toContain('/dev/pts/');
  });

  it.each(['pid', 'mnt', 'net', 'uts', 'ipc', 'cgroup'])('has its own %s namespace', async (kind) => {
    const path = `/proc/self/ns/${kind}`;
    expect((await node.must(`readlink ${path}`)).trim()).not.toBe(readlinkSync(path));
  });

  it('gives units the controllers for memory and CPU', async () => {
    const limited = 'systemd-run --quiet --pipe --property=MemoryMax=20M --property=CPUQuota=50%';
    const files =
      '/sys/fs/cgroup/{,memory/,cpu/}system.slice/limited.service/{memory.{max,limit_in_bytes},cpu.{max,cfs_quota_us}}';
    const { out } = await node.run(`${limited} --unit=limited bash -c 'cat ${files}'`);
    expect(out).toMatch(/^20971520\n50000\b/);
  });

  it('has no network device but loopback, and no disk', async () => {
    expect(await node.must("ip -json link show up | jq -r '.[].ifname'; find /dev -type b")).toBe('lo\n');
  });

  it("keeps its files to itself, and has the project and the kernel's settings read-only", async () => {
    await node.write('/etc/written-on-the-node', '');
    expect(existsSync('/etc/written-on-the-node')).toBe(false);
    for (const path of ['/opt/package/dist', '/proc/sys', '/sys'])
      expect(await node.must(`findmnt --noheadings --output VFS-OPTIONS ${path}`)).toMatch(/^ro\b/);
  });

  it('gives neither commands nor units the right to load modules or set the clock', async () => {
    for (const script of ['setpriv --dump', 'systemd-run --quiet --pipe setpriv --dump']) {
      const capabilities = /^Capability bounding set: (.*)/m.exec(await node.must(script))?.[1];
      expect(capabilities).toContain('sys_admin');
      expect(capabilities).not.toMatch(/sys_module|sys_time|sys_rawio/);
    }
  });
});
