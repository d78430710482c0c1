/** The two tools themselves, and the commands that set them up. */
import { pipeline } from '../../../../base/advice/printed-chain.ts';
import { COMMON, type FlagGroups, type HelpPages, RARE } from './page.ts';

const CERTIFICATES = '--cacert=ca.crt --cert=client.crt --key=client.key';

const connectionGroups = (rare = ''): FlagGroups => ({
  Connection: 'endpoints cacert cert key user password',
  "On a member's host": 'local localMember localRoot',
  'Through kubectl': 'kubePod kubeContext kubeconfig',
  [RARE]: `${rare} authJwtToken metricsUrls discoverySrv discoverySrvName insecureTransport insecureDiscovery insecureSkipTlsVerify`,
});

export const toolPages: HelpPages = {
  etcdctl: {
    examples: [
      ['Check a cluster that uses TLS', `etcdctl --endpoints=https://HOST:2379 ${CERTIFICATES} endpoint health`],
      ["On a member's host, find out what is wrong", 'sudo etcdctl --local doctor'],
      ['Try the commands on a temporary cluster', 'etcdctl sandbox'],
    ],
    groups: {
      [COMMON]: 'writeOut context yes commandTimeout dialTimeout debug',
      ...connectionGroups('onlyEndpoints hex keepaliveTime keepaliveTimeout maxRequestBytes maxRecvBytes'),
    },
  },
  etcdutl: {
    examples: [
      ['Check a backup', 'etcdutl snapshot status backup.db'],
      ['Restore it to a new data directory', 'etcdutl snapshot restore backup.db --data-dir=restored'],
      ['Find out why a member does not start', 'etcdutl inspect /var/lib/etcd'],
    ],
  },
  'context add': {
    purpose: "Save a cluster's endpoints and certificates under a name.",
    examples: [
      ['Give the settings as flags', `etcdctl context add prod --endpoints=10.0.0.1:2379 ${CERTIFICATES}`],
      ["On a member's host, take that member's settings", 'etcdctl context add prod --local --discover --protected'],
      ['Set everything up with only a kubeconfig', 'etcdctl context add prod --fetch-certificates --protected'],
      ['Connect through kubectl', `etcdctl context add prod --kube-pod=kube-system/etcd-master-1 ${CERTIFICATES}`],
      [
        'Take the settings from your alias',
        `etcdctl context add prod 'alias e="etcdctl --cacert=ca.crt --endpoints=10.0.0.1:2379"'`,
      ],
    ],
    groups: { [COMMON]: 'protected discover from fetchCertificates', ...connectionGroups('direct fetchImage') },
    caveat: 'An existing context with this name is replaced. To change only some of its settings, add --from=context.',
    details: [
      "Without flags and ETCDCTL_ variables, the command takes the settings of this node's member, as --local does.",
      'An alias is only read, and never run. --from=alias reads it from stdin.',
    ],
  },
  'context ls': { examples: [['See all contexts, and which of them is current', 'etcdctl context ls']] },
  'context rm': { examples: [['Forget the context staging', 'etcdctl context rm staging']] },
  'context show': {
    purpose: 'Show the settings of a context, with its secrets masked.',
    examples: [
      ['Show the current context', 'etcdctl context show'],
      ['Show another context as JSON', 'etcdctl context show prod -w json'],
    ],
  },
  'context use': {
    purpose: 'Choose the context that later commands use.',
    examples: [
      ['Send later commands to prod', 'etcdctl context use prod'],
      ['Use no context', 'etcdctl context use ""'],
    ],
    caveat: 'A command ignores the current context if a flag or a variable sets its connection.',
  },
  sandbox: {
    purpose: "Start a temporary etcd cluster, and run a command or a shell with etcdctl's variables set for it.",
    examples: [
      ['Try commands in a shell', 'etcdctl sandbox'],
      ['Run your tests against a fresh cluster', 'etcdctl sandbox -- npm test'],
      ['Start three members with TLS', 'etcdctl sandbox --size 3 --tls'],
      ['Look into a backup with any client', 'etcdctl sandbox --data backup.db'],
    ],
    groups: {
      [COMMON]: 'size tls auth port dataDir',
      'Initial keys': 'data identity fromPrefix toPrefix flatten allowPartialNames',
      Certificates: 'clientCertAuth tlsCa tlsCert tlsKey tlsClientCert tlsClientKey',
    },
    caveat: 'All members run in one process, so the cluster is only for tests and experiments.',
    details: [
      'Without a command, a terminal gets a shell. Without a terminal, the cluster runs until SIGINT or SIGTERM.',
      'The command finds etcdctl and etcdutl even if they are not installed, but installed versions come first. The shell always runs this etcdctl. It reads none of your start-up files, and asks before a change goes to another cluster.',
    ],
  },
  completion: {
    examples: [
      ['Load the completion in bash', 'eval "$(command etcdctl completion bash)"'],
      ['In zsh', 'eval "$(command etcdctl completion zsh)"'],
      ['In fish', pipeline('command etcdctl completion fish', 'source')],
      ['In PowerShell', pipeline('etcdctl completion powershell', 'Out-String', 'Invoke-Expression')],
    ],
  },
  help: {
    purpose: 'Show the help of a command, or the steps that recover a cluster.',
    examples: [
      ['Show the help of a command', 'etcdctl help snapshot restore'],
      ['Show how to recover a cluster that has lost its quorum', 'etcdctl help recovery'],
    ],
  },
  options: { examples: [['See the flags for connections and output', 'etcdctl options']] },
  version: {
    examples: [
      ['Print the release of etcd that this tool matches', 'etcdctl version'],
      ['Do the same with a flag', 'etcdctl --version'],
      ['Print the release of this tool too, as for a bug report', 'etcdctl version --build'],
    ],
  },
};
