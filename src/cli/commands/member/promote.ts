import { joinAdvice } from '../../../base/index.ts';
import { limitToWait, promoteMember } from '../../../operations/cluster/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { defineCommand } from '../../program/command.ts';
import { SilentExit } from '../../errors/errors.ts';
import { interruptExitCode } from '../../errors/exit-codes.ts';
import { duration } from '../../flags/index.ts';
import { statusLine } from '../../io/status-line.ts';
import { memberIdArgument, only } from '../../command-parts/arguments.ts';
import { findMember } from '../../command-parts/find-member.ts';

export const command = defineCommand({
  usage: '<member: ID, name, URL or host>',
  flags: { wait: duration('0s', 'how long to retry while the learner catches up (0s: try once)') },
  completions: 'members',
  mutatesCluster: true,
  prints: () => ['memberPromote'],
  options: ({ wait }, parsed) => ({ text: only(parsed, 'member ID is not provided'), waitMs: wait }),
  runsLong: ({ waitMs }) => waitMs > 0,
  run: async (context, { text, waitMs }) => {
    const { id } = await findMember(context, text, memberIdArgument, limitToWait(clusterAccess(context), waitMs));
    const signal = waitMs > 0 ? context.io.interrupts() : undefined;
    const line = statusLine(context);
    const deps = { access: clusterAccess(context), signal, onProgress: (state: string) => line.show(state) };
    try {
      context.print.memberPromote(id, await promoteMember(deps, id, waitMs).finally(() => line.clear()));
    } catch (error) {
      if (!signal?.aborted || !(error instanceof OperationError)) throw error;
      context.report(joinAdvice([error.message, ...error.details.map(({ text }) => text)], '. '));
      throw new SilentExit(interruptExitCode(signal));
    }
  },
});
