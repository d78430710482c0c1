import { hint } from '../../base/index.ts';
import { badArgs } from '../errors/errors.ts';

/**
 * Returns the new password of a user. Other users may have an empty password, because etcd's own tests give them one.
 * @throws {CliError} exit code 128 if anybody could then log in as root
 */
export function checkedPassword(name: string, password: string): string {
  if (name !== 'root' || password !== '') return password;
  throw badArgs('root would get an empty password, with which anybody may log in: nothing was done', [
    hint`a variable may be unset. For a root with only a certificate, give --no-password to user add`,
  ]);
}
