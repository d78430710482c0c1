/**
 * Decides whether a fix could give up the newest data. A majority, a higher term or a missing entry in the member list
 * shows which member differs, but not whose data is newer.
 */
import { ClientError } from '../../../client/index.ts';
import type { ClusterList } from '../../../host/machine/facts/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import type { AnsweringMember, EndpointView } from '../../cluster/index.ts';
import {
  decideSettingAside,
  type decideStart,
  hasFormed,
  type RiskEvidence,
  standingOf,
  whyNotCompared,
} from '../../history/index.ts';
import { answeringStates, type Facts } from './facts.ts';
import type { MemberCondition } from './member-conditions.ts';
import { localHistory } from './node/history.ts';
import { canServe, endpointsOf, type Situation } from './node/situation.ts';
import { isNeverAhead } from './progress.ts';
import type { SilentCondition } from './silent-cluster.ts';

type Only<Item, Kind> = Item & { readonly kind: Kind };

/** The member's own files disagree with the other members. `entry` is its entry in their member list. */
export type LocalProof = Situation & { readonly entry: Member | undefined };

/** The member does not answer. Only the operator knows what is left on its host, so each step states that condition. */
export type Absence = Only<MemberCondition, 'down' | 'unreachable' | 'not-started'>;

/** What a classifier has found, without which no fix takes a member's data or entry. */
export type Proof =
  | LocalProof
  | Absence
  | Only<MemberCondition, 'in-other-cluster' | 'other-cluster-answers'>
  | Only<SilentCondition, 'ids-differ' | 'never-formed'>
  /** The hash of `odd` differs from the majority's hash, which `sound` has. */
  | { readonly kind: 'hashes-differ'; readonly odd: AnsweringMember; readonly sound: AnsweringMember }
  /** The member's entry gets a peer URL on the host at which the member has answered, or which doctor has examined. */
  | { readonly kind: 'answers' }
  | (LocalProof & { readonly kind: 'listed-elsewhere' });

/** One of several histories. Its data is at a member that serves clients, or else in the files of a stopped member. */
export type Side = {
  readonly revision?: bigint | undefined;
  readonly keyCount?: number | undefined;
  readonly index?: bigint | undefined;
  readonly isAhead?: boolean | undefined;
  readonly mayHaveV2Keys?: boolean | undefined;
} & ({ readonly endpoint: string } | { readonly dataDir: string; readonly walDir?: string | undefined });

export type Risk =
  | { readonly kind: 'none' | 'not-compared' }
  /** Only its own host can read the data of a member that serves no clients. */
  | { readonly kind: 'unread' }
  | Undecided;

/** A `doubt` ends if the operator knows that the other members have kept their data. `reason` says why doctor cannot tell. */
export interface Undecided {
  readonly kind: 'choice' | 'doubt';
  readonly sides: readonly Side[];
  readonly reason?: string | undefined;
  readonly needsLogin?: boolean;
}

const NONE: Risk = { kind: 'none' };

export const sideOf = async (facts: Facts, { endpoint, status }: Pick<EndpointView, 'endpoint' | 'status'>) => ({
  endpoint,
  revision: status.header?.revision,
  index: status.raftIndex,
  keyCount: await facts.keyCount(endpoint, status.dbSize),
  mayHaveV2Keys: await facts.mayHaveV2Keys?.(endpoint, status.version),
});

/** @param endpoints a list with commas. A snapshot is taken from one member. */
async function sideAt(facts: Facts, endpoints: string = 'URL'): Promise<Side> {
  const [endpoint = 'URL'] = endpoints.split(',');
  const status = endpoint === 'URL' ? undefined : await facts.statusAt?.(endpoint);
  return status === undefined || status instanceof ClientError ? { endpoint } : sideOf(facts, { endpoint, status });
}

/** A new cluster begins at revision 1, and a write through the v2 API does not raise the revision. */
const isBlank = (side: Side): boolean => side.revision === 1n && !side.mayHaveV2Keys;

/** A cluster that has never had a quorum has data only if it was restored, and a restore leaves its members without names. */
const isUnused = (cluster: ClusterList): boolean => !hasFormed(cluster) && cluster.members.every(({ name }) => name);

/** The risk of a step with the node's member, which serves no clients. */
export async function riskOfFiles(facts: Facts, situation: Situation, decide: typeof decideStart): Promise<Risk> {
  const [history, { node, other }] = [await localHistory(facts), situation];
  const evidence: RiskEvidence = { ...history, ...standingOf(situation), canServe: canServe(other) };
  const kind = decide(evidence);
  if (kind === 'none' || kind === 'not-compared') return { kind };
  const { position, keyCount } = history;
  const [ahead, reason] = 'status' in history ? [history.ahead] : [undefined, history.reason];
  const files = { dataDir: node.data?.path ?? 'DATA-DIR', walDir: node.data?.walDir, isAhead: ahead === 'member' };
  const here = { ...files, ...(position && { revision: position.revision, index: position.index, keyCount }) };
  const there = await ('status' in history ? sideOf(facts, history) : sideAt(facts, other && endpointsOf(other)));
  const sides = [here, { ...there, isAhead: ahead === 'cluster' }];
  return { kind, sides, reason: whyNotCompared(evidence, reason), needsLogin: evidence.obstacle === 'login' };
}

async function riskOnNode(facts: Facts, proof: LocalProof): Promise<Risk> {
  const { own, other, entry } = proof;
  if (own === undefined) return riskOfFiles(facts, proof, decideSettingAside);
  // A member that serves can take a write at any moment, so only a blank member is given up without a choice.
  const here = await sideOf(facts, own);
  if (isBlank(here) && entry) return NONE;
  return { kind: 'choice', sides: [here, await sideAt(facts, other && endpointsOf(other))] };
}

export async function riskOf(facts: Facts, proof: Proof): Promise<Risk> {
  if ('node' in proof) return 'kind' in proof && proof.kind === 'listed-elsewhere' ? NONE : riskOnNode(facts, proof);
  if (proof.kind === 'hashes-differ') {
    const { odd, sound } = proof;
    if (await isNeverAhead(facts, odd, sound)) return NONE;
    const isAhead = await isNeverAhead(facts, sound, odd, 1n);
    return { kind: 'choice', sides: [{ ...(await sideOf(facts, odd)), isAhead }, await sideOf(facts, sound)] };
  }
  if ((proof.kind === 'ids-differ' || proof.kind === 'in-other-cluster') && isUnused(proof.cluster)) return NONE;
  if (proof.kind === 'ids-differ') return { kind: 'unread' };
  // The other steps change only a URL, or stand under the condition that there is no data.
  if (proof.kind !== 'in-other-cluster' && proof.kind !== 'other-cluster-answers') return NONE;
  if (proof.problem !== 'other-cluster') return { kind: 'unread' };
  const [[here], there] = [await answeringStates(facts), await sideAt(facts, proof.endpoint)];
  if (isBlank(there)) return NONE;
  return { kind: 'choice', sides: [here ? await sideOf(facts, here) : { endpoint: 'URL' }, there] };
}
