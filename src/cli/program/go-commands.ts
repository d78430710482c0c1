/** The commands and flags of Go's etcdctl and etcdutl, 3.3 to 3.7. Scripts may depend on their exact output. */

/** The flags of each command, by their keys in the `FlagSpecs` records. */
const COMMANDS: Readonly<Record<string, string>> = {
  'alarm disarm': '',
  'alarm list': '',
  'auth disable': '',
  'auth enable': '',
  'auth status': '',
  'check datascale': 'load prefix autoCompact autoDefrag',
  'check perf': 'load prefix autoCompact autoDefrag',
  'check v2store': 'dataDir walDir',
  compaction: 'physical',
  completion: '',
  defrag: 'cluster dataDir',
  del: 'prefix prevKv fromKey range',
  'downgrade cancel': '',
  'downgrade enable': '',
  'downgrade validate': '',
  elect: 'listen',
  'endpoint hashkv': 'cluster rev',
  'endpoint health': 'cluster',
  'endpoint status': 'cluster',
  get:
    'consistency order sortBy limit prefix fromKey rev keysOnly countOnly printValueOnly ' +
    'minCreateRev maxCreateRev minModRev maxModRev stream',
  hashkv: 'rev',
  help: '',
  'lease grant': '',
  'lease keep-alive': 'once',
  'lease list': '',
  'lease revoke': '',
  'lease timetolive': 'keys',
  lock: 'ttl',
  'make-mirror':
    'prefix rev maxTxnOps destPrefix noDestPrefix destCert destKey destCacert destInsecureTransport destUser destPassword',
  'member add': 'peerUrls learner',
  'member list': 'consistency',
  'member promote': '',
  'member remove': '',
  'member update': 'peerUrls',
  migrate: 'dataDir targetVersion force',
  'move-leader': '',
  options: '',
  put: 'lease prevKv ignoreValue ignoreLease',
  'role add': '',
  'role delete': '',
  'role get': '',
  'role grant-permission': 'prefix fromKey',
  'role list': '',
  'role revoke-permission': 'prefix fromKey',
  'snapshot restore':
    'dataDir walDir initialCluster initialClusterToken initialAdvertisePeerUrls name skipHashCheck ' +
    'initialMemoryMapSize bumpRevision markCompacted',
  'snapshot save': '',
  'snapshot status': '',
  txn: 'interactive',
  'user add': 'interactive newUserPassword noPassword',
  'user delete': '',
  'user get': 'detail',
  'user grant-role': '',
  'user list': '',
  'user passwd': 'interactive',
  'user revoke-role': '',
  version: '',
  watch: 'interactive prefix rev prevKv progressNotify',
};

const GLOBAL_FLAGS =
  'endpoints debug writeOut hex dialTimeout commandTimeout keepaliveTime keepaliveTimeout maxRequestBytes ' +
  'maxRecvBytes insecureTransport insecureDiscovery insecureSkipTlsVerify cert key cacert authJwtToken user password ' +
  'discoverySrv discoverySrvName help';

/** The names of Go's commands, such as `member list`. */
export const goCommands = (): string[] => Object.keys(COMMANDS);

/** Returns the keys of the flags that Go's command accepts, or undefined if Go's tools lack the command. */
export function goFlagsOf(command: string, tool = 'etcdctl'): string[] | undefined {
  const own = COMMANDS[command];
  if (own === undefined) return undefined;
  return `${own} ${tool === 'etcdutl' ? 'timeout writeOut help' : GLOBAL_FLAGS}`.trim().split(' ');
}

/**
 * Whether Go's tool has this command and all these flags.
 * @param names the tool, and then the command, such as `['etcdctl', 'member', 'list']`
 */
export function isGoCommandLine([tool, ...names]: readonly string[], given: Iterable<string>): boolean {
  const flags = goFlagsOf(names.join(' '), tool);
  return flags !== undefined && [...given].every((flag) => flags.includes(flag));
}
