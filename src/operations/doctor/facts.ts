import { messageOf } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import type { Sample, ServedCertificate } from '../../client/inspect/index.ts';
import type { HashKVResponse, Member } from '../../wire/index.ts';
import {
  type AnsweringMember,
  connectTo,
  type FileCertificate,
  followsLeader,
  type Inspector,
  isAnswering,
  isDenied,
  type MemberDirectory,
  type MemberState,
  type MemberStatus,
  readLinearizable,
  readStatus,
  requestFailure,
  surveyMembers,
  unlistedEndpoints,
} from '../cluster/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';

export interface DoctorDependencies {
  readonly access: ClusterAccess;
  readonly inspector: Inspector;
}

/** The answer of a member, or the reason why there is none. */
export type Answer<Value> = { readonly member: Member } & (
  | { readonly value: Value; readonly error?: undefined }
  | { readonly value?: undefined; readonly error: string }
);

/** The certificate behind one URL of a member; undefined if the URL is one without TLS. */
export interface MemberCertificate {
  readonly use: 'client' | 'peer';
  readonly url: string;
  readonly served: ServedCertificate | undefined;
}

/** What the checks are made of. Each fact is asked for once, when the first check needs it. */
export interface Facts {
  readonly now: Date;
  readonly members: readonly Member[];
  states(): Promise<readonly MemberState[]>;
  /** A linearizable read at each voter that has a leader. */
  reads(): Promise<readonly Answer<unknown>[]>;
  /** What is wrong with the configured endpoints that no member advertises. */
  endpointProblems(): Promise<readonly string[]>;
  /** The metrics of the members that answer. */
  metrics(): Promise<readonly Answer<readonly Sample[]>[]>;
  certificates(): Promise<readonly Answer<MemberCertificate>[]>;
  files(): Promise<readonly FileCertificate[]>;
  /** The status of one member, asked for again. */
  statusOf(state: AnsweringMember): Promise<MemberStatus>;
  hashes(revision: bigint): Promise<readonly Answer<HashKVResponse>[]>;
}

export function collectFacts({ access, inspector }: DoctorDependencies, directory: MemberDirectory): Facts {
  const { members } = directory;
  const timeoutMs = access.requestTimeoutMs;
  const states = once(() => surveyMembers(access, directory));
  const askEach = async <Value>(
    ask: (state: AnsweringMember) => Promise<Value>,
    isWanted: (state: AnsweringMember) => boolean = () => true,
  ): Promise<Answer<Value>[]> =>
    Promise.all(
      (await states())
        .filter(isAnswering)
        .filter(isWanted)
        .map((state) => answerOf(state.member, ask(state))),
    );
  const certificate = (member: Member, use: 'client' | 'peer', url: string): Promise<Answer<MemberCertificate>> =>
    answerOf(
      member,
      inspector.certificate(url, use, timeoutMs).then((served) => ({ use, url, served })),
    );
  return {
    now: new Date(),
    members,
    states,
    reads: once(() =>
      askEach(
        ({ client }) => readLinearizable(client, access.freshBounds()),
        (state) => followsLeader(state) && !state.member.isLearner,
      ),
    ),
    endpointProblems: async () => {
      const asked = unlistedEndpoints(access, directory).map((each) => endpointProblem(access, directory, each));
      return (await Promise.all(asked)).flat();
    },
    metrics: once(() => askEach(({ endpoint }) => inspector.metrics(endpoint, timeoutMs))),
    certificates: () =>
      Promise.all(
        members.flatMap((member) => [
          ...member.clientURLs.map((url) => certificate(member, 'client', url)),
          ...member.peerURLs.map((url) => certificate(member, 'peer', url)),
        ]),
      ),
    files: () => inspector.certificateFiles(),
    statusOf: ({ client }) => readStatus(client, access.freshBounds()),
    hashes: (revision) => askEach(({ client }) => client.maintenance.hashKV({ revision }, access.freshBounds())),
  };
}

async function endpointProblem(
  access: ClusterAccess,
  { clusterId, members }: MemberDirectory,
  endpoint: string,
): Promise<string[]> {
  const status = await connectTo(access, endpoint)
    .then(({ maintenance }) => maintenance.status(access.freshBounds()))
    .catch(requestFailure);
  if (status instanceof ClientError) {
    return isDenied(status) ? [] : [`the endpoint ${endpoint} does not answer: ${status.summary()}`];
  }
  const { cluster_id = 0n, member_id } = status.header ?? {};
  const isMember = cluster_id === clusterId && members.some(({ ID }) => ID === member_id);
  return isMember ? [] : [`the endpoint ${endpoint} is not a member of this cluster`];
}

/** The voting members that answer. */
export const answeringVoters = (states: readonly MemberState[]): AnsweringMember[] =>
  states.filter(isAnswering).filter(({ member }) => !member.isLearner);

async function answerOf<Value>(member: Member, asked: Promise<Value>): Promise<Answer<Value>> {
  try {
    return { member, value: await asked };
  } catch (error) {
    return { member, error: messageOf(error) };
  }
}

function once<Value>(get: () => Promise<Value>): () => Promise<Value> {
  let value: Promise<Value> | undefined;
  return () => (value ??= get());
}
