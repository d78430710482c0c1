/** Reads the certificates that the members serve at their client and peer URLs. */
import type { ServedCertificate } from '../../../../client/inspect/index.ts';
import type { Member } from '../../../../protocol/wire/index.ts';
import { flatMapAsync } from '../../lists.ts';
import { type Answer, answerOf, derived, type Facts } from '../facts.ts';
import { peerUrlsOf } from '../node/identity.ts';
import type { KnownMember } from '../reach.ts';
import type { Subject } from '../subject.ts';
import { usualPeerUrls } from '../urls.ts';
import type { Chain } from './chains.ts';
import type { MemberPart } from './roles.ts';
import { hostOf } from '../../../../base/etcd/member-urls.ts';

interface Source {
  readonly use: 'client' | 'peer';
  readonly url: string;
  /** False for the address of a tunnel or a proxy, which the certificate need not name. */
  readonly isAdvertised: boolean;
}

type Reading = Source & Answer<ServedCertificate | undefined>;

export interface MemberReadings {
  readonly subject: Member;
  readonly state: KnownMember;
  /** Whether the member itself was reached at one of its URLs, so that it is running. */
  readonly isReached: boolean;
  readonly readings: readonly Reading[];
  readonly unread: readonly Reading[];
}

/** A certificate that a member has served. */
export interface Shown extends Source, ServedCertificate {
  /** The member, or else its host. */
  readonly subject: Subject;
  /** Undefined if there is no member list. */
  readonly state: KnownMember | undefined;
}

export const chainOf = ({ certificate, issuers = [] }: ServedCertificate): Chain => [certificate, ...issuers];

export const servedReadings = derived((facts) =>
  // Read the certificates in parallel with the members' status, because a URL that does not answer takes the whole
  // timeout.
  flatMapAsync(facts.members, async (member): Promise<MemberReadings[]> => {
    const advertised = [
      ...member.clientURLs.map((url) => read(facts, member, { use: 'client', url, isAdvertised: true })),
      ...member.peerURLs.map((url) => read(facts, member, { use: 'peer', url, isAdvertised: true })),
    ];
    const state = (await facts.states()).find((each) => each.member.ID === member.ID);
    if (state === undefined) return [];
    const readings = await ownAnswers(facts, state, await Promise.all(advertised));
    const isReached = !['unreachable', 'not-started', 'other-member', 'other-cluster'].includes(state.problem ?? '');
    const unread = readings.filter(({ error }) => error !== undefined);
    return [{ subject: member, state, isReached, readings, unread }];
  }),
);

export const shownCertificates = derived(async (facts): Promise<Shown[]> => {
  if (facts.members.length === 0) return readWithoutList(facts);
  return (await servedReadings(facts)).flatMap(({ state, readings }) =>
    readings.flatMap(({ use, url, isAdvertised, value }) =>
      value ? { ...value, use, url, isAdvertised, state, subject: state.member } : [],
    ),
  );
});

/**
 * Reads the certificates of a cluster that returns no member list. This is possible because a member answers at its
 * peer port even without a quorum. Unless the node knows the peer URLs, the usual peer port of each endpoint is tried.
 */
async function readWithoutList(facts: Facts): Promise<Shown[]> {
  const known = facts.node && peerUrlsOf(facts, facts.node).others;
  const guessed = facts.endpoints.flatMap(usualPeerUrls).filter((url) => url.startsWith('https:'));
  const sources: Source[] = [
    ...(known ? [] : facts.endpoints).map((url) => ({ use: 'client', url, isAdvertised: false }) as const),
    ...(known ?? guessed).map((url) => ({ use: 'peer', url, isAdvertised: known !== undefined }) as const),
  ];
  return flatMapAsync(sources, async (source) => {
    const served = await facts.certificate(source.url, source.use).catch(() => undefined);
    const subject = { name: hostOf(source.url) || source.url };
    return served ? [{ ...source, ...served, subject, state: undefined }] : [];
  });
}

const read = async (facts: Facts, member: Member, source: Source): Promise<Reading> => ({
  ...source,
  ...(await answerOf(member, facts.certificate(source.url, source.use))),
});

/**
 * Drops the certificates from client URLs that do not lead to this member. Adds the certificate from the endpoint at
 * which the member answered.
 */
async function ownAnswers(facts: Facts, state: KnownMember, advertised: Reading[]): Promise<Reading[]> {
  const { member, problem, endpoint } = state;
  const peers = advertised.filter(({ use }) => use === 'peer');
  if (problem === 'other-member' || problem === 'other-cluster') return peers;
  if (endpoint === undefined || member.clientURLs.includes(endpoint)) return advertised;
  return [await read(facts, member, { use: 'client', url: endpoint, isAdvertised: false }), ...peers];
}

export const partOf = ({ use }: Source): MemberPart => (use === 'client' ? 'etcd-server' : 'etcd-peer');
