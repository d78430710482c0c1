/** Names a choice of the API that the user may not have meant. A script is told only where a wrong guess looks like success. */
import { cause, hint, warning } from '../../base/index.ts';
import { plural } from '../../base/text/plural.ts';
import { commandError } from '../errors/errors.ts';
import { isPersonAtShell } from '../io/audience.ts';
import type { Output } from '../io/io.ts';
import type { Guess } from './choose-api.ts';
import type { Start } from './invocation.ts';

/** The v3 spelling of each global flag that only v2 has. v3 has no counterpart of --no-sync. */
const IN_V3: Readonly<Record<string, string>> = {
  output: '--write-out',
  o: '-w',
  D: '--discovery-srv',
  peers: '--endpoints',
  C: '--endpoints',
  endpoint: '--endpoints',
  'cert-file': '--cert',
  'key-file': '--key',
  'ca-file': '--cacert',
  username: '--user',
  u: '--user',
  timeout: '--dial-timeout',
  'total-timeout': '--command-timeout',
  v: '--version',
};

function textOf({ v2Flags }: Guess): string {
  if (v2Flags.length === 0)
    return "the context selects the v3 API, although this host's default is v2, which has separate keys and users. Set ETCDCTL_API to 2 or 3";
  const typed = v2Flags.map((flag) => (flag.length === 1 ? `-${flag}` : `--${flag}`));
  const spelt = v2Flags.flatMap((flag) => IN_V3[flag] ?? []);
  const advice = spelt.length > 0 ? `write ${spelt.join(', ')} instead` : 'leave it out';
  return `${typed.join(', ')} ${plural(typed.length, 'selects', 'select')} the v2 API, which has its own keys and users. For v3, ${advice}`;
}

function observed(output: Output, onWrite: () => void): Output {
  const { writeAsync } = output;
  const seen = <Chunk extends string | Uint8Array>(chunk: Chunk): Chunk => {
    if (chunk.length > 0) onWrite();
    return chunk;
  };
  return {
    ...output,
    write: (chunk) => output.write(seen(chunk)),
    writeAsync: writeAsync && ((bytes) => writeAsync(seen(bytes))),
  };
}

export async function runWithGuess(
  start: Start,
  guess: Guess,
  run: (start: Start) => Promise<number>,
): Promise<number> {
  const { io, reporter } = start;
  const tell = (): void => reporter.report(warning`${textOf(guess)}`);
  const [command = '', action = ''] = guess.words;
  const changesAccess = ['user', 'role', 'auth'].includes(command) && !['get', 'list', ''].includes(action);
  // Each API has its own users, so `auth enable` in the wrong API leaves the meant API open.
  if (changesAccess && !start.argv.some((word) => word === '--help' || word === '-h')) {
    const choose = hint`set ETCDCTL_API to 2 or 3`;
    throw commandError('this change of access could be meant for either API: nothing was done', [
      cause`${textOf(guess)}`,
      ...(guess.v2Flags.length > 0 ? [choose] : []),
    ]);
  }
  const isToldFirst = isPersonAtShell(io);
  if (isToldFirst) tell();
  // A read through v2 fails if it finds nothing, and both APIs have the same members.
  if (isToldFirst || guess.v2Flags.length > 0 || command === 'member') return run(start);
  let hasFound = false;
  const exitCode = await run({ ...start, io: { ...io, stdout: observed(io.stdout, () => (hasFound = true)) } });
  if (!hasFound) tell();
  return exitCode;
}
