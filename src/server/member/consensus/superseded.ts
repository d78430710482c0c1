import type { Message } from '../../raft/index.ts';

/**
 * Leaves out the messages that say nothing more than the next one to the same member. Each would be encoded, decoded
 * and answered. Raft tolerates the loss of any message, so this cannot affect safety.
 */
export function withoutSuperseded(messages: readonly Message[]): readonly Message[] {
  if (messages.length < 2) return messages;
  return messages.filter((m, index) => {
    for (let at = index + 1; at < messages.length; at += 1) {
      const next = messages[at];
      if (next?.to === m.to) return !supersedes(next, m);
    }
    return true;
  });
}

function supersedes(next: Message, m: Message): boolean {
  if (next.type !== m.type || next.term !== m.term) return false;
  // An empty append only brings the commit index.
  if (m.type === 'MsgApp') return m.entries.length === 0 && next.index === m.index;
  if (m.type === 'MsgAppResp') return !m.reject && !next.reject && next.index >= m.index;
  // The response to a heartbeat confirms all reads before it.
  return m.type === 'MsgHeartbeat';
}
