import { formatId } from '../../../base/etcd/member-ids.ts';
import { encodeMemberRecord, type MemberRecord } from '../../../storage/schema/index.ts';
import type { Buckets } from '../database/buckets.ts';
import type { Job } from './replay.ts';

/**
 * Replaces the members in the result with the members from the .snap file and the log. A restore by etcd 3.4 or older
 * leaves former members in the database, and a cluster restored with `snapshot restore --as` would wait for them.
 * Returns warnings.
 */
export function correctMembers({ log }: Job, buckets: Buckets, members: readonly MemberRecord[] | undefined): string[] {
  if (!members?.some(({ id }) => id === log.owner?.memberId)) return [];
  const stored = buckets.members;
  const former = stored.filter(({ id }) => !members.some((member) => member.id === id));
  for (const { id } of former) buckets.delete('members', formatId(id));
  for (const member of members) {
    const known = stored.find(({ id }) => id === member.id);
    const name = member.name || (known?.name ?? '');
    buckets.put('members', formatId(member.id), encodeMemberRecord({ ...member, name }));
    buckets.delete('members_removed', formatId(member.id));
  }
  const ids = former.map(({ id }) => formatId(id)).join(', ');
  return former.length > 0 ? [`the database lists former members, which the result leaves out: ${ids}`] : [];
}
