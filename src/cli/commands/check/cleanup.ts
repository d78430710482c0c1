import { Deadline, etcdctl, etcdctlAt, hint, prefixRange, quote } from '../../../base/index.ts';
import { ClientError, type Client } from '../../../client/index.ts';
import type { Context } from '../../program/context.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { keyBytes } from '../../command-parts/ranges.ts';
import type { CheckFlags } from './models.ts';

/** Deleting millions of keys, compacting and defragmenting can exceed `--command-timeout`. */
const cleanupDeadline = (): { readonly deadline: Deadline } => ({ deadline: Deadline.after(120_000, 'fixed') });

/**
 * Fails if there are keys under the prefix, because the check deletes everything under it at the end.
 * @param mark the quote character around the delete command that the error message suggests
 * @throws {CliError} exit code 3
 */
export async function requireNoKeys(context: Context, client: Client, prefix: string, mark = ''): Promise<void> {
  const { kvs } = await client.kv.range(
    { ...prefixRange(keyBytes(prefix)), limit: 1n, keys_only: true },
    context.bounds,
  );
  if (kvs.length > 0) {
    // The error message shows the `del` command without connection flags (`bare`), to match Go's etcdctl.
    const { text } = context.adviser;
    const [bare, whole] = [text(etcdctlAt({})`del --prefix ${prefix}`), etcdctl`del --prefix ${prefix}`];
    throw new CliError(
      ExitCode.InvalidInput,
      `prefix ${quote(prefix)} has keys. Delete with ${mark}${bare}${mark} first`,
      {
        details: text(whole) === bare ? [] : [hint`choose another --prefix, or delete them in this cluster: ${whole}`],
      },
    );
  }
}

/**
 * Deletes the check's keys and returns the revision of the deletion. On failure, reports the error
 * and returns undefined.
 */
export async function deleteKeys(context: Context, client: Client, prefix: string): Promise<bigint | undefined> {
  try {
    const { header } = await client.kv.deleteRange(prefixRange(keyBytes(prefix)), cleanupDeadline());
    return header?.revision ?? 0n;
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    const text = `FAIL: Cleanup failed during key deletion: ERROR(${error.message})\n`;
    context.print.outcome(text, { cleanup_error: error.message });
    for (const line of error.details) context.report(line);
    return undefined;
  }
}

/** Compacts and defragments after the check, if the flags ask for it. */
export async function reclaim(context: Context, client: Client, flags: CheckFlags, revision: bigint): Promise<void> {
  const { print } = context;
  if (flags.autoCompact) {
    print.outcome(`Compacting with revision ${revision}\n`);
    await client.kv.compact({ revision, physical: true }, cleanupDeadline());
    print.outcome(`Compacted with revision ${revision}\n`);
  }
  if (!flags.autoDefrag) return;
  // An empty entry fails and ends the command, so the other endpoints come first.
  for (const endpoint of client.endpoints.toSorted((a, b) => Number(a === '') - Number(b === ''))) {
    print.outcome(`Defragmenting ${quote(endpoint)}\n`);
    const member = await context.connect({ endpoints: [endpoint] });
    await member.maintenance.defragment(cleanupDeadline());
    print.outcome(`Defragmented ${quote(endpoint)}\n`);
  }
}
