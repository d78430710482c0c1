import { isUtf8 } from 'node:buffer';
import type { CallContext } from '../../protocol/grpc/server/index.ts';
import type { MemberApi } from '../member/index.ts';
import { etcdErrors } from '../../protocol/wire/etcd-error.ts';
import { kv } from '../../protocol/wire/services/kv.ts';
import { maintenance } from '../../protocol/wire/services/maintenance.ts';
import type { LeaderLoss } from './leader-loss.ts';

/** Checks every call before a service handles it. */
export class Guard {
  readonly #member: MemberApi;
  readonly #leaderLoss: LeaderLoss;

  constructor(member: MemberApi, leaderLoss: LeaderLoss) {
    this.#member = member;
    this.#leaderLoss = leaderLoss;
  }

  /** @throws EtcdError */
  admitUnary(context: CallContext, request: unknown): void {
    if (this.#member.isLearner() && !isForLearners(context.path, request)) throw etcdErrors.notSupportedForLearner();
    this.#checkMetadata(context);
  }

  /**
   * Checks a new stream. If the client requires a leader, the stream is also ended later when the cluster loses its
   * leader.
   * @throws EtcdError
   */
  admitStream(context: CallContext): void {
    const isSnapshot = context.path === maintenance.snapshot.path;
    if (this.#member.isLearner() && !isSnapshot) throw etcdErrors.notSupportedForLearner();
    if (!this.#checkMetadata(context)) return;
    const forget = this.#leaderLoss.onLoss(() => context.end(etcdErrors.noLeader()));
    context.signal.addEventListener('abort', forget, { once: true });
  }

  /**
   * Returns whether the client requires a leader (`hasleader` metadata).
   * @throws EtcdError
   */
  #checkMetadata(context: CallContext): boolean {
    const version = context.header('client-api-version');
    if (version !== undefined && !isUtf8Header(version)) throw etcdErrors.invalidClientApiVersion();
    if (context.header('hasleader') !== 'true') return false;
    if (!this.#member.hasLeader()) throw etcdErrors.noLeader();
    return true;
  }
}

/** Of the unary calls, a learner serves only Status and serializable reads. */
function isForLearners(path: string, request: unknown): boolean {
  if (path === maintenance.status.path) return true;
  if (path !== kv.range.path) return false;
  return typeof request === 'object' && request !== null && 'serializable' in request && request.serializable === true;
}

/** Whether a header's bytes are valid UTF-8. The string holds the raw bytes, one character per byte. */
const isUtf8Header = (header: string): boolean => !/[\x80-\xff]/.test(header) || isUtf8(Buffer.from(header, 'latin1'));
