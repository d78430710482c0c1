/** A cluster in memory for the commands that change keys. A test can act at each transaction that would write. */
import type { Client } from '../../../../../src/client/index.ts';
import type { Init, TxnRequest, TxnResponse } from '../../../../../src/protocol/wire/index.ts';
import { type CliRun, runCli } from '../../../../support/cli.ts';
import { bytes, denied, KeyStore, rpcError } from '../../../../support/fakes/key-store.ts';
import { wordsOf } from '../../../../support/words.ts';

type Send = () => Promise<TxnResponse>;

export const timedOut = (): Error => rpcError('context deadline exceeded', 4);

/** Keys from `${prefix}000` on, each with the value `v`. */
export const numbered = (prefix: string, count: number): Record<string, string> =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [prefix + String(at).padStart(3, '0'), 'v']));

/** The checks before the first write are transactions too, but they cannot write. */
const canWrite = ({ compare = [], success = [] }: Init<TxnRequest>): boolean =>
  success.some((op) => !op.request_range) && compare.every((each) => each.mod_revision !== -1n);

export class Cluster extends KeyStore {
  /** The transactions that could write, and that were within the limit on operations. */
  readonly writes: Init<TxnRequest>[] = [];
  /** Runs instead of each of those transactions. The first has the number 1. */
  onWrite: (send: Send, number: number) => Promise<TxnResponse> = (send) => send();
  override sizes: KeyStore['sizes'] = { dbSize: 0n, dbSizeQuota: 2n ** 31n };
  isRoot = true;

  /** Lets another client act just before one transaction. */
  beforeWrite(wanted: number, act: () => unknown): void {
    this.onWrite = (send, number) => (number === wanted && act(), send());
  }

  /** Lets one transaction time out, after it was applied or without its being applied. */
  loseWrite(wanted: number, isApplied: boolean, afterwards?: () => unknown): void {
    this.onWrite = async (send, number) => {
      if (number !== wanted) return send();
      if (isApplied) await send();
      afterwards?.();
      throw timedOut();
    };
  }

  async leaseOf(key: string): Promise<bigint | undefined> {
    return (await this.client.kv.range({ key: bytes(key) })).kvs[0]?.lease;
  }

  connect(): Client {
    const { kv, maintenance, auth } = this.client;
    const txn: Client['kv']['txn'] = async (request) => {
      if (Math.max(request.compare?.length ?? 0, request.success?.length ?? 0) > this.maxTxnOps)
        throw rpcError('etcdserver: too many operations in txn request', 3);
      return canWrite(request) ? this.onWrite(() => kv.txn(request), this.writes.push(request)) : kv.txn(request);
    };
    const roleList = () => (this.isRoot ? Promise.resolve({ header: undefined, roles: [] }) : Promise.reject(denied()));
    return {
      ...this.client,
      kv: replacing(kv, { txn }),
      maintenance: replacing(maintenance, { alarm: async () => ({ header: undefined, alarms: [] }) }),
      auth: replacing(auth, { roleList }),
    };
  }

  run(line: string | readonly string[], options: Parameters<typeof runCli>[2] = {}): Promise<CliRun> {
    const { tty, env } = options;
    const argv = typeof line === 'string' ? wordsOf(line) : line;
    return runCli(argv, this.connect(), { ...options, ...(tty && { env: { NO_COLOR: '1', ...env } }) });
  }
}

/** The services of a fake client are proxies, which cannot be spread. */
const replacing = <Service extends object>(service: Service, methods: Partial<Service>): Service =>
  new Proxy(service, { get: (_, name) => Reflect.get(name in methods ? methods : service, name) });

/** Returns the output on a terminal without its progress bars. */
export const withoutBars = (text: string): string =>
  text
    .split('\n')
    .map((line) => line.split('\r\u001b[K').at(-1))
    .join('\n');

/** Returns what a command has printed besides the way back of a job of several transactions, which way-back.test.ts covers. */
export const besideWayBack = ({ code, out, err }: CliRun) => ({
  code,
  out,
  err: withoutBars(err).replaceAll(/^(this takes several|after \d+ transactions?, one more).*\n( {2}.*\n)+/gm, ''),
});
