/** A share of the matrix on real etcd, or all of it with MATRIX_REAL=all. */
import { describeNewestEtcd } from '../support/describe-etcd.ts';
import { testCells } from './cell.ts';
import { onlineRows } from './rows/index.ts';
import { processes } from './servers.ts';
import { type StateName, states } from './states.ts';

/** Each cell of a command that changes something needs a cluster of its own. */
const CHANGES: Readonly<Record<string, readonly StateName[]>> = {
  alarm: ['NOSPACE'],
  defrag: ['member cut off', 'learner', 'twice at once'],
  import: ['low server limits', 'killed midway, run again'],
  rollback: ['low server limits', 'non-root user'],
  member: ['member down'],
};

describeNewestEtcd('the matrix on etcd', ({ etcd }) => {
  testCells(onlineRows, processes(etcd), ({ name, changes }, state) => {
    if (process.env.MATRIX_REAL === 'all') return true;
    return changes ? (CHANGES[name.split(' ')[1]!] ?? []).includes(state) : !('run' in states[state]);
  });
});
