import { type Detail, printable } from '../../base/index.ts';
import { badArgs } from '../errors/errors.ts';

/**
 * Checks the name of a snapshot that is not going to be encrypted. People and copy jobs take a file for encrypted if its
 * name ends with `.age`.
 * @throws {CliError} exit code 128
 */
export function requirePlainName(path: string, fix: Detail): void {
  if (path.endsWith('.age'))
    throw badArgs(`the name ${printable(path)} ends with .age, but the file would not be encrypted`, [fix]);
}
