/** The one way to a fix that sets a member's data aside, or replaces or readdresses a member. */
import { etcdctl, printable } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { valueOf } from '../../../host/machine/facts/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { memberName } from '../../cluster/index.ts';
import type { Detection } from '../cause.ts';
import type { Facts } from '../evidence/facts.ts';
import { movedMembers } from '../evidence/node/moved.ts';
import { endpointsOf, isOtherAlone, type Situation } from '../evidence/node/situation.ts';
import { type LocalProof, type Proof, riskOf, type Undecided } from '../evidence/risk.ts';
import { bare, fallback, type Fix, phrase, variant, withCondition } from '../fix.ts';
import { onItsHost } from './reach.ts';
import { saveAndChoose } from './two-clusters.ts';

const ISSUED = Symbol('issued by giveUp');

/** The builders of the steps that take a member's data or entry demand this value, which only `giveUp` can make. */
export interface Clearance {
  readonly [ISSUED]: true;
  readonly hasDoubt: boolean;
}

interface Plan {
  readonly text: string;
  readonly steps: (clearance: Clearance) => Fix;
  /** The words before the steps or the choice. */
  readonly lead?: Fix;
}

type Verdict = Pick<Detection, 'text' | 'retiresHost' | 'risk'> & { readonly fix: Fix };

/** A host that was set up from a copy of a member's data or settings looks the same, except for its name. */
export function movedAway({ entry, url, settings }: Situation & { entry: Member; url: string }): Verdict {
  const name = valueOf(settings, 'name') ?? entry.name;
  const ifCopied = `. If ${printable(name)} is to run here, give it a peer URL and a data directory of its own, in place of those of ${memberName(entry)}, and run doctor again`;
  return {
    text: `member ${formatId(entry.ID)} answers at ${printable(url)}, so this is not its host any more`,
    fix: `keep etcd stopped on this host, also after a reboot${name === entry.name ? '' : ifCopied}`,
  };
}

/** A name proves nothing about a host, and neither does a peer URL that leads to another host's etcd. */
function possibleSuccessor({ other, entry, node, isRunning }: LocalProof): Fix | undefined {
  const listed = entry ?? other?.members.find(({ name }) => name === valueOf(node.settings, 'name'));
  if (other === undefined || listed === undefined || (entry && !(node.isStopped && isRunning))) return undefined;
  return phrase`the member list has ${memberName(listed)} at ${printable(listed.peerURLs.join(','))}. If that is the successor of this host, leave etcd stopped here. Otherwise this shows whether that member works, and how to remove it: ${bare(etcdctl`doctor ${{ endpoints: endpointsOf(other) }}`)}`;
}

const IF_ORDINARY =
  'if the other members have kept their own data since this member stopped, and nobody has restored, reverted or forced them, ';

/** The fix for a node whose member may have writes that the other members lack. Only a doubt keeps the usual steps. */
export function undecidedOnNode(situation: Situation, risk: Undecided, steps: () => Fix): Fix {
  if (situation.own !== undefined) return saveAndChoose(risk.sides, situation.now, isOtherAlone(situation));
  const why = risk.reason
    ? `doctor could not compare its data with the cluster's (${risk.reason})`
    : 'The cluster that serves has another history';
  const choice = phrase`${situation.node.advice.stop}, and keep it stopped. ${why}, so ${saveAndChoose(risk.sides, situation.now)}`;
  if (risk.kind === 'choice') return choice;
  const otherwise = variant(choice, 'screen', 'keep etcd stopped, and save both sides as --verbose shows');
  const cases = phrase`${withCondition(IF_ORDINARY, steps())}. Otherwise, or if you do not know, ${otherwise}`;
  if (!risk.needsLogin) return cases;
  return phrase`first run doctor again with --user, as a user who may read all keys, so that it can compare this member's data with the cluster's${fallback(phrase`. Without a login: ${cases}`)}`;
}

/**
 * Decides in this order:
 * 1. If the member answers on another host, nothing touches its entry. Only the node's own files can be outdated in that
 *    way, because the other proofs come from the member's present URLs.
 * 2. If the data that stays contains the data that is given up, or nothing contradicts that, the steps are printed.
 * 3. If only the operator can tell, the steps stand under that condition.
 * 4. Otherwise the operator gets the facts about both sides, and chooses.
 */
export async function giveUp(facts: Facts, proof: Proof, { text, lead, steps }: Plan): Promise<Verdict> {
  if ('node' in proof) {
    const [moved] = await movedMembers(facts);
    if (moved !== undefined) return movedAway(moved);
    const successor = proof.own === undefined ? possibleSuccessor(proof) : undefined;
    if (successor !== undefined) return { text, fix: successor, retiresHost: true };
  }
  const risk = await riskOf(facts, proof);
  const cleared = (): Fix => steps({ [ISSUED]: true, hasDoubt: risk.kind === 'doubt' });
  if (risk.kind === 'unread') return { text, fix: phrase`${lead}${onItsHost()}` };
  if ('sides' in risk) {
    const fix = 'node' in proof ? undecidedOnNode(proof, risk, cleared) : saveAndChoose(risk.sides, facts.now);
    return { text, fix: phrase`${lead}${fix}`, risk: risk.kind };
  }
  const remark = risk.kind === 'none' ? '' : '. Its last writes could not be compared, so keep its files';
  return { text: text + remark, fix: phrase`${lead}${cleared()}` };
}
