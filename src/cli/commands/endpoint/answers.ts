/** The answers that `endpoint health` collects for its verdict. */
import type { Detail } from '../../../base/index.ts';
import type { ClientError } from '../../../client/index.ts';
import type { ClusterGroup, MemberDirectory } from '../../../operations/cluster/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import type { Finding } from './check-endpoint.ts';

/** What the given endpoints have answered. A single endpoint is asked only for the member list. */
export interface GivenEndpoints {
  readonly endpoints: readonly string[];
  readonly directory: MemberDirectory;
  readonly groups: readonly ClusterGroup[];
  /** The errors of the endpoints that were asked for their cluster in vain. */
  readonly failures: ReadonlyMap<string, ClientError>;
}

/** The answers from checking all endpoints once. */
export interface Round {
  readonly findings: readonly Finding[];
  /** Whether the needed endpoints are healthy: all of them, or with `--quorum` a majority of the voters. */
  readonly hasEnoughHealthy: boolean;
  /** One line for each member or comparison that the check had to leave out. */
  readonly missed: readonly string[];
  /** Human-readable lines that explain a failure. */
  readonly details: readonly Detail[];
  /** The members that `--without` names, if it is given. */
  readonly leaving?: readonly Member[] | undefined;
  /** Only our own checks of a whole cluster ask for this, so Go's command lines keep Go's verdict. */
  readonly given?: GivenEndpoints;
}
