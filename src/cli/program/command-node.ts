import type { AnyCommand } from './command.ts';
import type { FlagSpecs } from '../flags/index.ts';

/** The headings of the command groups in the root help. */
export const groups = {
  kv: 'Key-value commands',
  cluster: 'Cluster maintenance commands',
  concurrency: 'Concurrency commands',
  auth: 'Authentication commands',
  utility: 'Utility commands',
} as const;

export type Group = keyof typeof groups;

/**
 * The part of a command that lookup, help and completion need before the command's module is
 * loaded. A leaf command has `load`, a parent command has `children`.
 */
export interface CommandNode {
  readonly name: string;
  readonly summary: string;
  readonly group?: Group;
  readonly load?: () => Promise<AnyCommand>;
  readonly children?: readonly CommandNode[];
  /** Only set on the root: whether `ETCDCTL_*` variables can set its flags. */
  readonly readsVariables?: boolean;
  /** Flags that all subcommands inherit. */
  readonly persistentFlags?: FlagSpecs;
}

const OTHER_SPELLING = new Map([
  ['list', 'ls'],
  ['ls', 'list'],
  ['remove', 'rm'],
  ['rm', 'remove'],
]);

/** `list` and `ls` are aliases of each other, as are `remove` and `rm`, unless the parent has both commands. */
export function aliasOf({ name }: CommandNode, parent: CommandNode): string | undefined {
  const alias = OTHER_SPELLING.get(name);
  return alias === undefined || parent.children?.some((sibling) => sibling.name === alias) ? undefined : alias;
}
