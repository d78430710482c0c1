import type { Arguments } from '../../program/command.ts';
import { badArgs } from '../../errors/errors.ts';

/** Returns the version argument, e.g. `3.6`. The server validates it. */
export function targetVersion({ args }: Arguments): string {
  const [version] = args;
  if (version === undefined) throw badArgs('TARGET_VERSION not provided');
  if (args.length > 1) throw badArgs('too many arguments');
  if (version === '') throw badArgs('target version not provided');
  return version;
}
