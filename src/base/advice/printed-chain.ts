/**
 * Joins printed commands. Many users have an alias such as `export ETCDCTL_API=3; etcdctl --cacert=…`. Its semicolon
 * cuts `a && etcdctl b`, so that `b` also runs if `a` has failed, and it cuts `a | etcdctl b`, so that `b` gets no input.
 * Braces keep both parts of the alias together. Steps that must not be skipped belong into one command, not a chain.
 */
import { bare, type ShellCommand, commandOf, shell } from './printed-command.ts';

type Step = ShellCommand | string;

/** Makes one step of several commands. */
export const group = (commands: Step): ShellCommand => shell`{ ${commands}; }`;

const joined = (operator: string, [first = '', ...later]: readonly Step[]): ShellCommand =>
  commandOf(
    ...bare(first).pieces,
    ...later.flatMap((step) => [` ${operator} `, { kind: 'later-step', command: bare(step) } as const]),
  );

/** Each step runs only if the previous step has succeeded. */
export const chain = (...steps: readonly Step[]): ShellCommand => joined('&&', steps);

/** Each step reads the output of the previous step. */
export const pipeline = (...steps: readonly Step[]): ShellCommand => joined('|', steps);
