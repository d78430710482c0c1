import { failedWith } from '../../../client/index.ts';
import { createInspector } from '../../../operations/cluster/index.ts';
import { changeWarnings, explainRefusal, type MemberChange } from '../../../operations/membership/index.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { withDetails } from '../../errors/errors.ts';
import type { Context } from '../../program/context.ts';

/**
 * Sends a membership change. Warns first if the change would break the quorum, or during a CORRUPT alarm. If etcd refuses the change, names the
 * members that caused the refusal. Both messages go to stderr, so stdout and the exit code match Go's etcdctl. If the
 * members cannot be queried, the change is sent without these messages.
 */
export async function sendChange<Response>(
  context: Context,
  change: MemberChange,
  send: () => Promise<Response>,
): Promise<Response> {
  const deps = { access: clusterAccess(context), inspector: createInspector(context.settings.client) };
  for (const risk of await changeWarnings(deps, change).catch(() => [])) context.report(risk);
  try {
    return await send();
  } catch (error) {
    if (!failedWith(error, 'unhealthy', 'too-few-started')) throw error;
    const details = await explainRefusal(deps, change).catch(() => []);
    throw details.length === 0 ? error : withDetails(error, details);
  }
}
