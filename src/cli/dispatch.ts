/** The first step of every command line: reads which release we replace, and hands the line to v2 or to v3. */
import { messageOf, printable, warning } from '../base/index.ts';
import { chooseContext } from './connection/index.ts';
import type { Io, StartedIo } from './io/io.ts';
import { withReporter } from './io/reporter.ts';
import { hasTrait } from './io/release-traits.ts';
import { readReplacedRelease } from './io/replaced-release.ts';
import { chooseApi, guessOf, type Surroundings } from './program/choose-api.ts';
import type { CommandNode } from './program/command-node.ts';
import type { OpenClient } from './program/live-context.ts';

/** Like the connection variables of v3, these variables turn the current context off. */
const V2_CONNECTION = ['ENDPOINT', 'PEERS', 'CA_FILE', 'CERT_FILE', 'KEY_FILE', 'USERNAME'];

/** Most command lines have no secret, and need not load the code that masks secrets. Errors are masked in any case. */
const MAY_BE_SECRET = /user|^-u|password|token|@|BEGIN /;

const hasContext = ({ env, isKubectlPlugin }: Io): boolean =>
  isKubectlPlugin === true ||
  (!V2_CONNECTION.some((name) => env[`ETCDCTL_${name}`]) && chooseContext(env, new Map()) !== '');

type Runner = (tool: CommandNode, argv: readonly string[], io: Io, openClient?: OpenClient) => Promise<number>;

const surroundingsOf = (io: Io): Surroundings => ({
  api: io.env['ETCDCTL_API'],
  replaces: io.replaces?.series,
  hasContext: () => hasContext(io),
});

export const withChoiceOfApi =
  (runV3: Runner) =>
  async (tool: CommandNode, argv: readonly string[], sharedIo: StartedIo, openClient?: OpenClient): Promise<number> => {
    const mayHaveSecret = argv.some((word) => MAY_BE_SECRET.test(word));
    const mask = mayHaveSecret ? (await import('./program/mask-secrets.ts')).secretMask(argv) : undefined;
    const lineIo = withReporter(sharedIo, mask);
    const isEtcdctl = tool.name === 'etcdctl';
    const isV2 = (io: Io): boolean => isEtcdctl && chooseApi(argv, surroundingsOf(io)) === 2;
    try {
      const io = withSetting(isEtcdctl ? withoutInvalidApi(lineIo, argv) : lineIo, isV2);
      // A printed command may be pasted without the alias, the variable or the context that has chosen v3 for this run.
      if (io.env['ETCDCTL_API'] === '2' || hasTrait(io.replaces, 'defaultsToV2')) io.adviser.getsV2 = existsInV2;
      const api = isV2(io) ? 2 : 3;
      const runner = api === 2 ? (await import('./v2/main.ts')).runV2 : runV3;
      const run = (own: Io): Promise<number> => runner(tool, argv, own, openClient);
      // `kubectl etcdctl` replaces no old program, so v3 is no guess there.
      if (!isEtcdctl || (api === 3 && io.isKubectlPlugin)) return await run(io);
      const guess = guessOf(argv, surroundingsOf(io), api);
      if (guess === undefined) return await run(io);
      const { runWithGuess } = await import('./program/guessed-api.ts');
      return await runWithGuess(io, guess, run);
    } catch (error) {
      const { reportError } = await import('./program/report-error.ts');
      return (await reportError(lineIo, error, argv)).exitCode;
    }
  };

const existsInV2 = (words: readonly string[]): boolean =>
  chooseApi(words, { api: '2', replaces: undefined, hasContext: () => false }) === 2;

/** Warns even a script if a valid ETCDCTL_API could have chosen the API. Otherwise v3 treats it like any invalid variable. */
function withoutInvalidApi(io: Io, argv: readonly string[]): Io {
  const api = io.env['ETCDCTL_API'];
  if (!api || api === '2' || api === '3' || !existsInV2(argv)) return io;
  io.reporter.report(warning`ETCDCTL_API=${printable(api)} is ignored: it must be 2 or 3`);
  return { ...io, env: { ...io.env, ETCDCTL_API: undefined } };
}

/** A command line that is for v2 in any case, such as a health check or a backup, runs despite an unusable setting. */
function withSetting(io: Io, isV2: (io: Io) => boolean): Io {
  try {
    const replaces = readReplacedRelease(io);
    return replaces === undefined ? io : { ...io, replaces };
  } catch (error) {
    if (!isV2(io)) throw error;
    io.reporter.report(warning`${messageOf(error)}`);
    return io;
  }
}
