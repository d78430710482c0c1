import { ClientError } from '../../client/index.ts';
import { connectToAny, hasNoLeader, type MemberDirectory, requestFailure } from '../cluster/index.ts';
import { collectFacts, type DoctorDependencies } from './facts.ts';
import { type CheckName, checkNames, type Examined, examine } from './registry.ts';

export interface DoctorOptions {
  /** By default all but `hash`. */
  readonly checks?: readonly CheckName[] | undefined;
  /** Adds the check `hash`, for which each member reads its whole database. */
  readonly hash?: boolean | undefined;
  /** Whether warnings count as failures. */
  readonly isStrict?: boolean | undefined;
}

export interface DoctorReport {
  /** Everything was checked, and nothing failed. */
  readonly isOk: boolean;
  readonly results: readonly Examined[];
  readonly tookMs: number;
}

/** @throws ClientError if no endpoint returns the list of members */
export async function runDoctor(deps: DoctorDependencies, options: DoctorOptions = {}): Promise<DoctorReport> {
  const startMs = performance.now();
  const selected = new Set<CheckName>(options.checks ?? checkNames.filter((name) => name !== 'hash'));
  if (options.hash) selected.add('hash');
  const directory = await knownMembers(deps).catch(requestFailure);
  const results =
    directory instanceof ClientError
      ? withoutLogin(directory, [...selected])
      : await examine(collectFacts(deps, directory), [...selected]);
  const isOk = results.every(({ findings }) => findings.every(({ level }) => level === 'warn' && !options.isStrict));
  return { isOk, results, tookMs: performance.now() - startMs };
}

/** A member returns its own list without a leader, too. */
async function knownMembers({ access }: DoctorDependencies): Promise<MemberDirectory> {
  const { cluster } = await connectToAny(access);
  const { header, members } = await cluster.memberList({ linearizable: false }, access.freshBounds());
  const sorted = members.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return { clusterId: header?.cluster_id ?? 0n, members: sorted, isConfirmed: false };
}

/** A login needs a leader. Its absence is a finding with a password, as it is without one. */
function withoutLogin(error: ClientError, checks: readonly CheckName[]): Examined[] {
  if (!hasNoLeader(error)) throw error;
  const fix = 'start the other members, or name them in --endpoints; if their disks are gone: etcdctl help recovery';
  return checks.map((check) => ({
    check,
    findings: [
      check === 'leader'
        ? { level: 'fail', text: `there is no leader: ${error.summary()}`, fix }
        : { level: 'unknown', text: 'not checked: a login needs a leader' },
    ],
  }));
}
