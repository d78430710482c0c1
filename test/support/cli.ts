import { etcdutlTree } from '../../src/cli/etcdutl-tree.ts';
import { etcdctlTree } from '../../src/cli/etcdctl-tree.ts';
import { main } from '../../src/cli/main.ts';
import type { Client, ClientConfig } from '../../src/client/index.ts';
import { type FakeIo, fakeIo, type FakeIoOptions } from './fakes/fake-io.ts';
import { PATIENT_ENV } from './processes/run.ts';

export interface CliRun {
  readonly code: number;
  readonly out: string;
  readonly err: string;
  readonly io: FakeIo;
  /** The configurations with which the command opened clients, in order. */
  readonly configs: readonly ClientConfig[];
}

/**
 * Runs one etcdctl command line on fake streams. `client` is the fake client, or a function that opens one per
 * configuration.
 */
export async function runCli(
  argv: readonly string[],
  client: Client | ((config: ClientConfig) => Client | Promise<Client>) | undefined,
  options: FakeIoOptions & { readonly io?: FakeIo } = {},
): Promise<CliRun> {
  const io = options.io ?? fakeIo(options);
  const configs: ClientConfig[] = [];
  const code = await main(etcdctlTree, argv, io, async (config) => {
    configs.push(config);
    if (client === undefined) throw new Error('unexpected connection');
    return typeof client === 'function' ? client(config) : client;
  });
  return { code, out: io.out(), err: io.err(), io, configs };
}

/** Like `runCli`, for a command on a real connection. */
export function runPatiently(...[argv, client, options = {}]: Parameters<typeof runCli>): Promise<CliRun> {
  const io = options.io ?? fakeIo(options);
  return runCli(argv, client, { io: Object.assign(io, { env: { ...PATIENT_ENV, ...io.env } }) });
}

/** Runs one command line of a tool that must not ask for a connection. */
export async function runOffline(
  tool: 'etcdctl' | 'etcdutl',
  argv: readonly string[],
  options: FakeIoOptions & { readonly io?: FakeIo } = {},
): Promise<Omit<CliRun, 'configs'>> {
  if (tool === 'etcdctl') return runCli(argv, undefined, options);
  const io = options.io ?? fakeIo(options);
  const code = await main(etcdutlTree, argv, io);
  return { code, out: io.out(), err: io.err(), io };
}
