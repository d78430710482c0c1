/** Helpers for the make-mirror tests: two fake clusters, and a mirror that ends when its watch is cancelled. */
import { type ClientConfig } from '../../../../src/client/index.ts';
import type { Event, Init, KeyValue } from '../../../../src/protocol/wire/index.ts';
import { type CliRun, runCli } from '../../../support/cli.ts';
import { type FakeClient, fakeClient, stream, type Stubs } from '../../../support/fakes/fake-client.ts';
import type { FakeIoOptions } from '../../../support/fakes/fake-io.ts';
import { bytes } from '../../../support/cli-sessions.ts';

export interface WatchItem {
  readonly events: readonly Event[];
  readonly canceled: boolean;
  readonly cancelReason: string;
  readonly compactRevision: bigint;
}

type WatchItems = Parameters<typeof stream<Partial<Init<WatchItem>>>>[0];

export interface Clusters {
  readonly from: FakeClient;
  readonly to: FakeClient;
}

export const header = { revision: 40n };
export const pair = (key: string, value: string): Init<KeyValue> => ({ key: bytes(key), value: bytes(value) });
export const text = (key: Uint8Array | undefined): string => Buffer.from(key ?? []).toString('latin1');

/** The put of a key at a revision. */
export const putEvent = (revision: bigint, key: string, value = ''): Event => ({
  type: 0,
  kv: { key: bytes(key), value: bytes(value), mod_revision: revision, create_revision: 1n, version: 1n, lease: 0n },
  prev_kv: undefined,
});

/** A mirror never ends by itself, so every test ends it by cancelling the source's watch. */
export const broken = { canceled: true, cancelReason: 'enough' };

export const source = (kv: NonNullable<Stubs['kv']>, updates: WatchItems = [broken]): FakeClient =>
  fakeClient({
    kv: { txn: { header: { cluster_id: 1n } }, ...kv },
    maintenance: { status: { header: { cluster_id: 0n } } },
    watch: { watch: stream(updates) },
  });

/** A destination that accepts every write. */
export const destination = (): FakeClient => fakeClient({ kv: { put: () => ({}), txn: () => ({ succeeded: true }) } });

/** Runs make-mirror from one cluster to the other, which is called dest:1. */
export function mirror(words: readonly string[], { from, to }: Clusters, options: FakeIoOptions = {}): Promise<CliRun> {
  const choose = ({ endpoints }: ClientConfig): FakeClient => (endpoints[0] === 'dest:1' ? to : from);
  return runCli(['make-mirror', ...words, 'dest:1'], choose, options);
}
