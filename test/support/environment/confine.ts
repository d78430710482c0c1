/** Keeps a process of the tests inside the environment of create.ts, whichever helper starts a program or connects. */
import childProcess from 'node:child_process';
import { once } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import { createServer, Socket } from 'node:net';
import { promisify } from 'node:util';

/** Without these variables, a program would fall back on the host's folders and time zone. */
const INHERITED = ['HOME', 'TMPDIR', 'TZ', 'TEST_ETCD_HOST_ROOT'];

/** The ports of etcd's clients, peers and metrics, and the client port of etcd 2. */
const ETCD_PORTS = [2379, 2380, 2381, 4001];

type Callable = (...args: unknown[]) => unknown;

function withInherited(argument: unknown): unknown {
  if (typeof argument !== 'object' || argument === null || !('env' in argument) || !argument.env) return argument;
  const inherited = Object.fromEntries(INHERITED.map((name) => [name, process.env[name]]));
  return { ...argument, env: { ...inherited, ...argument.env } };
}

const inheriting =
  (start: Callable): Callable =>
  (...args) =>
    start(...args.map(withInherited));

/** Adds the inherited variables to the `env` of every child. A test removes such a variable by setting it to undefined. */
export function confineChildren(): void {
  for (const name of ['spawn', 'spawnSync', 'exec', 'execSync', 'execFile', 'execFileSync', 'fork']) {
    const start: Callable = Reflect.get(childProcess, name);
    const promised: Callable | undefined = Reflect.get(start, promisify.custom);
    const variants = promised && { [promisify.custom]: inheriting(promised) };
    Reflect.set(childProcess, name, Object.assign(inheriting(start), variants));
  }
  syncBuiltinESMExports();
}

/** The addresses that `refuseEtcdPorts` has refused. The code under test may swallow the error, so a hook reads this list. */
export const refusedAddresses: string[] = [];

const ownHosts = new Set<unknown>();

/**
 * Allows etcd's default ports at a loopback address that a test has made up for its own member.
 * @throws EADDRINUSE if the host's etcd listens on all addresses, and so would get the test's connections
 */
export async function claimEtcdPorts(host: string): Promise<void> {
  for (const port of ETCD_PORTS) {
    const server = createServer().listen(port, host);
    await once(server, 'listening');
    await once(server.close(), 'close');
  }
  ownHosts.add(host);
}

/** Lets every connection of this process to one of etcd's default ports fail before it is made. */
function refuseEtcdPorts(): void {
  const connect = Reflect.get(Socket.prototype, 'connect') as Callable;
  Reflect.set(Socket.prototype, 'connect', function (this: Socket, ...args: unknown[]) {
    // `net.connect` passes its arguments on as one array.
    const [first, second] = args.flat();
    const { port, host } = (typeof first === 'object' ? first : { port: first, host: second }) as Record<
      string,
      unknown
    >;
    if (!ETCD_PORTS.includes(Number(port)) || ownHosts.has(host)) return connect.apply(this, args);
    const address = `${typeof host === 'string' ? host : 'localhost'}:${Number(port)}`;
    refusedAddresses.push(address);
    return this.destroy(new Error(`a test must not connect to ${address}, where the host's etcd may listen`));
  });
}

let isConfined = false;

/** Unit tests share a process, which is confined only once. */
export function confine(): void {
  if (isConfined) return;
  isConfined = true;
  confineChildren();
  refuseEtcdPorts();
}
