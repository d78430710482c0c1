import { prefixRange } from '../../base/index.ts';
import { type CallBounds, type Client, ClientError } from '../../client/index.ts';
import {
  createInspector,
  isAnswering,
  isDenied,
  proveCurrent,
  quotaOf,
  viewCluster,
} from '../../operations/cluster/index.ts';
import { PastReader, type PastResources, storeOn } from '../../operations/history/index.ts';
import type { ClusterAccess } from '../../operations/index.ts';
import { grantsOf, KeyReader } from '../../operations/keys/index.ts';
import type { ListEntry } from '../../operations/list/index.ts';
import { clusterKeys, type KeySource } from '../../operations/source/index.ts';
import { clusterAccess } from '../command-parts/cluster-access.ts';
import { temporarySnapshots } from '../command-parts/past-reading.ts';
import { readTtls } from '../command-parts/remaining-ttls.ts';
import type { Context } from '../program/context.ts';
import { userNameOf } from '../program/user-name.ts';
import { hostsOf } from '../connection/index.ts';
import { idOf, type LiveSource, type Source } from './source.ts';

const isRefused = (error: unknown): boolean => error instanceof ClientError && isDenied(error);

/** @param revision 0 for the latest */
export function clusterSource(context: Context, client: Client, delimiter: Uint8Array, revision = 0n): Source {
  const { context: stored, client: config } = context.settings;
  const bounds = (signal: AbortSignal): CallBounds => ({ ...context.freshBounds(), signal });
  /** Creates a new reader for each user action, so that each action checks again that the member is up to date. */
  const keysOf = (access: ClusterAccess, signal: AbortSignal, past?: PastResources): KeySource =>
    clusterKeys(
      { access, signal, past },
      (key) => KeyReader.on(client, { access, signal, onWarning: () => undefined }, key),
      revision,
    );
  return {
    name: stored?.name ?? hostsOf(config.endpoints),
    delimiter,
    ...(revision > 0n && { past: { revision, latest: clusterSource(context, client, delimiter) } }),
    keys(signal, listener) {
      const keys = keysOf(clusterAccess(context), signal);
      return {
        ...keys,
        async *list(request) {
          try {
            yield* keys.list(request);
          } catch (error) {
            const user = isRefused(error) && request.depth === 1 ? await userNameOf(config) : undefined;
            if (user === undefined) throw error;
            // A certificate may name a user who does not exist.
            const readable = await readableBelow(client, user, request.prefix, bounds(signal)).catch(() => []);
            if (readable.length === 0) throw error;
            yield* readable;
          }
        },
        history(range, options) {
          const past = listener && { ...listener, snapshots: temporarySnapshots(context.io, listener.onDownload) };
          return withAccess(context, (own) => keysOf(own, signal, past).history(range, options)).finally(() =>
            past?.snapshots.close(),
          );
        },
      };
    },
    cluster: liveSource(context, client),
  };
}

function liveSource(context: Context, client: Client): LiveSource {
  const inspector = createInspector(context.settings.client);
  return {
    async ping(prefix) {
      const { header } = await proveCurrent(client, { access: clusterAccess(context) }, prefixRange(prefix).key);
      return header?.revision;
    },
    async *watch(prefix, signal, options) {
      const { key, range_end: rangeEnd } = prefixRange(prefix);
      for await (const { canceled, cancelReason, events } of client.watch.watch(
        { key, rangeEnd, ...options },
        { signal, yieldCreated: true },
      )) {
        if (canceled) throw new Error(cancelReason);
        yield events;
      }
    },
    async isGentleToWatch(prefix, start, signal) {
      const range = prefixRange(prefix);
      const store = await storeOn(client, clusterAccess(context), range, signal);
      return new PastReader(store, { signal }).isGentleToWatch({ range, start });
    },
    remainingTtl: async (lease, signal) =>
      (await readTtls(client, [lease], { ...context.freshBounds(), signal })).get(lease),
    members: () =>
      withAccess(context, async (access) => {
        const { states } = await viewCluster(access);
        return Promise.all(
          states.map(async (state) => ({
            ...state,
            quota: isAnswering(state) ? await quotaOf({ access, inspector }, state) : undefined,
          })),
        );
      }),
    async doctor() {
      const { runDoctor } = await import('../../operations/doctor/index.ts');
      return withAccess(context, (access) => runDoctor({ access, inspector, print: context.adviser.spans }));
    },
  };
}

/**
 * Runs `work` and then closes the connections that it opened. The browser may run for days, so they would otherwise
 * pile up.
 */
async function withAccess<T>(context: Context, work: (access: ClusterAccess) => Promise<T>): Promise<T> {
  const access = clusterAccess(context);
  const opened: Promise<Client>[] = [];
  const connect: ClusterAccess['connect'] = (changes) => {
    const client = access.connect(changes);
    opened.push(client);
    return client;
  };
  try {
    return await work({ ...access, connect });
  } finally {
    for (const opening of opened) opening.then((client) => client.close()).catch(() => undefined);
  }
}

/** Returns the keys and prefixes below a prefix that the user's roles may read. */
async function readableBelow(
  client: Client,
  user: string,
  prefix: Uint8Array,
  bounds: CallBounds,
): Promise<ListEntry[]> {
  const entries = new Map<string, ListEntry>();
  for (const { key, isPrefix, mayRead } of await grantsOf(client, user, bounds)) {
    if (mayRead && idOf(key).startsWith(idOf(prefix)))
      entries.set(`${isPrefix} ${idOf(key)}`, { name: key, isPrefix, keys: undefined });
  }
  return [...entries.values()].toSorted((a, b) => Buffer.compare(a.name, b.name));
}
