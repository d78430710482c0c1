/** Decides what happens to the calls of a connection that the client leaves. */
import type { RetiredCall } from '../../protocol/grpc/index.ts';
import type { Link } from './node.ts';

/**
 * - `outrun`: another endpoint has connected first. A member that is shutting down still answers its calls.
 * - `some-refused`: a request has met a learner or a member without a leader. The connection may lead to a load balancer
 *   that has sent other calls to healthy members.
 * - `some-lost`: such a load balancer has sent a request to a silent member.
 * - `all-refused`: every request is refused, although another connection works.
 * - `silent`: nothing arrives any more.
 * - `removed`: the endpoint is no longer a member.
 */
export type Departure = 'outrun' | 'some-refused' | 'some-lost' | 'all-refused' | 'silent' | 'removed';

/** New calls then use another connection. */
export function leave(link: Pick<Link, 'retire'>, cause: Departure): void {
  for (const call of link.retire()) {
    const fate = fateOf(call, cause);
    if (fate === 'moves') call.end();
    else if (fate === 'is-hedged') call.options.hedge?.(call);
  }
}

function fateOf(call: RetiredCall, cause: Departure): 'stays' | 'moves' | 'is-hedged' {
  const { isRepeatable, hedge, metadata = {} } = call.options;
  const progress = call.progress();
  if (cause === 'outrun') return 'stays';
  if (progress === 'unsent') return 'moves';
  // A write may have been applied, a renewal may still save its lease, and a download cannot be resumed.
  if (!isRepeatable) return 'stays';
  if (cause === 'removed') return 'moves';
  if (hedge !== undefined) {
    // A stuck read looks like a slow read until its response begins.
    if (progress === 'sent') return 'is-hedged';
    return cause === 'silent' ? 'moves' : 'stays';
  }
  if (cause === 'silent' || cause === 'all-refused') return 'moves';
  // A watch that works may be on a healthy member.
  if (progress === 'answered') return 'stays';
  // A member without a leader itself cancels the streams that ask for a leader, as watches do.
  return cause === 'some-refused' && 'hasleader' in metadata ? 'stays' : 'moves';
}
