/** The last line of `endpoint health --quorum --without`. It avoids the word "healthy", which scripts count. */
import { etcdctl, hint } from '../../../base/index.ts';
import { memberName } from '../../../operations/cluster/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import type { Context } from '../../program/context.ts';
import type { Round } from './answers.ts';
import type { Clients } from './check-endpoint.ts';

export const namesOf = (members: readonly Member[]): string => members.map(memberName).join(' and ');

export const mustNotStop = (leaving: readonly Member[]): string =>
  `${namesOf(leaving)} must not stop${leaving.length > 1 ? ' together' : ''}`;

/** Each read has gone through the leader. If the leader is to stop, no read has shown that the others are connected. */
export async function sayMayStop(context: Context, round: Round, leaving: readonly Member[], clients: Clients) {
  const client = await clients.get(round.findings.find(({ health }) => health)?.endpoint ?? '');
  const status = await client?.maintenance.status(context.freshBounds()).catch(() => undefined);
  const leader = leaving.find(({ ID }) => ID === status?.leader);
  if (leader !== undefined)
    context.inform(
      hint`${memberName(leader)} is the leader, which hides a cut between the other members. Before this check, run: ${etcdctl`move-leader --from=${leader.name}`}`,
    );
  const reason = status && !leader ? ': the other members keep the quorum' : ' if the other members reach each other';
  const line = `${namesOf(leaving)} may stop${reason}`;
  if (context.settings.format === 'simple') context.print.line(line);
  else context.report(line);
}
