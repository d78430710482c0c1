import { bool, duration, type FlagValues, string } from '../flags/index.ts';

/** The flags before the command. Go lacks only --yes, which a protected context asks for. */
export const v2Globals = {
  debug: bool(false, 'print each request as a cURL command'),
  noSync: bool(false, "use only the given endpoints, and not the members' client URLs"),
  output: string('simple', 'the output format: simple, extended or json', { short: 'o' }),
  discoverySrv: string('', 'the domain whose SRV records name the endpoints', { short: 'D' }),
  insecureDiscovery: bool(false, 'accept SRV records of endpoints without TLS'),
  peers: string('', 'an old name of --endpoints', { short: 'C' }),
  endpoint: string('', 'an old name of --endpoints'),
  endpoints: string('', 'client URLs, separated by commas (default http://127.0.0.1:2379,http://127.0.0.1:4001)'),
  certFile: string('', 'the client certificate'),
  keyFile: string('', 'the key of the client certificate'),
  caFile: string('', "the CAs that the server's certificate is verified with"),
  username: string('', 'NAME:PASSWORD, or NAME to be asked for the password', { short: 'u' }),
  timeout: duration('2s', 'how long one endpoint may take to begin its answer'),
  totalTimeout: duration('5s', 'how long a request may take, except a watch'),
  yes: bool(false, 'answer yes to all confirmation prompts'),
  version: bool(false, 'print the version', { short: 'v' }),
  help: bool(false, 'show help', { short: 'h' }),
} as const;

export type Globals = FlagValues<typeof v2Globals>;

/** A timeout of 0 means no limit. */
export const limitMs = (timeoutMs: number): number => (timeoutMs > 0 ? timeoutMs : Infinity);
