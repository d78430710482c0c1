/** Describes the host of `doctor --local`, also if the host has no definition of a member. */
import { dirname, join } from 'node:path';
import { hostOf } from '../../../base/etcd/member-urls.ts';
import { isAddressOfNode, manifestFolders } from '../../../host/machine/examine/index.ts';
import type { LocalMember } from '../../../host/machine/index.ts';
import type { DoctorDependencies } from '../../../operations/doctor/index.ts';

const has = (url: string): boolean => isAddressOfNode(hostOf(url));

export function localHost(root: string, local?: LocalMember): DoctorDependencies['host'] {
  if (local?.distribution !== 'kubeadm' || local.running !== undefined) return { has };
  const { active, stopped } = manifestFolders(root);
  const source = local.definition?.source;
  if (source !== undefined && dirname(source) !== stopped) return { has };
  return { has, missingManifest: { path: join(active, 'etcd.yaml'), movedTo: source } };
}
