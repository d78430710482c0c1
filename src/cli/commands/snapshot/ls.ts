import { prefixRange } from '../../../base/index.ts';
import type { Grouping } from '../../../operations/usage/index.ts';
import type { GroupOptions, KeyGroup } from '../../../offline/snapshot/index.ts';
import { defineCommand, type Invocation } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, int64, string } from '../../flags/index.ts';
import { keyBytes } from '../../shared/ranges.ts';
import { byFlag, groupingOf } from '../../shared/grouping.ts';
import { entriesReport } from '../ls/report.ts';
import { printInBatches } from './batches.ts';
import { withKeys } from './key-space.ts';
import { lockFlags } from './lock-flags.ts';
import type { SourceOptions } from './source.ts';

/** Flags that `ls` and `du` share. */
export const groupFlags = {
  delimiter: string('/', 'separator between the levels of a name'),
  rev: int64(0n, 'read the keys as of this revision'),
  ...lockFlags,
} as const;

const flags = {
  ...byFlag,
  recursive: bool(false, 'list every key', { short: 'r' }),
  ...groupFlags,
} as const;

export interface GroupCommandOptions extends SourceOptions, Pick<GroupOptions, 'delimiter' | 'depth'> {
  readonly prefix: Uint8Array;
  readonly revision: bigint;
}

type Options = GroupCommandOptions & { readonly by: Grouping };

/** Validates the arguments that `ls` and `du` share. @throws {CliError} exit code 128 */
export function groupOptions(
  name: string,
  { args }: Invocation,
  values: { readonly delimiter: string; readonly rev: bigint; readonly timeout: number },
  depth: number,
): GroupCommandOptions {
  const [path, prefix = ''] = args;
  if (path === undefined || args.length > 2) {
    throw badArgs(`snapshot ${name} needs a filename as argument and an optional prefix`);
  }
  const revision = values.rev > 0n ? values.rev : 0n;
  const [delimiter, bytes] = [keyBytes(values.delimiter), keyBytes(prefix)];
  return { path, timeout: values.timeout, prefix: bytes, revision, delimiter, depth };
}

/** Passes the keys of a database, grouped by prefix, to `work`. */
export async function withGroups<T>(
  context: Pick<Context, 'io'>,
  { prefix, revision, delimiter, depth, ...source }: GroupCommandOptions,
  work: (groups: AsyncIterable<KeyGroup>) => Promise<T>,
): Promise<T> {
  const { groupKeys, liveKeys } = await import('../../../offline/snapshot/index.ts');
  const range = prefixRange(prefix);
  return withKeys(context, source, (database, signal) =>
    work(groupKeys(liveKeys(database, { range, revision, signal }), { skip: prefix.length, delimiter, depth })),
  );
}

export const command = defineCommand({
  usage: '[options] <filename|data-dir> [prefix]',
  examples: ['etcdctl snapshot ls backup.db /registry/', 'etcdctl snapshot ls backup.db /app/ --recursive'],
  long: `List the keys below a prefix in a snapshot or data directory. Keys with a further delimiter in their name are listed
once for each prefix that ends with it. --by lists the namespaces or kinds of Kubernetes' objects instead.`,
  flags,
  offline: true,
  prints: () => ['report', 'fields'],
  options: (values, invocation): Options => {
    const by = groupingOf(values.by, invocation, ['recursive', 'delimiter']);
    return { ...groupOptions('ls', invocation, values, values.recursive ? Number.POSITIVE_INFINITY : 1), by };
  },
  run: async (context, { by, ...options }) => {
    if (by !== 'prefix') return listKubernetes(context, options, by);
    await withGroups(context, options, (groups) =>
      printInBatches(groups, context.settings.format, (batch) => context.print.report(entriesReport(batch))),
    );
  },
});

/** Lists the namespaces or kinds of Kubernetes' objects. */
async function listKubernetes(context: Context, options: GroupCommandOptions, by: Grouping): Promise<void> {
  const { groupKeysBy, liveKeys } = await import('../../../offline/snapshot/index.ts');
  const { prefix, revision } = options;
  const { grouperOf } = await import('../../../operations/usage/index.ts');
  const nameOf = await grouperOf(by, { ...options, skip: prefix.length });
  const range = prefixRange(prefix);
  const groups = await withKeys(context, options, (database, signal) =>
    groupKeysBy(liveKeys(database, { range, revision, signal }), (key) => nameOf(key.toString('latin1'))),
  );
  context.print.report(entriesReport(groups));
}
