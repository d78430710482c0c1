import type { StatusOptions } from '../../../offline/snapshot/index.ts';
import { snapshotStatus } from '../../../offline/snapshot/read/status.ts';
import { requireOwnDigest } from '../../../offline/snapshot/verify/verify.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { damageOf } from '../../../offline/snapshot/errors.ts';
import { withDetails } from '../../errors/errors.ts';
import { progressBar } from '../../io/progress.ts';
import { only } from '../../command-parts/arguments.ts';
import { identityFlag, lockFlags } from '../../command-parts/lock-flags.ts';
import { type SourceOptions, withSource } from '../../command-parts/snapshot-source.ts';
import { formatSize, hint } from '../../../base/index.ts';

async function run(context: Context, options: SourceOptions): Promise<void> {
  const bar = progressBar(context, 'reading', formatSize);
  await withSource(context, { ...options, exemption: 'status' }, async (path, signal, files) => {
    const onProgress: StatusOptions['onProgress'] = ({ doneBytes, totalBytes }) => bar.update(doneBytes, totalBytes);
    const [digest, status] = await Promise.allSettled([
      requireOwnDigest(files, path, signal),
      snapshotStatus(path, { files, signal, onProgress }),
    ]);
    bar.clear();
    if (status.status === 'rejected') throw status.reason;
    context.print.snapshotStatus(status.value);
    if (digest.status === 'fulfilled') return;
    if (damageOf(digest.reason) === undefined) throw digest.reason;
    const details = [hint`it was damaged after it was written, and a restore refuses it; use another copy`];
    throw withDetails(digest.reason, details);
  });
}

export const command = defineCommand({
  usage: '<filename>',
  flags: { ...lockFlags, ...identityFlag },
  offline: true,
  prints: () => ['snapshotStatus'],
  options: ({ timeout }, parsed) => ({
    path: only(parsed, 'snapshot status requires exactly one argument'),
    timeout,
  }),
  run,
});
