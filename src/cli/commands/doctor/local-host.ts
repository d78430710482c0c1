/** Describes the host of `doctor --local`, also if the host has no definition of a member. */
import { join } from 'node:path';
import { hostOf } from '../../../base/etcd/member-urls.ts';
import { isAddressOfNode, manifestFolders } from '../../../host/machine/examine/index.ts';
import { findInstallation, type LocalMember } from '../../../host/machine/index.ts';
import type { DoctorDependencies } from '../../../operations/doctor/index.ts';

const has = (url: string): boolean => isAddressOfNode(hostOf(url));

export function localHost(root: string, local?: LocalMember): DoctorDependencies['host'] {
  if (local?.distribution !== 'kubeadm' || local.definition !== undefined) return { has };
  const { definition } = findInstallation({ root, member: 'kubeadm' }).main ?? {};
  return {
    has,
    missingManifest: { path: join(manifestFolders(root).active, 'etcd.yaml'), movedTo: definition?.source },
  };
}
