import { messageOf } from '../../../base/index.ts';
import type { MemberApi } from '../../member/index.ts';
import { EtcdError, etcdErrors } from '../../../protocol/wire/etcd-error.ts';
import type { AlarmMember } from '../../../protocol/wire/index.ts';
import { rangeOf } from '../services/requests.ts';

/** Errors that mean missing permission, not a health problem. */
const authRefusals = new Set(
  [etcdErrors.userEmpty, etcdErrors.permissionDenied, etcdErrors.invalidAuthToken].map((make) => make().message),
);

/**
 * Health checks of a member. They run with root permissions, so they need no credentials when authentication is
 * enabled.
 */
export class MemberChecks {
  readonly #member: MemberApi;

  constructor(member: MemberApi) {
    this.#member = member;
  }

  get hasLeader(): boolean {
    return this.#member.hasLeader();
  }

  get isLearner(): boolean {
    return this.#member.isLearner();
  }

  /** The alarms in this member's own state. Asking the cluster could take longer than a health probe's timeout. */
  get alarms(): readonly AlarmMember[] {
    return this.#member.alarms();
  }

  /**
   * Tries a read, and returns the reason if it fails or undefined if it succeeds. A read that needs a leader and has
   * none fails after the normal request timeout.
   */
  async readFailure(serializable: boolean): Promise<string | undefined> {
    // The key need not exist.
    const probe = rangeOf(Buffer.from('health'), { limit: 1n, serializable, keys_only: true });
    try {
      await this.#member.kv.range(probe, { asRoot: true });
      return undefined;
    } catch (error) {
      // A permission error shows that the member answers requests.
      return error instanceof EtcdError && authRefusals.has(error.message) ? undefined : messageOf(error);
    }
  }
}
