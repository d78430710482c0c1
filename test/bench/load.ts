/**
 * Generates load for servers. Uses third-party load tools if they are installed, because they need less CPU than our
 * client.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Deadline } from '../../src/base/index.ts';
import { Channel } from '../../src/protocol/grpc/index.ts';
import { PutRequest, RangeRequest } from '../../src/protocol/wire/gen/rpc/kv.ts';
import { kv } from '../../src/protocol/wire/services/kv.ts';
import { lookup } from './contenders.ts';

export const CONNECTIONS = 10;
const KEYS = 10_000;
const VALUE_BYTES = 100;
const run = promisify(execFile);

/** The requests that a client sends to one server, and how many of them are in flight at once. */
export interface Load {
  readonly count: number;
  readonly inFlight: number;
  /** Set if the server has TLS. */
  readonly caFile?: string | undefined;
}

/** A program that sends one kind of request; `range` reads `[key, end)`, or one key. */
export interface LoadClient {
  readonly name: string;
  /** @returns once all are answered */
  put(endpoint: string, load: Load): Promise<void>;
  range(endpoint: string, load: Load, key: string, end?: string): Promise<void>;
}

export interface LoadClients {
  /** The client for puts. etcd's benchmark tool writes many keys, whereas h2load always writes the same key. */
  readonly puts: LoadClient;
  /** The client for ranges. h2load does not decode the responses. */
  readonly ranges: LoadClient;
}

/** Returns the path of etcd's `benchmark` tool, if it is installed. */
export const findEtcdBenchmark = (): string | undefined => lookup(process.env, 'ETCD_BENCHMARK', 'benchmark')[0];

export function findLoadClients(env: NodeJS.ProcessEnv = process.env): LoadClients {
  const benchmark = lookup(env, 'ETCD_BENCHMARK', 'benchmark').map(etcdBenchmark);
  const h2 = lookup(env, 'H2LOAD', 'h2load').map(h2load);
  return { puts: [...benchmark, ...h2, own][0] ?? own, ranges: [...h2, ...benchmark, own][0] ?? own };
}

function etcdBenchmark(file: string): LoadClient {
  const start = async (
    endpoint: string,
    { count, inFlight, caFile }: Load,
    words: readonly string[],
  ): Promise<void> => {
    const flags = [`--endpoints=${endpoint}`, `--conns=${CONNECTIONS}`, `--clients=${inFlight}`, `--total=${count}`];
    if (caFile !== undefined) flags.push(`--cacert=${caFile}`);
    const { stdout } = await run(file, [...words, ...flags], { maxBuffer: 2 ** 26 });
    if (!stdout.includes('Requests/sec') || stdout.includes('Error distribution'))
      throw new Error(`${file} ${words.join(' ')}: ${stdout}`);
  };
  return {
    name: "etcd's benchmark tool",
    put: (endpoint, load) =>
      start(endpoint, load, ['put', `--val-size=${VALUE_BYTES}`, `--key-space-size=${KEYS}`, '--sequential-keys']),
    range: (endpoint, load, key, end) => start(endpoint, load, ['range', key, ...(end === undefined ? [] : [end])]),
  };
}

function h2load(file: string): LoadClient {
  const send = async (endpoint: string, method: string, message: Uint8Array, load: Load): Promise<void> => {
    const { count, inFlight } = load;
    const directory = mkdtempSync(join(tmpdir(), 'bench-'));
    try {
      const body = join(directory, 'body');
      const frame = Buffer.alloc(5 + message.length);
      frame.writeUInt32BE(message.length, 1);
      frame.set(message, 5);
      writeFileSync(body, frame);
      const headers = ['content-type: application/grpc', 'te: trailers'].flatMap((header) => ['-H', header]);
      const connections = Math.min(CONNECTIONS, inFlight);
      const amount = [`-n${count}`, `-c${connections}`, `-m${Math.ceil(inFlight / connections)}`];
      const url = `${load.caFile === undefined ? 'http' : 'https'}://${endpoint}/etcdserverpb.KV/${method}`;
      const { stdout } = await run(file, [...amount, ...headers, '-d', body, url], { maxBuffer: 2 ** 26 });
      if (!stdout.includes(` ${count} succeeded, 0 failed`)) throw new Error(`${file} ${url}: ${stdout}`);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  };
  return {
    name: 'h2load',
    put: (endpoint, load) => send(endpoint, 'Put', PutRequest.encode(putOf(0)).finish(), load),
    range: (endpoint, load, key, end) => send(endpoint, 'Range', RangeRequest.encode(rangeOf(key, end)).finish(), load),
  };
}

const own: LoadClient = {
  name: 'our own client',
  put: (endpoint, load) => calls(endpoint, load, (channel, index, how) => channel.unary(kv.put, putOf(index), how)),
  range: (endpoint, load, key, end) =>
    calls(endpoint, load, (channel, _, how) => channel.unary(kv.range, rangeOf(key, end), how)),
};

async function calls(
  endpoint: string,
  { count, inFlight, caFile }: Load,
  call: (channel: Channel, index: number, how: { readonly deadline: Deadline }) => Promise<unknown>,
): Promise<void> {
  const [host = '', port] = endpoint.split(':');
  const trust = caFile === undefined ? {} : { tls: { ca: readFileSync(caFile) } };
  const channels = Array.from(
    { length: CONNECTIONS },
    () => new Channel({ kind: 'tcp', host, port: Number(port) }, trust),
  );
  const how = { deadline: Deadline.after(300_000) };
  let begun = 0;
  const worker = async (_: unknown, index: number): Promise<void> => {
    while (begun < count) await call(channels[index % channels.length]!, (begun += 1), how);
  };
  try {
    await Promise.all(Array.from({ length: inFlight }, worker));
  } finally {
    for (const channel of channels) channel.close();
  }
}

const putOf = (index: number): PutRequest =>
  PutRequest.fromPartial({ key: Buffer.from(`key${index % KEYS}`), value: Buffer.alloc(VALUE_BYTES, 'v') });

const rangeOf = (key: string, end = ''): RangeRequest =>
  RangeRequest.fromPartial({ key: Buffer.from(key), range_end: Buffer.from(end) });
