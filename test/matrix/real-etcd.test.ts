/** A share of the matrix on real etcd, or all of it with MATRIX_REAL=all. */
import { describeNewestEtcd } from '../support/describe-etcd.ts';
import { testCells } from './cell.ts';
import { onlineRows } from './rows/index.ts';
import { processes } from './servers.ts';
import type { StateName } from './states.ts';

const READS: readonly StateName[] = [
  'member cut off',
  'member diverged',
  'no quorum',
  'wiped',
  'password, member down',
  'non-root user',
];

/** Each cell of a command that changes something needs a cluster of its own. */
const CHANGES: Readonly<Record<string, readonly StateName[]>> = {
  alarm: ['NOSPACE'],
  defrag: ['member cut off', 'twice at once'],
  import: ['low server limits'],
  rollback: ['killed midway, run again'],
};

describeNewestEtcd('the matrix on etcd', ({ etcd }) => {
  testCells(onlineRows, processes(etcd), ({ name, changes }, state) => {
    if (process.env.MATRIX_REAL === 'all') return true;
    return changes ? (CHANGES[name.split(' ')[1]!] ?? []).includes(state) : READS.includes(state);
  });
});
