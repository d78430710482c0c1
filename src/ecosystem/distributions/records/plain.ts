/** Installations in which no program generates etcd's settings or manages its members. */
import type { DistributionRecord, Signs } from '../record.ts';

const unitWith = (title: string, paths: readonly string[], signs: Signs = {}): DistributionRecord => ({
  title,
  signs: { ...signs, settingsFiles: paths.map((path) => ({ unit: 'etcd.service', path })) },
  managesMembers: false,
  log: [{ kind: 'journal', unit: 'etcd' }],
});

export const debian = unitWith("Debian's package", ['/etc/default/etcd']);
export const rhel = unitWith("RHEL's package", ['/etc/etcd/etcd.conf']);
/** A service that no known distribution has set up. */
export const systemd = unitWith('systemd', ['/etc/etcd/etcd.conf.yml', '/etc/etcd/etcd.conf.yaml'], {
  logLine: /\betcd\.service\b/,
});
/** A container of Docker that no known distribution has set up. */
export const docker: DistributionRecord = { title: 'Docker', signs: {}, managesMembers: false, log: [] };
/** A process that no known distribution has started. */
export const bareProcess: DistributionRecord = { title: 'a process', signs: {}, managesMembers: false, log: [] };
