import { delimiter } from 'node:path';
import { hint, printable } from '../../../base/index.ts';
import { HIDDEN_CONTENT } from '../../../base/text/key-text.ts';
import { type Connection, fileFlags } from '../../connection/index.ts';
import { badArgs } from '../../errors/errors.ts';
import { isPipe } from '../../process/pipes.ts';

/**
 * Matches paths that disappear after the command: file descriptors from `<(command)`, and the temporary files of zsh's
 * `=(command)` and fish's psub.
 */
const SHORT_LIVED =
  /^\/dev\/(fd\/|stdin$|tty$)|^\/proc\/((thread-)?self\/|\d+\/(task\/\d+\/)?fd\/)|^\/tmp\/zsh\w{6}$|\/\.psub\.\w+$/;

/**
 * Refuses temporary paths, because a context stores the paths of its files for later commands to read.
 * @param connection a connection with absolute paths
 * @throws {CliError} exit code 128 for a path that only this command can read
 */
export function requireLastingPaths(connection: Connection): void {
  for (const flag of [...fileFlags, 'kubeconfig'] as const) {
    if (connection[flag]?.endsWith(HIDDEN_CONTENT))
      throw badArgs(`cannot store --${flag}: a path is expected, not the content of the file`);
    const paths = flag === 'kubeconfig' ? connection[flag]?.split(delimiter) : [connection[flag] ?? ''];
    const path = paths?.find((each) => SHORT_LIVED.test(each) || isPipe(each));
    if (path === undefined) continue;
    throw badArgs(`cannot store --${flag}=${printable(path)} in a context`, [
      'the path is a pipe or a temporary file, so later commands could not read it',
      hint`save the content in a file, and give the path of that file`,
    ]);
  }
}
