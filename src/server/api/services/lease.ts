import type { MemberApi } from '../../member/index.ts';
import { lease } from '../../../protocol/wire/services/lease.ts';
import type { Registrar } from '../registrar.ts';

export function serveLease(routes: Registrar, { lease: api }: MemberApi): void {
  routes.unary(lease.leaseGrant, (request, caller) => api.grant(request, caller));
  routes.unary(lease.leaseRevoke, (request, caller) => api.revoke(request, caller));
  routes.unary(lease.leaseTimeToLive, (request, caller) => api.timeToLive(request, caller));
  routes.bare(lease.leaseLeases, (caller) => api.leases(caller));
  // Handle requests one at a time, because clients match responses to requests by their order.
  routes.duplex(lease.leaseKeepAlive, async (requests, responses, caller) => {
    for await (const { ID } of requests) {
      responses.send(await api.keepAlive(ID, caller));
      await responses.ready();
    }
  });
}
