/**
 * gateway/: `etcd gateway`, a TCP proxy for a cluster, with etcd's flags and messages. It skips unreachable endpoints
 * and tries them again later.
 */
import { lookup } from 'node:dns/promises';
import { createServer, type Server } from 'node:net';
import { FlagError } from '../../../base/go/pflag-error.ts';
import { subcommandIndex } from '../../../base/go/pflag.ts';
import { parseGoUrl } from '../../../base/go/url.ts';
import {
  attempt,
  codeOf,
  isError,
  type LogSink,
  messageOf,
  parseBool,
  parseDuration,
  systemClock,
} from '../../../base/index.ts';
import { splitHostPort } from '../../../base/etcd/peer-urls.ts';
import { openListener } from '../../api/index.ts';
import { discoverEndpoints } from './discover.ts';
import { addressOf, type Endpoint, Endpoints } from './endpoints.ts';
import { notifyReady } from '../service/notify.ts';
import { errorWithoutSubcommand, GATEWAY_FLAGS_HELP, type GatewayFlags, parseGatewayFlags } from './flags.ts';
import { proxy } from './proxy.ts';

const HELP = `gateway related command

Usage:
  etcd gateway [command]

Available Commands:
  start       start the gateway

Flags:
  -h, --help   help for gateway

Use "etcd gateway [command] --help" for more information about a command.
`;

const START_USAGE = `Usage:
  etcd gateway start [flags]

Flags:
${GATEWAY_FLAGS_HELP}`;

/** The retry delay that etcd uses if --retry-delay is 0. */
const DEFAULT_RETRY_MS = 300_000;

export interface GatewayOutput {
  readonly log: LogSink;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
}

/** A start error that etcd prints to stdout. */
class StartError extends Error {
  override readonly name = 'StartError';
}

/**
 * Runs `etcd gateway` with the arguments after it.
 * @returns the exit code, or the running server
 */
export async function runGateway(args: readonly string[], output: GatewayOutput): Promise<number | Server> {
  // As in etcd, every flag without `=` is assumed to take a value, because the subcommand's flags are not known yet.
  const commandAt = subcommandIndex(args, () => false);
  if (args[commandAt] !== 'start') return printHelp(args, output);
  let flags: GatewayFlags;
  try {
    flags = parseGatewayFlags(args.filter((_, at) => at !== commandAt));
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    return printUsageError(error, START_USAGE, output);
  }
  if (parseBool(flags.help)) {
    output.stdout(`start the gateway\n\n${START_USAGE}`);
    return 0;
  }
  output.log({ level: 'info', message: 'Running: ', fields: { args: ['etcd', 'gateway', ...args] } });
  try {
    return await start(flags, output);
  } catch (error) {
    if (error instanceof StartError) output.stdout(error.message);
    else output.stderr(`${messageOf(error)}\n`);
    return 1;
  }
}

/** Handles `etcd gateway` without the subcommand `start`. @returns the exit code */
function printHelp(args: readonly string[], output: GatewayOutput): number {
  const error = errorWithoutSubcommand(args);
  if (error !== undefined) return printUsageError(error, HELP.slice(HELP.indexOf('Usage:')), output);
  output.stdout(HELP);
  return 0;
}

/** @returns the exit code */
function printUsageError({ message }: FlagError, usage: string, output: GatewayOutput): number {
  output.stderr(`Error: ${message}\n${usage}\n${message}`);
  return 1;
}

async function start(flags: GatewayFlags, { log }: GatewayOutput): Promise<Server> {
  const found = await discoverEndpoints(flags, log);
  const endpoints = found.length > 0 ? found : givenEndpoints(flags.endpoints);
  const listen = flags['listen-addr'];
  const place = splitHostPort(listen);
  if (place === undefined) throw new StartError(`failed to validate listen address: ${listen}\n`);
  await refuseLoop(endpoints, { ...place, listen });
  if (endpoints.length === 0) throw new StartError('no endpoints found\n');
  const address = { kind: 'tcp', host: place.host, port: Number(place.port) } as const;
  const { servers } = await openListener(() => createServer({ noDelay: true }), address).catch((error: unknown) => {
    const cause = isError(error) ? error.cause : error;
    const isTaken = codeOf(cause) === 'EADDRINUSE';
    throw isTaken ? new Error(`listen tcp ${listen}: bind: address already in use`) : cause;
  });
  const [server, second] = servers;
  second?.on('connection', (socket) => server.emit('connection', socket));
  server.once('close', () => second?.close());
  await notifyReady(log);
  const retryMs = Number(parseDuration(flags['retry-delay'])) / 1e6 || DEFAULT_RETRY_MS;
  log({ level: 'info', message: 'ready to proxy client requests', fields: { endpoints: endpoints.map(addressOf) } });
  const stop = proxy(server, { endpoints: new Endpoints(endpoints), retryMs, clock: systemClock, log });
  server.once('close', stop);
  return server;
}

/** Uses only the host of a URL: the gateway forwards bytes, whatever the protocol. */
function givenEndpoints(list: string): Endpoint[] {
  if (list === '') return [];
  return list.split(',').map((text) => {
    const place = splitHostPort(hostAndPortOf(text));
    if (place === undefined) throw new StartError(`error parsing endpoint ${JSON.stringify(hostAndPortOf(text))}`);
    return { host: place.host, port: Number(place.port), priority: 0, weight: 0 };
  });
}

function hostAndPortOf(text: string): string {
  return attempt(() => parseGoUrl(text).host) || text;
}

/** Rejects endpoints that resolve to the gateway's own listen address, because it would connect to itself. */
async function refuseLoop(
  endpoints: readonly Endpoint[],
  { host, port, listen }: { host: string; port: string; listen: string },
): Promise<void> {
  const own = await addressesOf(host, `failed to resolve listen host: ${host}`);
  for (const { host: target, port: targetPort } of endpoints) {
    const addresses = await addressesOf(target, `failed to resolve endpoint host: ${target}`);
    const same = addresses.find((address) => own.includes(address));
    if (same === undefined || String(targetPort) !== port) continue;
    const route = `${target}:${targetPort}->${same}:${targetPort}`;
    throw new StartError(`SRV or endpoint (${route}) should not resolve to the gateway listen addr (${listen})\n`);
  }
}

async function addressesOf(host: string, refusal: string): Promise<string[]> {
  try {
    if (host === '') throw new Error('there is no name');
    return (await lookup(host, { all: true })).map(({ address }) => address);
  } catch {
    throw new StartError(`${refusal}\n`);
  }
}
