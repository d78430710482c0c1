import { messageOf, sleep } from '../../../base/index.ts';
import type { Core } from '../core.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';

/**
 * Publishes this member's name and client URLs to the cluster. Retries until it succeeds or the member stops. Returns
 * whether it succeeded.
 */
export async function publish(core: Core, name: string, clientUrls: readonly string[]): Promise<boolean> {
  const { memberId } = core.state;
  const attributes = { member_ID: memberId, member_attributes: { name, client_urls: [...clientUrls] } };
  const fields = { 'local-member-id': formatId(memberId), name, 'client-urls': clientUrls };
  while (!core.isStopped) {
    try {
      await core.proposer.propose({ cluster_member_attr_set: attributes });
      core.log({ level: 'info', message: 'published local member to cluster through raft', fields });
      return true;
    } catch (error) {
      if (core.isStopped) break;
      const message = 'failed to publish local member to cluster through raft';
      core.log({ level: 'warn', message, fields: { ...fields, error: messageOf(error) } });
      // A proposal can fail immediately, so wait before the next attempt.
      await sleep(core.limits.heartbeatMs, undefined, core.clock);
    }
  }
  return false;
}
