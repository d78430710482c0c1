/**
 * The entry point of short commands in the small runtime. It is evaluated when the standalone executable is built, up to
 * `run`, which a command calls.
 */
import './globals.ts';
import { etcdctlTree } from '../../cli/commands/tree.ts';
import { canAsk } from '../../cli/confirm.ts';
import { ExitCode } from '../../cli/exit-codes.ts';
import { main } from '../../cli/main.ts';
import { kindOf } from './commands.ts';
import { canHandOver, handOver, noteOnlyReads } from './hand-over.ts';
import { smallIo } from './io.ts';
import { helpFor, isEtcdutl } from './help.ts';
import { onSocket } from './receivers.ts';
import { rehearse } from './rehearse.ts';
import { tick } from './timers.ts';

host.tick = tick;
host.onSocket = onSocket;
host.canHandOver = canHandOver;
host.run = () => {
  const [path = '', ...words] = host.arguments();
  const io = smallIo(host.now());
  const help = helpFor(path, words);
  if (help !== undefined) {
    io.stdout.write(help);
    host.exit(ExitCode.Success);
  }
  if (isEtcdutl(path)) handOver('a command of etcdutl');
  // Not valid UTF-8.
  if (words.some((word) => word.includes('\uFFFD'))) handOver('bytes on the command line');
  const kind = kindOf(words, () => canAsk(io));
  if (kind === 'other') handOver('a command that may wait or ask');
  if (kind === 'reading') noteOnlyReads();
  void main(etcdctlTree, words, io).then((exitCode) => host.exit(exitCode));
};
host.ready = rehearse();
