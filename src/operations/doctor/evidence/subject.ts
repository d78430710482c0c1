import { formatId } from '../../../base/etcd/member-ids.ts';
import type { Values } from '../report.ts';

/** The member that a finding is about. An entry of the member list is a subject. Other evidence may know only a name. */
export interface Subject {
  readonly ID?: bigint | undefined;
  readonly name: string;
  readonly peerURLs?: readonly string[];
}

/** A member that was never started has no name, so its peer URL or ID is used. */
export const memberName = ({ name, peerURLs, ID = 0n }: Subject): string => name || peerURLs?.[0] || formatId(ID);

/** Undefined stands for the whole cluster. */
export function isSameSubject(a: Subject | undefined, b: Subject | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.ID !== undefined && b.ID !== undefined ? a.ID === b.ID : memberName(a) === memberName(b);
}

/** Whether two findings can concern the same matter. A finding about the whole cluster concerns each member. */
export const overlaps = (a: Subject | undefined, b: Subject | undefined): boolean =>
  a === undefined || b === undefined || isSameSubject(a, b);

/** The `values` of a finding that tell programs which member is meant. */
export const idOf = ({ ID }: { readonly ID: bigint }): Values => ({ id: formatId(ID) });
