import { withoutPassword, withoutSplitPasswords } from '../../base/etcd/endpoint-passwords.ts';
import {
  bool,
  credentialFile,
  duration,
  filePath,
  type FlagSpec,
  type FlagValues,
  freeText,
  int,
  parseCsvLine,
  string,
  stringSlice,
} from '../flags/index.ts';

/** A password is hidden as soon as it is read, so that no message and no suggested command can show it. */
export const endpointList = (initial: string[], usage: string, empty: 'meaningful' | 'refused') => ({
  ...stringSlice(initial, usage, { completes: 'nothing', empty }),
  parse: (text: string): readonly string[] => parseCsvLine(withoutSplitPasswords(text)).map(withoutPassword),
});

/** The global flags that say which cluster is meant and how to connect to it. A context holds values for them. */
export const connectionSpecs = {
  endpoints: endpointList(['127.0.0.1:2379'], 'client URLs of the members, separated by commas', 'meaningful'),
  insecureTransport: bool(true, 'use plaintext for endpoints without a scheme; false uses TLS'),
  insecureDiscovery: bool(true, 'accept endpoints without TLS from SRV records'),
  insecureSkipTlsVerify: bool(false, 'skip server certificate verification (insecure: only for tests)'),
  cert: credentialFile('client certificate for TLS', { empty: 'refused' }),
  key: credentialFile('private key of --cert', { empty: 'refused' }),
  cacert: credentialFile('CA that has signed the certificates of the members', {
    empty: 'refused',
  }),
  authJwtToken: freeText('', 'log in with this JWT instead of --user and --password', {
    empty: 'meaningful',
  }),
  user: freeText('', 'log in as NAME or NAME:PASSWORD; a missing password is asked for', {
    empty: 'meaningful',
  }),
  password: freeText('', 'password of --user, which is then only the name', { empty: 'meaningful' }),
  discoverySrv: freeText('', 'find the endpoints in the SRV records of this domain', {
    short: 'd',
    empty: 'meaningful',
  }),
  discoverySrvName: freeText('', 'name of the service in the SRV records', { empty: 'meaningful' }),
  kubePod: freeText(
    '',
    'connect through kubectl to this etcd pod, given as [NAMESPACE/]POD; "auto" as POD finds a pod',
    {
      empty: 'invalid',
    },
  ),
  kubeContext: freeText('', "kubectl's context for --kube-pod", { empty: 'ignored' }),
  kubeconfig: credentialFile("kubectl's configuration file for --kube-pod", { empty: 'ignored' }),
  metricsUrls: stringSlice([], 'URLs at which the members serve /metrics, if not at their client URLs', {
    completes: 'nothing',
    empty: 'ignored',
  }),
} as const;

/** The global flags that take the connection from this node's own member. */
export const localSpecs = {
  local: bool(false, "connect to this node's member, with the settings of its manifest, service or process"),
  localMember: freeText('', 'the member that --local connects to, if the node has several', { empty: 'ignored' }),
  localRoot: filePath("the folder with the node's files for --local, such as /host in kubectl debug", {
    empty: 'ignored',
  }),
} as const;

/** If such a flag is repeated, its lists do not add up. */
const lastList = (spec: FlagSpec<readonly string[]>): FlagSpec<readonly string[]> => ({
  ...spec,
  join: (_earlier, later) => later,
});

/** The flags that every command accepts. Only `etcdctl options` lists them; the help of other commands does not. */
export const globalFlags = {
  ...connectionSpecs,
  ...localSpecs,
  onlyEndpoints: lastList(
    endpointList(
      [],
      'use exactly these endpoints, instead of those of --endpoints, a variable or a context',
      'refused',
    ),
  ),
  debug: bool(false, 'print the effective settings and what the client does to stderr'),
  writeOut: string('simple', 'set the output format (fields, json, protobuf, simple, table, yaml)', {
    short: 'w',
    values: ['fields', 'json', 'protobuf', 'simple', 'table', 'yaml'],
    empty: 'invalid',
  }),
  hex: bool(false, 'print keys and values in hexadecimal'),
  dialTimeout: duration('2s', 'how long to wait for a connection'),
  commandTimeout: duration('5s', 'how long to wait for the result of a short command'),
  keepaliveTime: duration('2s', 'ping a silent connection after this time'),
  keepaliveTimeout: duration('6s', 'close a connection if its ping gets no answer within this time'),
  maxRequestBytes: int(0, 'largest request that is sent, in bytes (0 means 2097152)'),
  maxRecvBytes: int(0, 'largest response that is accepted, in bytes (0 means 2147483647)'),
  context: string('', 'connect with this context (see etcdctl context ls); "" uses no context', {
    completes: 'contexts',
    empty: 'meaningful',
  }),
  yes: bool(false, 'answer yes to all confirmation prompts'),
} as const;

/** The flag that the subcommands of `endpoint` inherit. */
export const clusterFlag = {
  cluster: bool(false, 'use all endpoints from the cluster member list'),
} as const;

export type GlobalValues = FlagValues<typeof globalFlags>;
