import { advice, etcdctl, isError } from '../../base/index.ts';
import { plural } from '../../base/text/plural.ts';
import { GrpcError, TransportFailure } from '../../protocol/grpc/index.ts';
import type { Explanation } from '../errors.ts';
import type { Quorum, Situation, Voter } from './situation.ts';
import { explainTransport } from './transport.ts';

/** Explains why the cluster has no leader: too few voting members answer, or they do not reach each other. */
export function explainQuorum({ witness, voters, isIndirect }: Quorum, situation: Situation): Explanation[] {
  if (voters === undefined) return [{ endpoint: witness, ...noLeader(isIndirect) }];
  const silent = voters.filter(({ leader }) => leader === undefined);
  const led = voters.filter(({ leader }) => leader !== undefined && leader !== 0n);
  const missing = Math.floor(voters.length / 2) + 1 - (voters.length - silent.length);
  if (led.length === 0 && missing > 0 && isIndirect) return [outOfReach(witness, silent)];
  const summary = led.length > 0 ? cutOff(witness, led) : summaryOf(voters, missing);
  return [summary, ...silent.map((voter) => explainVoter(voter, situation))];
}

const noLeader = (isProxy = false): Explanation => ({
  cause: 'this member sees no leader: half of the voting members or more are down, or this member is cut off from them',
  hint: isProxy
    ? 'name the members themselves in --endpoints (ETCDCTL_ENDPOINTS)'
    : advice`try the other members, or start them again; if none has a leader and their disks are gone: ${etcdctl`help recovery`}`,
});

/**
 * Explains that members are unreachable from here. They may still have a quorum among themselves, so the text does not
 * claim that the quorum is lost or suggest a recovery.
 */
function outOfReach(witness: string, silent: readonly Voter[]): Explanation {
  const lost = silent.filter(({ isConnected }) => isConnected === false);
  const connected = silent.filter(({ isConnected }) => isConnected === true);
  const parts = [
    `${witness} sees no leader, and ${namesOf(silent)} cannot be asked from here`,
    ...(connected.length > 0 ? [`it is connected to ${namesOf(connected)}`] : []),
    ...(lost.length > 0 ? [`it has no connection to ${namesOf(lost)}: they are down, or it is cut off from them`] : []),
  ];
  return {
    cause: parts.join('; '),
    hint: "run this command on the other members' hosts to see whether they have a leader",
  };
}

const cutOff = (witness: string, led: readonly Voter[]): Explanation => ({
  cause: `${witness} sees no leader, but others do (${namesOf(led)}): it is cut off from them`,
  hint: "use the other members in --endpoints (ETCDCTL_ENDPOINTS), and check this member's peer URLs and certificates",
});

/** @param missing how many more members a quorum needs */
function summaryOf(voters: readonly Voter[], missing: number): Explanation {
  const up = voters.filter(({ leader }) => leader !== undefined);
  const answer = `${up.length} of ${voters.length} voting members ${plural(up.length, 'answers', 'answer')} (${namesOf(up)})`;
  if (missing > 0) {
    return {
      cause: `quorum is lost: ${answer}, ${up.length + missing} are needed`,
      hint: advice`start ${missing === 1 ? 'one' : missing} of them again; if their disks are gone: ${etcdctl`help recovery`}`,
    };
  }
  return {
    cause: `there is no leader, though ${answer}`,
    hint: `try again; if it persists, ${voters.length === 1 ? 'check whether the member is short of CPU or memory, or waits for its disk' : 'check the peer URLs and peer certificates: the members do not reach each other'}`,
  };
}

const namesOf = (voters: readonly Voter[]): string => voters.map(({ name }) => name).join(', ');

function explainVoter({ name, endpoint, failure }: Voter, situation: Situation): Explanation {
  const who = endpoint === undefined ? name : `${name} ${endpoint.text}`;
  const error = failure instanceof GrpcError ? failure.cause : failure;
  if (endpoint !== undefined && error instanceof TransportFailure)
    return { cause: `${who}: ${explainTransport(endpoint, error, situation).cause}` };
  return { cause: `${who}: ${isError(error) ? error.message : 'no answer'}` };
}
