/** Decides the result of `endpoint health` from the answers of the endpoints. */
import { ExitCode } from '../../errors/exit-codes.ts';
import type { Clients, Finding } from './check-endpoint.ts';
import type { GivenEndpoints } from './given-endpoints.ts';

/** The answers from checking all endpoints once. */
export interface Round {
  readonly findings: readonly Finding[];
  /** Whether the needed endpoints are healthy: all of them, or with `--quorum` a majority of the voters. */
  readonly hasEnoughHealthy: boolean;
  /** One line for each member or comparison that the check had to leave out. */
  readonly missed: readonly string[];
  /** Human-readable lines that explain a failure. */
  readonly details: readonly string[];
  /** Only our own checks of a whole cluster ask for this, so Go's command lines keep Go's verdict. */
  readonly given?: GivenEndpoints;
}

export interface Verdict extends Round {
  /** `split` means that the hosts do not form one cluster, however healthy the listed members are. */
  readonly state: 'healthy' | 'unhealthy' | 'split';
  /** Naming the cause may take another request, so `--wait` calls this only for its last round. */
  exitCode(clients: Clients): Promise<number>;
}

export async function verdictOf(
  round: Round,
  { needsQuorum, hasExitCodes }: { readonly needsQuorum: boolean; readonly hasExitCodes: boolean },
): Promise<Verdict> {
  const { given, findings } = round;
  const split = given && (await import('./split.ts')).describeSplit(given, findings);
  if (split !== undefined) return { ...round, state: 'split', details: split, exitCode: async () => ExitCode.Error };
  if (round.hasEnoughHealthy) return { ...round, state: 'healthy', exitCode: async () => ExitCode.Success };
  const exitCode = async (clients: Clients): Promise<number> =>
    hasExitCodes ? (await import('./health-codes.ts')).healthCode(findings, clients, needsQuorum) : ExitCode.Error;
  return { ...round, state: 'unhealthy', exitCode };
}
