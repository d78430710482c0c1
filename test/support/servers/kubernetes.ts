/** Finds the programs of the Kubernetes releases that `.ci/fetch full` provides. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** `KUBE_BIN` has the release that most tests use. The other variables have old releases. */
export type KubernetesVariable = 'KUBE_BIN' | 'KUBE116_BIN' | 'KUBE118_BIN';

export const kubernetesFolder = (variable: KubernetesVariable = 'KUBE_BIN'): string =>
  process.env[variable] || '/no-such-path';

/** At each start, the programs of old releases would look for a cloud's metadata service. */
export const WITHOUT_CLOUD = { AWS_EC2_METADATA_DISABLED: 'true' } as const;

/** Returns 16 for Kubernetes 1.16, or undefined if the folder has no kubectl. */
export function minorReleaseIn(folder: string): number | undefined {
  const kubectl = join(folder, 'kubectl');
  if (!existsSync(kubectl)) return undefined;
  const version = execFileSync(kubectl, ['version', '--client'], { encoding: 'utf8', env: WITHOUT_CLOUD });
  return Number(/\bv1\.(\d+)\./.exec(version)?.[1]);
}
