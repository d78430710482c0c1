import { messageOf } from '../../base/index.ts';
import { checkAlarms } from './checks/alarms.ts';
import { checkCertificates } from './checks/certificates.ts';
import type { Check } from './checks/check.ts';
import { checkHash } from './checks/hash.ts';
import { checkDisk, checkFiles, checkNetwork } from './checks/latency.ts';
import { checkLeader } from './checks/leader.ts';
import { checkMembers } from './checks/members.ts';
import { checkLag, checkLearners } from './checks/progress.ts';
import { checkQuota, checkSpace } from './checks/space.ts';
import { checkTransport } from './checks/transport.ts';
import { checkVersions } from './checks/versions.ts';
import type { Facts } from './facts.ts';
import { type Finding, notChecked } from './finding.ts';

interface Entry {
  readonly run: Check;
  /** Whether the result is incomplete if a member could not be asked. The other checks decide that themselves. */
  readonly needsEveryMember?: true;
}

/** The checks, in the order in which they are reported. */
const registry = {
  members: { run: checkMembers },
  leader: { run: checkLeader },
  certificates: { run: checkCertificates },
  alarms: { run: checkAlarms },
  quota: { run: checkQuota, needsEveryMember: true },
  space: { run: checkSpace, needsEveryMember: true },
  versions: { run: checkVersions, needsEveryMember: true },
  learners: { run: checkLearners },
  lag: { run: checkLag, needsEveryMember: true },
  disk: { run: checkDisk, needsEveryMember: true },
  network: { run: checkNetwork, needsEveryMember: true },
  files: { run: checkFiles, needsEveryMember: true },
  transport: { run: checkTransport },
  hash: { run: checkHash, needsEveryMember: true },
} as const satisfies Record<string, Entry>;

export type CheckName = keyof typeof registry;

export const checkNames: readonly CheckName[] = Object.keys(registry).filter(
  (name): name is CheckName => name in registry,
);

/** The result of one check. */
export interface Examined {
  readonly check: CheckName;
  /** Empty if all is well. */
  readonly findings: readonly Finding[];
}

/** Runs the checks at the same time. One that throws is unknown, and does not affect the others. */
export const examine = (facts: Facts, names: readonly CheckName[]): Promise<Examined[]> =>
  Promise.all(
    names.map(async (check) => {
      const { run, needsEveryMember }: Entry = registry[check];
      try {
        const unchecked = needsEveryMember ? (await facts.states()).flatMap(notChecked) : [];
        return { check, findings: [...(await run(facts)), ...unchecked] };
      } catch (error) {
        return { check, findings: [{ level: 'unknown', text: messageOf(error) }] };
      }
    }),
  );
