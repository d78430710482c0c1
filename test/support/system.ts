/** What some tests need from the system besides a POSIX shell. macOS and small containers lack several of these. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { networkInterfaces } from 'node:os';

const versionOf = (program: string): string => spawnSync(program, ['--version'], { encoding: 'utf8' }).stdout ?? '';

const FEATURES = {
  '/proc': () => existsSync('/proc/self/fd'),
  // macOS has the netmask of the whole network too, but answers only at the address itself.
  'loopback addresses besides 127.0.0.1': () =>
    process.platform !== 'darwin' &&
    Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ cidr }) => cidr === '127.0.0.1/8')),
  "GNU's grep": () => versionOf('grep').includes('GNU grep'),
  "GNU's tar": () => versionOf('tar').includes('GNU tar'),
  "util-linux's script": () => versionOf('script').includes('util-linux'),
  'Linux with Python': (): boolean => has('/proc') && existsSync('/dev/full') && versionOf('python3') !== '',
  age: () => versionOf('age') !== '',
  restic: () => spawnSync('restic', ['version']).status === 0,
  bsdtar: () => versionOf('bsdtar') !== '',
  busybox: () => spawnSync('busybox', ['true']).status === 0,
  'Buildah, as root': (): boolean => has('root') && versionOf('buildah') !== '',
  namespaces: () => spawnSync('unshare', ['-rnpf', '--mount-proc', 'ip', 'link', 'set', 'lo', 'up']).status === 0,
  root: () => process.geteuid?.() === 0,
  'a user other than root': () => process.geteuid?.() !== 0,
  setpriv: () => spawnSync('setpriv', ['--pdeathsig', 'KILL', 'true']).status === 0,
  strace: () => spawnSync('strace', ['-o', '/dev/null', 'true']).status === 0,
  flock: () => spawnSync('flock', ['--version']).error === undefined,
  'flock, or the file locks of macOS': (): boolean => process.platform === 'darwin' || has('flock'),
  // On Linux without /proc, Node.js knows neither its own path nor its resident memory.
  '/proc on Linux': (): boolean => process.platform !== 'linux' || has('/proc'),
} satisfies Record<string, () => boolean>;

export type Feature = keyof typeof FEATURES;

export const LOCKS: Feature = 'flock, or the file locks of macOS';

const known = new Map<Feature, boolean>();

export function has(feature: Feature): boolean {
  if (!known.has(feature)) known.set(feature, FEATURES[feature]());
  return known.get(feature) === true;
}

/**
 * Makes the kernel kill a program when the test process dies by a signal that it cannot handle. Without setpriv, the
 * program runs all the same.
 */
export const tiedToTests = (argv: readonly string[]): readonly string[] =>
  has('setpriv') ? ['setpriv', '--pdeathsig', 'KILL', ...argv] : argv;
