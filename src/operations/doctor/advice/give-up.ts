/** The one way to a fix that sets a member's data aside, or replaces or readdresses a member. */
import { etcdctl, printable } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { valueOf } from '../../../host/machine/facts/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { memberName } from '../../cluster/index.ts';
import type { Detection } from '../cause.ts';
import type { Facts } from '../evidence/facts.ts';
import { movedMembers } from '../evidence/node/moved.ts';
import { endpointsOf, type Situation } from '../evidence/node/situation.ts';
import { type LocalProof, type Proof, riskOf } from '../evidence/risk.ts';
import { bare, type Fix, inTurn, phrase, variant } from '../fix.ts';
import { saveAndCompare } from './two-clusters.ts';

const ISSUED = Symbol('issued by giveUp');

/** The builders of the steps that take a member's data or entry demand this value, which only `giveUp` can make. */
export interface Clearance {
  readonly [ISSUED]: true;
  /** The steps that have to come between the member's stop and the change, if its data may be newer. */
  readonly compare: Fix | undefined;
}

interface Plan {
  readonly text: string;
  steps(clearance: Clearance): Fix;
  /** The steps for keeping either side. They take the place of `steps` after a comparison of sides that all serve clients. */
  choice?(clearance: Clearance): Fix;
}

type Verdict = Pick<Detection, 'text' | 'retiresHost'> & { readonly fix: Fix };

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

/**
 * Decides in this order:
 * 1. If the member answers on another host, nothing touches its entry. Only the node's own files can be outdated in that
 *    way, because the other proofs come from the member's present URLs.
 * 2. If the data that is given up is known to be no newer than the data that stays, the steps need nothing else.
 * 3. Otherwise the verdict says so, and both sides are saved and compared first.
 */
export async function giveUp(facts: Facts, proof: Proof, plan: Plan): Promise<Verdict> {
  if ('node' in proof) {
    const [moved] = await movedMembers(facts);
    if (moved !== undefined) return movedAway(moved);
    const successor = proof.own === undefined ? possibleSuccessor(proof) : undefined;
    if (successor !== undefined) return { text: plan.text, fix: successor, retiresHost: true };
  }
  const clearance: Clearance = { [ISSUED]: true, compare: undefined };
  const risk = await riskOf(facts, proof);
  if (risk === undefined) return { text: plan.text, fix: plan.steps(clearance) };
  const { sides, newer } = risk;
  const text = `${plan.text}. ${newer ? `${memberName(newer)} has newer data than the majority` : 'It is unknown which data is newer'}`;
  const compare = saveAndCompare(sides);
  // Together, the comparison and the steps do not fit the screen.
  if (plan.choice !== undefined && sides !== 'each-host' && sides.every((side) => 'endpoint' in side)) {
    const whole = inTurn(compare, plan.choice(clearance));
    const next = 'doctor --verbose shows how to keep either side';
    return { text, fix: variant(whole, 'screen', inTurn(compare, next)) };
  }
  const inShort = 'compare the sides as --verbose shows, because each may have writes of its own';
  const hasLongSteps = 'node' in proof && proof.own === undefined;
  const fix = plan.steps({ ...clearance, compare: hasLongSteps ? variant(compare, 'screen', inShort) : compare });
  return { text, fix };
}
