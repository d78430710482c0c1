import { join } from 'node:path';
import { attempt } from '../../../base/index.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import type { Distribution } from '../../../ecosystem/distributions/index.ts';
import { exists } from '../files/node-root.ts';
import type { Candidate, Place } from '../supervisors/supervisor.ts';
import { defaultOf, givenValueOf } from '../facts/index.ts';
import { addressOf } from '../../../base/etcd/member-urls.ts';

export const nameOf = ({ distribution, purpose }: Candidate): string =>
  purpose === undefined ? distribution : `${distribution}-${purpose}`;

export const containerNameOf = ({ container }: Candidate): string | undefined => container?.record?.name;

/** Whether the member's data directory has data. Undefined if that directory is unknown or out of reach. */
export const hasData = ({ dataDir }: MemberDefinition): boolean | undefined =>
  dataDir === undefined ? undefined : attempt(() => exists(join(dataDir, 'member')));

/** Extracts the name of a secondary cluster, such as `events`, from the name of a pod, a unit or a kops member. */
export const purposeIn = (name: string): string | undefined => /^etcd-(events|cilium|leases)\b/.exec(name)?.[1];

/**
 * Runs `find`. If it throws, returns a candidate that holds the error, so that the error is reported only if that
 * candidate is chosen.
 */
export function candidatesOrError(distribution: Distribution, source: string, find: () => Candidate[]): Candidate[] {
  try {
    return find();
  } catch (error) {
    return [{ distribution, source, error }];
  }
}

/** Returns the addresses in some of the flags with URLs. */
export function listenersOf({ running, nextStart }: Candidate, flags: readonly string[]): Place[] {
  const definition: MemberDefinition | undefined = running ?? nextStart;
  return flags.flatMap((flag) => {
    const urls = (definition && givenValueOf(definition, flag)) ?? defaultOf(flag) ?? '';
    return urls.split(',').flatMap((url) => addressOf(url.trim()) ?? []);
  });
}
