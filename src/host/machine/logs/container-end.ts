/** Translates a container runtime's account of a run's end. */
import { quoteLine, type SupervisedEnd } from '../../etcd-log/index.ts';

export const KILLED_STATUS = 128 + 9;

/** @param reason the runtime's word, such as `OOMKilled` */
export function containerEnd(status: number, reason: string, message: string): SupervisedEnd {
  if (reason === 'OOMKilled') return { kind: 'out-of-memory' };
  // The runtime reports this for a container that it finds gone when it starts.
  if (reason === 'Unknown' && status === 255) return { kind: 'reboot' };
  if (reason === 'StartError' || reason === 'ContainerCannotRun')
    return { kind: 'never-started', error: quoteLine(message || reason) };
  return status === KILLED_STATUS ? { kind: 'killed' } : { kind: 'exited', status };
}
