import type { Client } from '../../client/index.ts';
import type { Member } from '../../protocol/wire/index.ts';

/**
 * A URL that several members advertise, such as that of a Service, names no pod. It is dropped if the member has another
 * one, and else gets the host of the member's peer URL.
 */
export function withOwnUrls(members: readonly Member[]): Member[] {
  return members.map((member) => {
    const {
      clientURLs,
      peerURLs: [peerUrl = ''],
    } = member;
    const own = clientURLs.filter(
      (url) => !members.some((other) => other !== member && other.clientURLs.includes(url)),
    );
    if (own.length > 0) return { ...member, clientURLs: own };
    const [shared = ''] = clientURLs;
    if (!URL.canParse(shared) || !URL.canParse(peerUrl)) return member;
    const { protocol, port } = new URL(shared);
    return { ...member, clientURLs: [`${protocol}//${new URL(peerUrl).hostname}:${port}`] };
  });
}

/** Returns a client whose member list has URLs at which each member can be reached through its pod. */
export const withReachableMembers = (client: Client): Client => ({
  ...client,
  cluster: {
    ...client.cluster,
    memberList: async (...args) => {
      const response = await client.cluster.memberList(...args);
      return { ...response, members: withOwnUrls(response.members) };
    },
  },
});
