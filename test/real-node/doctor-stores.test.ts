/** etcd lacks its disk, or runs on another store than it should. Following doctor's fix brings the keys back. */
import { beforeEach, expect, it } from 'vitest';
import { describeOnNode, GO_ETCDCTL, type RealNode } from '../support/real-node/index.ts';
import { findRelease } from '../support/servers/binaries.ts';

interface Entry {
  readonly level: string;
  readonly code: string;
  readonly fix?: string;
}

async function doctor(node: RealNode) {
  const { out } = await node.run('cd /root; etcdctl --local doctor --only=node,log --command-timeout=2s -w json');
  const { checks, first_fix: fix = '' }: { checks: Entry[]; first_fix?: string } = JSON.parse(out);
  const findings = checks.filter(({ level }) => level === 'fail' || level === 'warn');
  return { code: findings.find((each) => each.fix === fix)?.code, fix };
}

const DEFAULTS = '/etc/default/etcd';

describeOnNode("the stores of Debian's unit", { kind: 'systemd', etcd: findRelease('3.3') }, (node) => {
  const go = `ETCDCTL_API=3 ${GO_ETCDCTL.systemd}`;
  const define = (data: string, wal = '') =>
    `printf 'ETCD_DATA_DIR=%s\\nETCD_WAL_DIR=%s\\n' ${data} '${wal}' >${DEFAULTS}`;
  const startWith = async (key: string) => {
    await node.must('systemctl reset-failed etcd; systemctl start etcd');
    await node.until(`${go} put ${key} value`);
  };

  /** Checks the first finding, runs the commands and edits of its fix in turn, and checks that the old key is served. */
  async function expectCure(code: string, keyAfter = 'old'): Promise<void> {
    const found = await doctor(node);
    expect(found.code, found.fix).toBe(code);
    await node.must('systemctl reset-failed etcd');
    for (const [, command, variable, value] of found.fix.matchAll(/`([^`]+)`|(?:to|add) (ETCD_\w+)=(\S+) in/g)) {
      if (!command?.includes(' doctor '))
        await node.must(`cd /root; ${command ?? `echo ${variable}=${value} >>${DEFAULTS}`}`);
    }
    await node.until(`${go} put after value`);
    expect(await node.must(`${go} get ${keyAfter} --print-value-only`)).toBe('value\n');
    expect(await doctor(node)).toEqual({ code: undefined, fix: '' });
  }

  beforeEach(() =>
    node.must(`systemctl stop etcd; umount /srv/etcd/data || true; : >/etc/fstab; rm -rf /srv/etcd /var/tmp/disk /root/*
      journalctl --rotate; journalctl --vacuum-time=1us; install -d -o etcd /srv/etcd /srv/etcd/data /var/tmp/disk
      ${define('/srv/etcd/data')}`),
  );

  async function withoutDisk(): Promise<void> {
    await node.must(`echo '/var/tmp/disk /srv/etcd/data none bind,nofail' >/etc/fstab; mount /srv/etcd/data`);
    await startWith('old');
    await node.must('systemctl stop etcd; umount /srv/etcd/data');
  }

  it('doctor mounts the disk before etcd gets the bare mount point', async () => {
    await withoutDisk();
    await node.must('chown root: /srv/etcd/data; systemctl start etcd || true');
    await expectCure('data-disk-missing');
  });

  it.each([
    ['is not mounted', 'true', 'grep new running.jsonl'],
    ['was mounted late', 'mount /srv/etcd/data', 'grep new running.jsonl'],
    [
      'is not mounted, after etcd has stopped',
      'systemctl stop etcd',
      'etcdutl snapshot get written-*.db new | grep value',
    ],
  ])('doctor saves the new keys first if the disk %s', async (_, step, hasNewKey) => {
    await withoutDisk();
    await startWith('new');
    await node.must(step);
    await expectCure('data-disk-missing');
    await node.must(`cd /root; ${hasNewKey}`);
  });

  it('doctor finds nothing for an unused disk with noauto, or after a defragmentation', async () => {
    await node.must(`echo '/dev/sdb /srv/etcd/data-copy ext4 noauto' >/etc/fstab`);
    await startWith('old');
    await node.must(`${go} defrag`);
    expect(await doctor(node)).toEqual({ code: undefined, fix: '' });
  });

  it.each(['/srv/etcd/other', '/srv/etcd/data'])(
    'doctor gives the old database its old log, with the data in %s',
    async (data) => {
      await node.must(define('/srv/etcd/data', '/srv/etcd/wal'));
      await startWith('old');
      await node.must(`systemctl stop etcd; ${define(data, '/srv/etcd/new-wal')}`);
      await expectCure('member-stopped');
    },
  );

  const restoreInto = (folder: string) =>
    `cd /root; ${go} snapshot save s.db; systemctl stop etcd; ${go} snapshot restore s.db --data-dir=${folder}`;

  it.each([
    ['the working directory', 'default.etcd'],
    ['a folder beside the data directory', '/srv/etcd/restored'],
  ])("doctor gives etcd root's restore in %s", async (_, folder) => {
    await startWith('old');
    await node.must(`${restoreInto(folder)}; rm -rf /srv/etcd/data`);
    await expectCure('member-stopped');
  });

  it('doctor accepts a move to a restored store, and reports the return to the store before it', async () => {
    await startWith('old');
    await node.must(`${restoreInto('/srv/etcd/restored')}; chown -R etcd /srv/etcd; ${define('/srv/etcd/restored')}`);
    await startWith('later');
    expect(await doctor(node)).toEqual({ code: undefined, fix: '' });
    await node.must(`${define('/srv/etcd/data')}; systemctl restart etcd`);
    await expectCure('data-left-behind', 'later');
  });
});

describeOnNode("the store of kubeadm's pod", { kind: 'kubeadm' }, (node) => {
  const [PKI, MANIFEST] = ['/etc/kubernetes/pki/etcd', '/etc/kubernetes/manifests/etcd.yaml'];
  const go = `ETCDCTL_API=3 ${GO_ETCDCTL.kubeadm} --cacert=${PKI}/ca.crt --cert=${PKI}/peer.crt --key=${PKI}/peer.key`;

  async function whileStopped(script: string): Promise<void> {
    await node.must(`mv ${MANIFEST} /root`);
    await node.until('! pgrep -x etcd');
    await node.must(`${script}; mv /root/etcd.yaml ${MANIFEST}; systemctl restart kubelet`);
    await node.until(`${go} endpoint health`);
  }

  it('doctor only states the new store of a new cluster', async () => {
    expect(await node.must('etcdctl --local doctor --only=node --strict')).toMatch(/^ok +node .* created from nothing/);
  });

  it('doctor warns of a store from nothing under a Kubernetes that has worked', async () => {
    await node.must(`${go} put old value`);
    await whileStopped('mkdir /var/tmp/disk; mv /var/lib/etcd/member /var/tmp/disk');
    expect(await doctor(node)).toMatchObject({ code: 'data-left-behind', fix: expect.stringContaining('deliberate') });
  });

  it("doctor reports a disk that was mounted over the pod's volume, and saves the new keys", async () => {
    await node.must(`${go} put new value; mount --bind /var/tmp/disk /var/lib/etcd`);
    const { code, fix } = await doctor(node);
    expect(code, fix).toBe('data-disk-missing');
    await node.must(`cd /root; ${/`([^`]+)`/.exec(fix)?.[1]}; grep -q '"new"' running.jsonl`);
    await whileStopped('true');
    expect(await node.must(`${go} get old --print-value-only`)).toBe('value\n');
    expect((await doctor(node)).code).toBeUndefined();
  });
});
