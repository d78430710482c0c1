/** Runs commands through clients that record their requests, and that can make a small store look large. */
import { type Client, openClient } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';

export const HUGE = 2n ** 40n;
/** A store in which a watch of more than 14 revisions is not gentle. */
export const LARGE: Disguise = { dbSize: HUGE, gentleRevisions: 14n };
const SAMPLE_PAGE_KEYS = 16n;
const DELETED_KEYS = 10_000_000n;

export interface Disguise {
  /** The size of the database that the status reports. */
  readonly dbSize?: bigint;
  /** Counts of all keys pretend that a mass deletion came before this many newest revisions. */
  readonly gentleRevisions?: bigint;
  /** Takes the place of the member's snapshot. It is called with the number of earlier downloads. */
  readonly snapshot?: (download: number) => Uint8Array | Error | undefined;
  /** Runs before the first request for the past, when the command has already chosen its revision. */
  readonly meanwhile?: () => Promise<unknown>;
  /** Changes each client further. */
  readonly onClient?: (client: Client) => void;
}

export async function runSpied(
  argv: readonly string[],
  disguise: Disguise = {},
  options: Parameters<typeof runCli>[2] = {},
) {
  const seen = { watchStarts: [] as bigint[], snapshots: 0, pastReads: 0, pairs: 0, watchesPrevious: false };
  let meanwhile: Promise<unknown> | undefined;
  let firstRevision: bigint | undefined;
  const disturb = () => (meanwhile ??= disguise.meanwhile?.());
  const open: typeof openClient = async (config) => {
    const client = await openClient(config);
    const { status } = client.maintenance;
    const snapshot = client.maintenance.snapshot.bind(client.maintenance);
    const { packedRange } = client.kv;
    const watch = client.watch.watch.bind(client.watch);
    const { dbSize, gentleRevisions } = disguise;
    client.maintenance.status = async (bounds) => ({
      ...(await status(bounds)),
      ...(dbSize && { dbSize, dbSizeInUse: dbSize, dbSizeQuota: 2n * dbSize }),
    });
    client.maintenance.snapshot = async function* (bounds) {
      await disturb();
      const other = disguise.snapshot?.(seen.snapshots);
      seen.snapshots++;
      if (other instanceof Error) throw other;
      yield* other ? [{ blob: other, remaining_bytes: 0n, header: undefined, version: '' }] : snapshot(bounds);
    };
    client.kv.packedRange = async (request, bounds) => {
      if (request.revision) await disturb();
      if (request.revision) seen.pastReads++;
      const response = await packedRange(request, bounds);
      seen.pairs += response.kvs.length;
      const { key, range_end: end, revision } = request;
      const isCount = request.count_only || (request.limit === SAMPLE_PAGE_KEYS && key?.[0] === 0);
      if (!isCount || end?.[0] !== 0 || !revision || gentleRevisions === undefined) return response;
      const isBeforeDeletion = revision < (firstRevision ??= response.header!.revision) - gentleRevisions;
      return isBeforeDeletion ? { ...response, count: response.count + DELETED_KEYS } : response;
    };
    client.watch.watch = async function* (spec, bounds) {
      await disturb();
      seen.watchesPrevious ||= spec.prevKv === true;
      for await (const update of watch(spec, bounds)) {
        // etcd scans nothing for a watch that it cancels.
        if (update.events.length > 0 && !seen.watchStarts.includes(spec.startRevision!))
          seen.watchStarts.push(spec.startRevision!);
        yield update;
      }
    };
    disguise.onClient?.(client);
    return client;
  };
  const { code, out, err } = await runCli([...argv, '--command-timeout=30s'], open, options);
  return { code, out, err, ...seen };
}

export async function snapshotOf({ maintenance }: Client): Promise<Buffer> {
  const blobs: Uint8Array[] = [];
  for await (const { blob } of maintenance.snapshot()) blobs.push(Buffer.from(blob));
  return Buffer.concat(blobs);
}
