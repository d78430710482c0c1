/** Recognises the lines about etcd's process that supervisors and the kernel write into a log. */
import type { SupervisedEnd } from './log.ts';
import { kindOfMessage, restartCountIn } from './unit-runs.ts';
import type { Unwrapped } from './wrappers.ts';

/** What journalctl prints between two boots. */
export const BOOT = /^-- (?:Boot [\da-f]+|Reboot) --$/;

/** The programs that run etcd in their own unit, by name and by description. RKE2 runs its member as a pod. */
const HOST = /k3s(?!-agent)|k0s(?!worker)|Lightweight Kubernetes/i;
/** A whole journal also has the jobs and services around etcd. */
const HELPER =
  /backup|snapshot|defrag|compact|export|proxy|gateway|cert|health|timer|mount|slice|session|container [\da-f]{12}/i;
const UNIT_NAME = /^(?:Unit |Start\w+ |Stopp\w+ |Failed to start )?([\w@.-]+)\.service\b/;
/** These messages name the program, and not the unit. */
const PROGRAM_NAME = /^Failed at step \w+ spawning (\S+)|^Process: \d+ ExecStart=(\S+)/;
const KILLED_STATUS = 128 + 9;

export const isEtcdProgram = (program: string): boolean => /etcd|k3s|k0s|rke2/.test(program);

/** @param stream what the earlier lines of etcd from the same host have shown */
export function messageAboutEtcd(
  text: string,
  { program, unit }: Unwrapped,
  stream: { readonly unit: string | undefined } | undefined,
): boolean {
  if (kindOfMessage(text) === undefined && restartCountIn(text) === undefined) return false;
  const [, spawned, started] = PROGRAM_NAME.exec(text) ?? [];
  const named = UNIT_NAME.exec(text)?.[1] ?? spawned ?? started;
  // Only systemd itself names a unit by its description, as in "Starting Etcd Server...".
  if (named === undefined && program !== 'systemd') return false;
  const name = unit ?? named ?? text;
  if (unit !== undefined && stream?.unit !== undefined) return unit === stream.unit && !name.includes('rke2');
  if (HELPER.test(name)) return false;
  // k3s and k0s also end for reasons that have nothing to do with etcd, and may have no etcd at all.
  return /etcd/i.test(name) || (stream !== undefined && HOST.test(name));
}

/** Returns the name of the unit that a message of systemd is about. Older releases give only its description. */
export const unitNamedIn = (text: string, { unit }: Unwrapped): string | undefined =>
  unit ?? UNIT_NAME.exec(text)?.[1] ?? /^(?:Start|Stopp)(?:ing|ed) (.{1,200}?)\.{0,3}$/.exec(text)?.[1];

export interface OtherExit {
  readonly end: SupervisedEnd;
  readonly container?: string;
  readonly pid?: string;
}

/** Reads the exit that Compose or the kernel reports. */
export function otherExitOf(text: string): OtherExit | undefined {
  const pid = /Killed process (\d+) \(etcd\)/.exec(text)?.[1];
  if (pid !== undefined) return { end: { kind: 'out-of-memory' }, pid };
  const [, container, code] = /^(\S+) exited with code (\d+)/.exec(text) ?? [];
  if (container === undefined) return undefined;
  const status = Number(code);
  return { container, end: status === KILLED_STATUS ? { kind: 'killed' } : { kind: 'exited', status } };
}
