import { flagName } from '../flags/index.ts';

/**
 * The commands of Go's etcdctl and etcdutl 3.7 with their flags, as listed in their help. The entry for a tool's name
 * holds its global flags. Every command or flag that is not listed is our own addition.
 */
const GO_COMMANDS: Readonly<Record<string, string>> = {
  etcdctl:
    'auth-jwt-token cacert cert command-timeout debug dial-timeout discovery-srv discovery-srv-name endpoints hex insecure-discovery insecure-skip-tls-verify insecure-transport keepalive-time keepalive-timeout key max-recv-bytes max-request-bytes password user write-out',
  'etcdctl alarm disarm': '',
  'etcdctl alarm list': '',
  'etcdctl auth disable': '',
  'etcdctl auth enable': '',
  'etcdctl auth status': '',
  'etcdctl check datascale': 'auto-compact auto-defrag load prefix',
  'etcdctl check perf': 'auto-compact auto-defrag load prefix',
  'etcdctl compaction': 'physical',
  'etcdctl completion': '',
  'etcdctl defrag': 'cluster',
  'etcdctl del': 'from-key prefix prev-kv range',
  'etcdctl downgrade cancel': '',
  'etcdctl downgrade enable': '',
  'etcdctl downgrade validate': '',
  'etcdctl elect': 'listen',
  'etcdctl endpoint hashkv': 'rev cluster',
  'etcdctl endpoint health': 'cluster',
  'etcdctl endpoint status': 'cluster',
  'etcdctl get':
    'consistency count-only from-key keys-only limit max-create-rev max-mod-rev min-create-rev min-mod-rev order prefix print-value-only rev sort-by stream',
  'etcdctl help': '',
  'etcdctl lease grant': '',
  'etcdctl lease keep-alive': 'once',
  'etcdctl lease list': '',
  'etcdctl lease revoke': '',
  'etcdctl lease timetolive': 'keys',
  'etcdctl lock': 'ttl',
  'etcdctl make-mirror':
    'dest-cacert dest-cert dest-insecure-transport dest-key dest-password dest-prefix dest-user max-txn-ops no-dest-prefix prefix rev',
  'etcdctl member add': 'learner peer-urls',
  'etcdctl member list': 'consistency',
  'etcdctl member promote': '',
  'etcdctl member remove': '',
  'etcdctl member update': 'peer-urls',
  'etcdctl move-leader': '',
  'etcdctl options': '',
  'etcdctl put': 'ignore-lease ignore-value lease prev-kv',
  'etcdctl role add': '',
  'etcdctl role delete': '',
  'etcdctl role get': '',
  'etcdctl role grant-permission': 'from-key prefix',
  'etcdctl role list': '',
  'etcdctl role revoke-permission': 'from-key prefix',
  'etcdctl snapshot save': '',
  'etcdctl txn': 'interactive',
  'etcdctl user add': 'interactive new-user-password no-password',
  'etcdctl user delete': '',
  'etcdctl user get': 'detail',
  'etcdctl user grant-role': '',
  'etcdctl user list': '',
  'etcdctl user passwd': 'interactive',
  'etcdctl user revoke-role': '',
  'etcdctl version': '',
  'etcdctl watch': 'interactive prefix prev-kv progress-notify rev',
  etcdutl: 'timeout write-out',
  'etcdutl completion': '',
  'etcdutl defrag': 'data-dir',
  'etcdutl hashkv': 'rev',
  'etcdutl help': '',
  'etcdutl migrate': 'data-dir force target-version',
  'etcdutl snapshot restore':
    'bump-revision data-dir initial-advertise-peer-urls initial-cluster initial-cluster-token initial-memory-map-size mark-compacted name skip-hash-check wal-dir',
  'etcdutl snapshot status': '',
  'etcdutl version': '',
};

/**
 * Returns the flags, including global flags, that a command such as `etcdctl get` accepts in Go. Returns undefined if
 * Go lacks the command. Commands that Go has moved to etcdutl, such as `snapshot status`, count for both tools.
 */
export function flagsInGo(command: string): string[] | undefined {
  const name = [command, command.replace(/^etcdctl /, 'etcdutl ')].find((each) => each in GO_COMMANDS);
  return name === undefined ? undefined : `${GO_COMMANDS[name]} ${GO_COMMANDS[name.replace(/ .*/, '')]}`.split(' ');
}

/**
 * Whether Go's tool accepts a command with these flags, so that scripts may depend on its exact output. Before 3.6,
 * etcdctl also had the flags of etcdutl's commands.
 * @param given the keys of the flags, such as `prevKv`
 */
export function isGoCommandLine(tool: string, command: string, given: Iterable<string>): boolean {
  const own = flagsInGo(`${tool} ${command}`);
  if (own === undefined) return false;
  const accepted = new Set([...own, ...(flagsInGo(tool) ?? []), ...(flagsInGo(`etcdutl ${command}`) ?? []), 'help']);
  return [...given].every((key) => accepted.has(flagName(key)));
}

/** Whether Go's etcdctl has an output format for these responses. Where we print a `report`, it prints text. */
export function isGoFormat(format: string, responses: readonly string[]): boolean {
  if (format === 'table') return responses.some((response) => /^(memberList|endpoint)/.test(response));
  return format === 'json' ? !responses.includes('report') : ['simple', 'fields', 'protobuf'].includes(format);
}

/** Whether Go's etcdctl runs a command, such as `etcdctl user list`, without regard to `--command-timeout`. */
export const hasNoDeadlineInGo = (command: string): boolean =>
  /^etcdctl (check|elect|lease (keep-alive|list|timetolive)|lock|make-mirror|role|txn|user|watch)( |$)/.test(command);
