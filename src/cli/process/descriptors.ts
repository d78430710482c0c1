/**
 * Lets a child inherit the descriptors that our caller has left open, as for `<(…)` and `3>log`. Both runtimes mark them
 * close-on-exec before our first line, so that flag no longer tells them from the runtime's own descriptors.
 */
import { constants, lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { attempt } from '../../base/index.ts';

const FOLDER = '/proc/self/fd';
const FIRST_EXTRA = 3;

interface Descriptor {
  readonly number: number;
  /** A path, or a name such as `pipe:[4711]`. */
  readonly target: string;
  readonly isWritable: boolean;
}

let inherited: readonly number[] = [];

/** Must be called before the program opens a file or a connection of its own. Finds nothing without /proc. */
export function noteInheritedDescriptors(): void {
  const open = (attempt(() => readdirSync(FOLDER)) ?? [])
    .filter((name) => Number(name) >= FIRST_EXTRA)
    // The descriptor with which the folder was listed is closed by now.
    .flatMap((name) => attempt(() => describe(name)) ?? []);
  inherited = open.filter((descriptor) => !belongsToRuntime(descriptor, open)).map(({ number }) => number);
}

const describe = (name: string): Descriptor => ({
  number: Number(name),
  target: readlinkSync(`${FOLDER}/${name}`),
  isWritable: (lstatSync(`${FOLDER}/${name}`).mode & constants.S_IWUSR) !== 0,
});

/** A runtime has the objects of its event loops, both ends of some pipes, and a few system files that it reads. */
function belongsToRuntime({ target, isWritable }: Descriptor, open: readonly Descriptor[]): boolean {
  if (target.startsWith('pipe:'))
    return open.some((other) => other.target === target && other.isWritable !== isWritable);
  return target.startsWith('anon_inode:') || (!isWritable && /^\/(dev\/(null|urandom)$|proc\/|sys\/)/.test(target));
}

/** The entries of `stdio` that follow the three standard streams. */
export function inheritedStdio(): (number | 'ignore')[] {
  const numbers = Array.from({ length: Math.max(0, ...inherited) + 1 }, (_, number) => number).slice(FIRST_EXTRA);
  return numbers.map((number) => (inherited.includes(number) ? number : 'ignore'));
}
