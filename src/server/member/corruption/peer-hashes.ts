import { formatId } from '../../../base/etcd/member-ids.ts';
import { type LogSink, messageOf } from '../../../base/index.ts';
import { AlarmType, type HashKVResponse } from '../../../protocol/wire/index.ts';
import type { Core } from '../core.ts';
import type { PeerLink } from '../network.ts';
import type { State } from '../state.ts';
import { raiseAlarm } from '../storage/alarms.ts';

/** The response of another member to a HashKV request. */
export interface PeerHash {
  readonly id: bigint;
  readonly peerUrls: readonly string[];
  /** Undefined if the request failed with `error`. */
  readonly response: HashKVResponse | undefined;
  readonly error: unknown;
}

/** The parts of a member that `askPeers` needs. */
export interface HashContext {
  readonly state: State;
  readonly link: Pick<PeerLink, 'ask'>;
  readonly log: LogSink;
}

/** Requests the hash of the history up to a revision from all other members. */
export function askPeers({ state, link, log }: HashContext, revision: bigint): Promise<PeerHash[]> {
  const others = state.roster.members.filter(({ id }) => id !== state.memberId);
  return Promise.all(
    others.map(async ({ id, peerUrls }): Promise<PeerHash> => {
      try {
        return { id, peerUrls, response: await link.ask(id).hashKv({ revision }), error: undefined };
      } catch (error) {
        const fields = {
          'local-member-id': formatId(state.memberId),
          'requested-revision': revision,
          'remote-peer-id': formatId(id),
          'remote-peer-endpoints': peerUrls,
          error: messageOf(error),
        };
        log({ level: 'warn', message: 'failed hash kv request', fields });
        return { id, peerUrls, response: undefined, error };
      }
    }),
  );
}

/** Raises the alarm CORRUPT for a member; the id 0 means that the corrupt member is unknown. */
export function raiseCorruptAlarm(core: Core, memberId: bigint): void {
  // If the proposal fails, the next check raises the alarm again.
  core.proposer.propose(raiseAlarm(memberId, AlarmType.CORRUPT)).catch(() => undefined);
}
