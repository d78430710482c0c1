import type { MemberApi } from '../../member/index.ts';
import { maintenance } from '../../../protocol/wire/services/maintenance.ts';
import type { Registrar } from '../registrar.ts';
import { sendSnapshot, SnapshotSlots } from './snapshot.ts';

export function serveMaintenance(routes: Registrar, { maintenance: api }: MemberApi): void {
  routes.unary(maintenance.alarm, (request, caller) => api.alarm(request, caller));
  routes.bare(maintenance.status, (caller) => api.status(caller));
  routes.bare(maintenance.defragment, (caller) => api.defragment(caller));
  routes.bare(maintenance.hash, (caller) => api.hash(caller));
  routes.unary(maintenance.hashKV, (request, caller) => api.hashKv(request, caller));
  routes.unary(maintenance.moveLeader, (request, caller) => api.moveLeader(request, caller));
  routes.unary(maintenance.downgrade, (request, caller) => api.downgrade(request, caller));
  const slots = new SnapshotSlots();
  routes.serverStream(maintenance.snapshot, (_request, responses, caller) =>
    slots.run(caller.signal, async () => sendSnapshot(await api.snapshot(caller), responses)),
  );
}
