/** Follows the printed steps of a restore on a real node, as a user who pastes them. */
import { type CommandOptions, GO_ETCDCTL, type RealNode, USER } from '../support/real-node/index.ts';

/** Root types the tools' names, and an ordinary user puts sudo before the first command. */
export const OPERATORS = {
  root: { user: 'root', sudo: '' },
  sudo: { user: USER, sudo: 'sudo ' },
} as const;

export interface Operator {
  readonly user: NonNullable<CommandOptions['user']>;
  readonly sudo: string;
}

const PKI = '/etc/kubernetes/pki/etcd';

/** Go's etcdctl with its connection, which judges what etcd serves. */
export const GO = {
  systemd: `ETCDCTL_API=3 ${GO_ETCDCTL.systemd}`,
  kubeadm: `ETCDCTL_API=3 ${GO_ETCDCTL.kubeadm} --endpoints=https://127.0.0.1:2379 --dial-timeout=30s --command-timeout=30s --cacert=${PKI}/ca.crt --cert=${PKI}/peer.crt --key=${PKI}/peer.key`,
} as const;

/** Returns every line with this indentation, so that a step cannot be overlooked because its program is unknown. */
export const indentedLines = (text: string, spaces: number): string[] =>
  text.split('\n').flatMap((line) => (line.search(/\S/) === spaces ? line.trim() : []));

/** The label of a command that compares the old data with the restored data. */
const COMPARING = /^(read the old data|then compare)[^:]*: /;

/** The commands that a restore has printed, by their purpose. */
export function stepsAfterRestore(printed: string): { compare: string[]; start: string[] } {
  const lines = indentedLines(printed, 2);
  return {
    compare: lines.filter((line) => COMPARING.test(line)).map((line) => line.replace(COMPARING, '')),
    start: lines.filter((line) => !COMPARING.test(line)),
  };
}

/** The commands of `help recovery`, by their purpose. */
export async function recoverySteps(node: RealNode, { user, sudo }: Operator) {
  const help = await node.must(`${sudo}etcdctl help recovery`, { user });
  const [, , [precaution = 'false', ...stop] = [], [, salvage = 'false'] = [], restore = [], start = []] = help
    .split(/^\d\. /m)
    .map((step) => indentedLines(step, 5).filter((line) => !line.startsWith('--peer')));
  // The tests return to this snapshot as a backup, for which the help has the name now.db.
  const save = precaution.replace(/running-\w+\.db/, 'now.db');
  return { save, salvage, stop, restore: restore.join('\n'), start };
}

/** Runs each command in turn. Throws at the first command that fails. */
export async function paste(node: RealNode, commands: readonly string[], options: CommandOptions): Promise<void> {
  for (const command of commands) await node.must(command, options);
}

/**
 * Restores now.db in the operator's home.
 * @param startFrom whose commands start etcd again: those of the help, or those that the restore prints
 */
export async function restoreByPrintedSteps(
  node: RealNode,
  operator: Operator,
  startFrom: 'help' | 'restore',
): Promise<void> {
  const { stop, restore, start } = await recoverySteps(node, operator);
  const { user } = operator;
  await paste(node, stop, { user });
  const printed = await node.must(restore, { user });
  await paste(node, startFrom === 'help' ? start : stepsAfterRestore(printed).start, { user });
}
