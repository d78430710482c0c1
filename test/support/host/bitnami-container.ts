import { type Changes, STOPPED } from './docker-host.ts';

const SCRIPTS = '/opt/bitnami/scripts/etcd';

/** A stopped container of Bitnami's image. @param mounts the folders of the node, by their paths in the container */
export const bitnami = (variables: readonly string[], mounts: Readonly<Record<string, string>>): Changes => ({
  ...STOPPED,
  settings: { Env: ['BITNAMI_APP_NAME=etcd', ...variables] },
  config: {
    Path: `${SCRIPTS}/entrypoint.sh`,
    Args: [`${SCRIPTS}/run.sh`],
    MountPoints: Object.fromEntries(Object.entries(mounts).map(([path, Source]) => [path, { Type: 'bind', Source }])),
  },
});
