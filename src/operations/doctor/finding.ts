import type { Member } from '../../wire/index.ts';
import { formatId } from '../../base/member-ids.ts';
import type { MemberState } from '../cluster/index.ts';

/** `unknown`: the check could not be done. */
export type Level = 'fail' | 'warn' | 'unknown';

/** Something that needs attention, found by one check. */
export interface Finding {
  readonly level: Level;
  /** The name of the member that it concerns; absent if it concerns the whole cluster or this client. */
  readonly member?: string;
  readonly text: string;
  /** The command or the action that fixes it. */
  readonly fix?: string;
  /** Figures for programs: sizes in bytes, durations in milliseconds, IDs in hexadecimal. */
  readonly values?: Readonly<Record<string, string | number>>;
}

/** Returns the level of a figure that is bad when it is high; undefined if it is good. */
export function levelOf(
  value: number,
  { warn, fail = Number.POSITIVE_INFINITY }: { readonly warn: number; readonly fail?: number },
): 'fail' | 'warn' | undefined {
  if (value >= fail) return 'fail';
  return value >= warn ? 'warn' : undefined;
}

/** A member without a name was never started. */
export const memberName = ({ name, peerURLs, ID }: Member): string => name || peerURLs[0] || formatId(ID);

/** Reports a member that could not be asked. One that was never started has nothing to check. */
export function notChecked({ member, problem, error }: MemberState): Finding[] {
  if (problem === undefined || problem === 'not-started') return [];
  const why = { unreachable: 'it does not answer', 'no-leader': 'a login needs a leader' };
  const text = `not checked: ${problem === 'unreachable' || problem === 'no-leader' ? why[problem] : error.message}`;
  const fix = problem === 'denied' && { fix: 'run this as a user with the role root' };
  return [{ level: 'unknown', member: memberName(member), text, ...fix }];
}
