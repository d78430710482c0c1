/** The list of all distributions. */
import type { DistributionRecord, LogPlace } from './record.ts';
import { bitnami } from './records/bitnami.ts';
import { k0s } from './records/k0s.ts';
import { kops } from './records/kops.ts';
import { kubeadm } from './records/kubeadm.ts';
import { kubespray } from './records/kubespray.ts';
import { openshift } from './records/openshift.ts';
import { bareProcess, debian, docker, rhel, systemd } from './records/plain.ts';
import { k3s, rke2 } from './records/rancher.ts';
import { talos } from './records/talos.ts';

/** If a member has the signs of several distributions, the first of them counts. So the more specific come first. */
const records = {
  bitnami,
  rke2,
  k3s,
  k0s,
  kops,
  openshift,
  talos,
  kubespray,
  kubeadm,
  debian,
  rhel,
  systemd,
  docker,
  process: bareProcess,
};

/** A way in which etcd may have been installed. Users type these names after `--local=` and `--from=`. */
export type Distribution = keyof typeof records;

/** All names, in the order in which their signs are tried. */
export const distributionsByPrecedence: readonly Distribution[] = Object.keys(records).filter(
  (name): name is Distribution => name in records,
);

/** All names, in alphabetical order. */
export const distributions: readonly Distribution[] = distributionsByPrecedence.toSorted();

export const recordOf = (distribution: Distribution): DistributionRecord => records[distribution];

/** Returns the most likely place of etcd's log among the places of one kind. */
export const logPlaceOf = <Kind extends LogPlace['kind']>(
  distribution: Distribution,
  kind: Kind,
): (LogPlace & { kind: Kind }) | undefined =>
  recordOf(distribution).log.find((place): place is LogPlace & { kind: Kind } => place.kind === kind);
