import { type Connection, fileFlags } from '../contexts/connection.ts';
import { flagName } from '../flags/index.ts';
import { shellQuote } from '../../base/index.ts';
import type { Kubectl } from './kubectl.ts';
import type { Pod } from './pod.ts';

const helperPod = 'etcd-certificates';

/** The commands with which a user copies the `pod:` files of a connection once. We never create a pod ourselves. */
export function fetchCommands(kubectl: Kubectl, pod: Pod, connection: Connection, contextName: string): string[] {
  const files = fileFlags.flatMap((flag) => {
    const [, path] = /^pod:(.*)/s.exec(connection[flag] ?? '') ?? [];
    return path === undefined
      ? []
      : [{ flag, onNode: pod.hostPath(path) ?? path, local: `${contextName}-${flag}.pem` }];
  });
  const spec = {
    nodeName: pod.node,
    automountServiceAccountToken: false,
    tolerations: [{ operator: 'Exists' }],
    containers: [
      {
        name: helperPod,
        image: 'busybox',
        command: ['sleep', '300'],
        volumeMounts: files.map(({ flag }) => ({ name: flag, mountPath: `/${flag}`, readOnly: true })),
      },
    ],
    volumes: files.map(({ flag, onNode }) => ({ name: flag, hostPath: { path: onNode, type: 'File' } })),
  };
  const changed: Connection = { ...connection, ...Object.fromEntries(files.map(({ flag, local }) => [flag, local])) };
  const flags = (['kubePod', 'kubeContext', 'kubeconfig', 'endpoints', ...fileFlags] as const)
    .filter((flag) => changed[flag]?.length)
    .map((flag) => shellQuote(`--${flagName(flag)}=${String(changed[flag])}`));
  return [
    'If they are mounted from a Secret, name them as secret:NAME/KEY. Otherwise fetch them once, by SSH:',
    ...files.map(({ onNode, local }) =>
      saved(`ssh ${shellQuote(pod.node)} sudo cat ${shellQuote(shellQuote(onNode))}`, local),
    ),
    'or with a short-lived pod that mounts only these files:',
    `  ${kubectl.commandLine('run', helperPod, '--image=busybox', '--restart=Never', `--overrides=${JSON.stringify({ spec })}`)}`,
    `  ${kubectl.commandLine('wait', '--for=condition=Ready', `pod/${helperPod}`)}`,
    ...files.map(({ flag, local }) => saved(kubectl.commandLine('exec', helperPod, '--', 'cat', `/${flag}`), local)),
    `  ${kubectl.commandLine('delete', 'pod', helperPod, '--now')}`,
    'Then use the copies:',
    `  etcdctl context add ${shellQuote(contextName)} ${flags.join(' ')}`,
  ];
}

const saved = (command: string, file: string): string => `  (umask 077; ${command} > ${shellQuote(file)})`;
