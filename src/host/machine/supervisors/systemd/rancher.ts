import { attempt } from '../../../../base/index.ts';
import { recordOf } from '../../../../ecosystem/distributions/index.ts';
import { textOf } from '../../definition/mapping.ts';
import { parseMapping } from '../../definition/yaml.ts';
import { below, exists, namesIn, readLines } from '../../files/node-root.ts';
import { candidatesOrError } from '../../find/candidate.ts';
import type { Candidate } from '../supervisor.ts';
import { readSettingsFile } from './named-file.ts';

/** Finds the configuration file that k3s and RKE2 write for etcd at each start. */
export function rancherMembers(root: string): Candidate[] {
  return (['k3s', 'rke2'] as const).flatMap((distribution) => {
    const source = below(root, `${dataDirOf(distribution, root)}/server/db/etcd/config`);
    return candidatesOrError(distribution, source, () =>
      exists(source) ? [{ distribution, source, nextStart: readSettingsFile(source, root) }] : [],
    );
  });
}

/**
 * Returns the data directory of k3s or RKE2. A flag in the systemd unit takes precedence over the configuration files,
 * and a later file over an earlier file.
 */
function dataDirOf(distribution: 'k3s' | 'rke2', root: string): string {
  const config = `/etc/rancher/${distribution}/config.yaml`;
  const unit = `/etc/systemd/system/${recordOf(distribution).service?.unit}.service`;
  const flag = /[\s'"](?:--data-dir|-d)[='"\s\\]+(\/[^\s'"]+)/;
  // Agent nodes without etcd have such files too, so an unreadable file is no sign of a member, and is ignored.
  const dropIns = attempt(() => namesIn(below(root, `${config}.d`))) ?? [];
  const files = [config, ...dropIns.filter((name) => /\.ya?ml$/.test(name)).map((name) => `${config}.d/${name}`)];
  const configured = files.map((file) =>
    attempt(() => textOf(parseMapping(readLines(below(root, file)), file)['data-dir'])),
  );
  return (
    attempt(() => flag.exec(readLines(below(root, unit)).replaceAll(/^[ \t]*#.*/gm, ''))?.[1]) ??
    configured.findLast(Boolean) ??
    `/var/lib/rancher/${distribution}`
  );
}
