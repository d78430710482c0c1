/**
 * The plan for a cluster that has lost its quorum. `doctor`, `inspect`, `salvage` and `help recovery` take its steps from
 * here, so that all of them lead to the same data. The sources of data are, the best first:
 *
 * 1. the members that can be started again;
 * 2. the intact member with the newest data, even if a damaged member has the same index;
 * 3. a salvage without doubts;
 * 4. a doubtful salvage or a backup.
 */
import { type Advice, advice, bare, inline, joinAdvice, type ShellCommand } from '../index.ts';
import { printable } from '../text/printable.ts';
import { etcdctl, etcdctlAt, etcdutl } from './printed-command.ts';

export const START_FIRST = 'start the members that still have their data, because that loses nothing';

/** Only the operator can know this, so every step towards a restore stands under this condition. */
export const IF_LOST = 'if hosts or data are lost for good, and no quorum can be started';

/** The condition and the command fit one line of `doctor`'s screen each. */
export const wayOut = (): Advice => joinAdvice([`${IF_LOST}: `, bare(etcdctl`help recovery`)]);

/** A timeout cannot tell a dead host from a partition. */
export const ENSURE_OFF =
  'make sure that the members which you cannot reach are off, and stay off. Behind a broken network, they may still have a quorum, and a restore would then create a second cluster';

/** Says how to choose a member by the output of `inspect`. Raft compares the terms before the indexes. */
export const BEST_MEMBER =
  'an intact member, for which inspect says "etcd will start" or "etcd may start". Among several, take the highest term, and then the highest last entry of the log';

/** A leader logs a write before it asks the others, so the last entries of a surviving leader are often uncommitted. */
export const HARMLESS_DOUBT =
  'if the verdict is "doubtful" (exit code 7) only because the last entries "may not be committed", take the file. That doubt loses nothing: the file may just have writes that no client saw acknowledged';

export const LAST_RESORT =
  'a doubtful salvage may lack the data that its doubts name, and a backup lacks every write since it was taken';

/** The end of a member's log. */
export interface LogPosition {
  readonly term: bigint;
  readonly index: bigint;
}

/**
 * The step that comes before any use of a damaged copy.
 * @param others the names of the other voters; empty if they are unknown
 */
export function lookForIntactMember(others: readonly string[], own: LogPosition | undefined): Advice {
  const hosts = others.length === 0 ? 'each other host' : `the hosts of ${others.map(printable).join(', ')}`;
  const here = own?.index ? ` (here: term ${own.term}, entry ${own.index})` : '';
  return advice`look for better data before you use this copy. On ${hosts}, stop etcd and run ${inline(etcdutl`inspect DATA-DIR`)}. Recover from ${BEST_MEMBER}${here}. These are the steps: ${etcdutl`help recovery`}`;
}

/** Two hosts that return with their old data have a quorum of the old cluster. */
export const BRING_BACK =
  'bring the missing hosts back one at a time, because together they could revive the old cluster. On each of them, this prints the steps that add its member';

export const bringBackCommand = (): ShellCommand => etcdctlAt({})`doctor --local`;
