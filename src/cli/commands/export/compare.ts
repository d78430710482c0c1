/** `export --compare-context` and `--compare-endpoints`: lists the keys in which another cluster differs. */
import { prefixRange, quote } from '../../../base/index.ts';
import type { KeyChange, LiveKey } from '../../../offline/snapshot/index.ts';
import type { ClusterAccess } from '../../../operations/index.ts';
import { type Comparison, compareClusters } from '../../../operations/keys/index.ts';
import type { KeyValue } from '../../../protocol/wire/index.ts';
import { printInBatches } from '../../command-parts/batches.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { readDependencies } from '../../command-parts/key-reading.ts';
import { configOf } from '../../command-parts/other-connection.ts';
import { ContextStore } from '../../connection/contexts/index.ts';
import { CliError, commandError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import type { Context } from '../../program/context.ts';
import { withContextNote } from '../../program/guard.ts';
import { diffReport } from '../snapshot/diff.ts';

export type OtherCluster = { readonly context: string } | { readonly endpoints: readonly string[] };

async function accessTo(context: Context, other: OtherCluster): Promise<ClusterAccess> {
  if ('endpoints' in other) return clusterAccess(context, other);
  const { context: stored, warnings } = new ContextStore(context.io).read(other.context);
  for (const each of warnings) context.inform(each);
  const access = clusterAccess(context, await configOf(context, stored.connection));
  const blame = (error: unknown): never => {
    throw withContextNote(error, stored.name);
  };
  return {
    ...access,
    client: () => access.client().catch(blame),
    connect: (changes) => access.connect(changes).catch(blame),
  };
}

const asLiveKey = (kv: KeyValue): LiveKey => ({
  key: Buffer.from(kv.key),
  modRevision: kv.mod_revision,
  valueSize: kv.value.length,
  read: () => kv,
  peek: () => kv,
});

async function* changesOf({ differences }: Comparison): AsyncGenerator<KeyChange> {
  for await (const [ours, theirs] of differences)
    yield { before: ours && asLiveKey(ours), after: theirs && asLiveKey(theirs) };
}

/** @throws {CliError} exit code 8 if a key differs */
export async function compareWith(context: Context, other: OtherCluster, prefix: Uint8Array): Promise<void> {
  const { print, settings } = context;
  const ours = readDependencies(context);
  const theirs = { ...ours, access: await accessTo(context, other) };
  const comparison = await compareClusters(ours, theirs, prefixRange(prefix));
  const differing = await printInBatches(changesOf(comparison), settings.format, (batch) =>
    print.report(diffReport(batch)),
  );
  const [here, there] = comparison.revisions;
  const revisions = `revision ${here} here, and ${there} in the other cluster`;
  if (differing > 0) throw new CliError(ExitCode.ConditionFalse, `keys that differ: ${differing} (${revisions})`);
  if (comparison.count === 0n && prefix.length > 0)
    throw commandError(`nothing was compared, because neither cluster has a key with the prefix ${quote(prefix)}`);
  print.line(`both clusters have the same keys and values: ${comparison.count} (${revisions})`);
}
