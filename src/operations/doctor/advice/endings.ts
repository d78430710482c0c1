/** Says how a run of etcd ended, and where to look for the reason. */
import { etcdctlAt, systemCommand } from '../../../base/index.ts';
import type { History } from '../evidence/histories.ts';
import { type End, signalOf } from '../evidence/past-runs.ts';
import { type Fix, inline, inTurn, phrase, variant } from '../fix.ts';

/** Returns the rest of a sentence whose subject is a run. */
export function endText(end: End): string {
  switch (end.kind) {
    case 'planned':
      return 'was stopped on request';
    case 'signal':
      return 'was ended by a signal from outside';
    case 'killed':
      return end.isRequested ? 'was killed with `systemctl kill`' : 'was killed with SIGKILL';
    case 'silent':
      return 'was probably killed, because its log ends without an error or a shutdown';
    case 'out-of-memory':
      return `was killed for lack of memory${shortageText(end.shortage)}`;
    case 'reboot':
      return 'ended without a shutdown when its node went down';
    case 'start-timeout':
      return 'was ended by systemd, because it did not become ready in time';
    case 'never-started':
      return `could not be started: ${end.error}`;
    case 'error':
      return end.line === undefined ? statusText(end.status) : `ended with an error: ${end.line}`;
    case 'panic':
      return `crashed: ${end.line}`;
    case 'unknown':
      break;
  }
  return 'has left no record of its end';
}

function statusText(status: number | undefined): string {
  const signal = signalOf(status);
  return `exited with status ${status}${signal === undefined ? '' : ` (${signal})`}`;
}

type Shortage = (End & { readonly kind: 'out-of-memory' })['shortage'];

function shortageText(shortage: Shortage): string {
  if (typeof shortage === 'object') return ` in the cgroup ${shortage.cgroup}`;
  if (shortage === 'pods') return ' among all pods of its node';
  return shortage === undefined ? '' : shortage === 'node' ? ' on its whole node' : ' at its own limit';
}

function shortageFix(shortage: Shortage): Fix {
  if (typeof shortage === 'object')
    return `raise the memory limit of ${shortage.cgroup}, which etcd shares with the other programs in that cgroup, or move etcd out of it`;
  if (shortage !== 'node' && shortage !== 'pods') return FREE_MEMORY;
  const users = shortage === 'pods' ? 'limit or move the pods' : 'limit the programs';
  return phrase`give the node more memory, or ${users} that used it up: ${inline(systemCommand('journalctl', '_TRANSPORT=kernel', '--lines=300'))} lists them before the kill. If etcd is the largest, stop the clients that read very many keys at once. A higher limit for etcd does not help`;
}

const FREE_MEMORY =
  "give the node or etcd's container more memory, or stop the clients that read very many keys at once";

/** Returns the steps against the reason for a run's end. Undefined if etcd's own error is the reason. */
export function endFix(history: History, end: End): Fix | undefined {
  if (end.kind === 'out-of-memory') return shortageFix(end.shortage);
  if (end.kind === 'killed' && end.isRequested) return 'stop the script or the person that runs `systemctl kill`';
  if (end.kind === 'killed' || end.kind === 'silent')
    return phrase`find out what kills etcd, and stop it. If ${inline(systemCommand('journalctl', '--dmesg', '--priority=err'))} on its node shows kills for lack of memory, ${FREE_MEMORY}. Otherwise look for a watchdog, a security agent or a script`;
  if (end.kind === 'start-timeout')
    return "etcd is ready only when it has a quorum, so start the other members at the same time. If it needs long to open its database, raise the unit's TimeoutStartSec";
  const hasWritten = history.ended.at(-1)?.logged?.etcdLineCount;
  if (end.kind === 'error' && signalOf(end.status) !== undefined && !hasWritten)
    return 'run the same program or image by hand with --version. If that fails too, replace it with one that works on this node';
  return end.kind === 'signal' ? signalFix(history) : undefined;
}

function signalFix({ supervisor, ended }: History): Fix {
  const probes =
    ended.at(-1)?.logged?.wasReady === false
      ? 'etcd never had a quorum in its last run, so a probe has probably failed: start the other members at the same time'
      : "check whether a probe of the pod fails, and whether the kubelet's and the container runtime's cgroup drivers differ";
  if (supervisor === undefined)
    return phrase`unless these restarts were planned, find out what sends the signal${variant(phrase`: run ${inline(etcdctlAt({})`doctor --local`)} on the member's node`, 'local', '')}. Under a kubelet: ${probes}`;
  return supervisor.probing === undefined
    ? supervisor.advice.findSender
    : phrase`${probes}. ${supervisor.advice.findSender}`;
}

/** Adds the step that starts etcd, unless etcd runs or its supervisor starts it by itself. */
export function thenStart({ current, situation, supervisor }: History, ...steps: readonly (Fix | undefined)[]): Fix {
  if (current !== undefined || supervisor?.willStart) return inTurn(...steps);
  return inTurn(...steps, supervisor?.advice.beforeStart, situation?.node.advice.start ?? 'start etcd');
}
