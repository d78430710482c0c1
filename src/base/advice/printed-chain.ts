/**
 * Joins printed commands. Many users have an alias such as `export ETCDCTL_API=3; etcdctl --cacert=…`. Its semicolon
 * cuts `a && etcdctl b`, so that `b` also runs if `a` has failed, and it cuts `a | etcdctl b`, so that `b` gets no input.
 * Braces keep both parts of the alias together. Steps that must not be skipped belong into one command, not a chain.
 */

const startsWithAlias = (command: string): boolean => command.startsWith('etcdctl ');

/** Makes one step of several commands. */
export const group = (commands: string): string => `{ ${commands}; }`;

const joined = (operator: string, steps: readonly string[]): string =>
  steps.map((step, at) => (at > 0 && startsWithAlias(step) ? group(step) : step)).join(` ${operator} `);

/** Each step runs only if the previous step has succeeded. */
export const chain = (...steps: readonly string[]): string => joined('&&', steps);

/** Each step reads the output of the previous step. */
export const pipeline = (...steps: readonly string[]): string => joined('|', steps);
