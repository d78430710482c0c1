import { posix } from 'node:path';
import { type Distribution, distributionOfMember } from '../../../ecosystem/distributions/index.ts';
import type { MemberDefinition } from './definition.ts';
import { exists } from '../files/node-root.ts';
import { givenValueOf } from '../facts/index.ts';

/** Recognizes the distribution of a member on this node. */
export function distributionOf(definition: MemberDefinition): Distribution | undefined {
  const cert = givenValueOf(definition, 'cert-file') ?? '';
  const hasKubeadmsFiles = () =>
    cert !== '' && exists(definition.pathOf(`${posix.dirname(cert)}/healthcheck-client.crt`));
  const found = distributionOfMember({ ...pathsOf(definition), variables: definition.env, runsApart: true });
  return found ?? (hasKubeadmsFiles() ? 'kubeadm' : undefined);
}

/** Recognizes the distribution of a file that the user has named. It may be a copy from another machine. */
export function distributionOfFile(definition: MemberDefinition): Distribution | undefined {
  const byPaths = distributionOfMember({ ...pathsOf(definition), runsApart: undefined });
  // Only a pod manifest is attributed to kubeadm, because a systemd unit may merely reuse kubeadm's certificates.
  if (byPaths === undefined || byPaths === 'kubeadm') return definition.kind === 'pod' ? 'kubeadm' : undefined;
  return byPaths;
}

/** Recognizes the distribution of an etcd process by the paths in its settings. */
export const distributionByPaths = (definition: Settings): Distribution | undefined =>
  distributionOfMember({ ...pathsOf(definition), runsApart: true });

type Settings = Pick<MemberDefinition, 'settings' | 'configFile'>;

const pathsOf = (definition: Settings) => ({
  dataDir: givenValueOf(definition, 'data-dir'),
  certFile: givenValueOf(definition, 'cert-file'),
});
