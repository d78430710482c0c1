import type { DefragMember, DefragReport } from '../../../operations/defrag/report.ts';
import { hex } from '../text.ts';
import { given, type Shape, Struct } from './struct.ts';

export function defragShape({ members, leaderMoved, isDryRun, ok }: DefragReport): Shape {
  const moved =
    leaderMoved &&
    new Struct([
      ['from', hex(leaderMoved.from)],
      ['to', hex(leaderMoved.to)],
    ]);
  return new Struct([
    ['members', members.map(memberShape)],
    ...given('leader_moved', moved),
    ...given('dry_run', isDryRun || undefined),
    ['ok', ok],
  ]);
}

const memberShape = (member: DefragMember): Shape =>
  new Struct([
    ...given('id', member.id === 0n ? undefined : hex(member.id)),
    ...given('name', member.name || undefined),
    ['endpoint', member.endpoint],
    ['result', member.result],
    ...given('took_ms', member.tookMs === undefined ? undefined : Math.round(member.tookMs)),
    ...given('size_before', member.sizeBefore),
    ...given('size_after', member.sizeAfter),
    ...given('free', member.free),
    ...given('reason', member.reason),
  ]);
