import { mkdirSync, openSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { attempt } from '../../../base/index.ts';
import { RotatingFile } from './rotating-file.ts';
import type { Rotation } from './rotation.ts';

const STREAMS: Readonly<Record<string, number>> = {
  stdout: 1,
  stderr: 2,
  default: 2,
  // systemd writes the standard error of a service to the journal.
  'systemd/journal': 2,
};

/** Whether a value of --log-outputs names a file. */
export const isLogFile = (output: string): boolean => !Object.hasOwn(STREAMS, output);

/**
 * Opens each destination in --log-outputs once. Returns a function that writes a line to all of them. If a
 * destination fails, as on a full disk, it loses that line, and the function does not throw.
 * @throws if a file cannot be opened
 */
export function openOutputs(
  outputs: readonly string[],
  rotation: Rotation | undefined,
  wallMs: () => number,
): (line: string) => void {
  const writers = new Map<number | string, (line: string) => void>();
  for (const output of outputs) {
    const place = (isLogFile(output) ? undefined : STREAMS[output]) ?? output.replace(/^file:\/\//, '');
    if (!writers.has(place)) writers.set(place, open(place, rotation, wallMs));
  }
  return (line) => {
    for (const write of writers.values()) attempt(() => write(line));
  };
}

function open(place: number | string, rotation: Rotation | undefined, wallMs: () => number): (line: string) => void {
  if (typeof place === 'number') return (line) => void writeSync(place, line);
  if (rotation !== undefined) {
    const file = new RotatingFile(place, rotation, wallMs);
    return (line) => file.write(line);
  }
  mkdirSync(dirname(place), { recursive: true });
  const descriptor = openSync(place, 'a', 0o600);
  return (line) => void writeSync(descriptor, line);
}
