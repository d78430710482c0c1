/** Finds this node's member for the values of the command line's flags. */
import { resolve } from 'node:path';
import { printable } from '../../../base/index.ts';
import { findLocalMember, type LocalMember, type Search, statOf } from '../../../host/machine/index.ts';
import { badArgs } from '../../errors/errors.ts';
import type { Io } from '../../io/io.ts';
import { type Connection, withoutOverridden } from '../contexts/connection.ts';

/** Validates the value of `--local-root`, and returns it in the form of `Search.root`. */
export function rootOf(given = ''): string {
  if (given === '' || resolve(given) === resolve('/')) return '';
  if (statOf(given)?.isDirectory() !== true) throw badArgs(`invalid --local-root ${printable(given)}: not a directory`);
  return resolve(given);
}

/**
 * @param given the connection flags that the user has set, which are not looked up on the node
 * @throws {OperationError} unless there is exactly one member whose files can be read
 */
export const localMemberOf = (io: Io, search: Search, given: Connection): LocalMember =>
  findLocalMember(io, search, given, (found) => withoutOverridden(found, (flag) => given[flag] !== undefined));
