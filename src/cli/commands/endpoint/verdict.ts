/** Decides the result of `endpoint health` from the answers of the endpoints. */
import { ExitCode } from '../../errors/exit-codes.ts';
import type { Clients } from './check-endpoint.ts';
import type { Round } from './answers.ts';
import { healthCode } from './health-codes.ts';
import { describeSplit } from './split.ts';

export interface Verdict extends Round {
  /** `split` means that the hosts do not form one cluster, however healthy the listed members are. */
  readonly state: 'healthy' | 'unhealthy' | 'split';
  /** Naming the cause may take another request, so `--wait` calls this only for its last round. */
  exitCode(clients: Clients): Promise<number>;
}

export function verdictOf(
  round: Round,
  { needsQuorum, hasExitCodes }: { readonly needsQuorum: boolean; readonly hasExitCodes: boolean },
): Verdict {
  const { given, findings } = round;
  const split = given && describeSplit(given, findings);
  if (split !== undefined) return { ...round, state: 'split', details: split, exitCode: async () => ExitCode.Error };
  if (round.hasEnoughHealthy) return { ...round, state: 'healthy', exitCode: async () => ExitCode.Success };
  const exitCode = async (clients: Clients): Promise<number> =>
    hasExitCodes ? healthCode(findings, clients, needsQuorum) : ExitCode.Error;
  return { ...round, state: 'unhealthy', exitCode };
}
