import { writeSync } from 'node:fs';
import process from 'node:process';
import { systemClock } from '../../../base/index.ts';
import { zapLogger } from '../log/zap-json.ts';
import { runGateway } from './command.ts';

const GRPC_PROXY = `etcd grpc-proxy is not part of this server. Alternatives:
  - give clients the endpoints of all members: clients balance the load and skip unreachable members;
  - if clients support only one address, run \`etcd gateway start --endpoints=...\`, a TCP proxy;
  - to coalesce many watches of the same keys, run the grpc-proxy of the Go etcd, which works with this server.
`;

const stderr = (text: string): void => void writeSync(2, text);

/** Runs `etcd gateway`, or prints the alternatives to `etcd grpc-proxy`. */
export async function runProxy([command, ...args]: readonly string[]): Promise<void> {
  if (command === 'grpc-proxy') {
    stderr(GRPC_PROXY);
    process.exitCode = 1;
    return;
  }
  const log = zapLogger({ level: 'info', format: 'json', write: stderr, wallMs: () => systemClock.wallMs() });
  const running = await runGateway(args, { log, stdout: (text) => void writeSync(1, text), stderr });
  if (typeof running === 'number') process.exitCode = running;
  // Like the server, a gateway that is process 1 of a container ends with 0.
  else if (process.pid === 1) for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => process.exit(0));
}
