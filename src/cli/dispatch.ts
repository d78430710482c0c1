/** The first step of every command line: reads which release we replace, and hands the line to v2 or to v3. */
import { messageOf, printable, warning } from '../base/index.ts';
import { chooseContext } from './connection/index.ts';
import type { Io } from './io/io.ts';
import { hasTrait } from './io/release-traits.ts';
import { readReplacedRelease } from './io/replaced-release.ts';
import { type Run, runOn, withAdviser } from './io/run.ts';
import { chooseApi, guessOf, type Surroundings } from './program/choose-api.ts';
import type { CommandNode } from './program/command-node.ts';
import type { Start } from './program/invocation.ts';
import { openRealClient } from './program/live-context.ts';

/** Like the connection variables of v3, these variables turn the current context off. */
const V2_CONNECTION = ['ENDPOINT', 'PEERS', 'CA_FILE', 'CERT_FILE', 'KEY_FILE', 'USERNAME'];

/** Most command lines have no secret, and need not load the code that masks secrets. Errors are masked in any case. */
const MAY_BE_SECRET = /user|^-u|password|token|@|BEGIN /m;

/** The login of v3 may be meant for the context. v2 would drop that login, and then use the context all the same. */
const NO_LOGIN = { ETCDCTL_USER: undefined, ETCDCTL_PASSWORD: undefined };

const hasContext = ({ env, isKubectlPlugin }: Io): boolean =>
  isKubectlPlugin === true ||
  (!V2_CONNECTION.some((name) => env[`ETCDCTL_${name}`]) && chooseContext({ ...env, ...NO_LOGIN }, new Map()) !== '');

type Runner = (start: Start) => Promise<number>;

const surroundingsOf = ({ io, replaces }: Run): Surroundings => ({
  api: io.env['ETCDCTL_API'],
  replaces: replaces?.series,
  hasContext: () => hasContext(io),
});

const isV2 = (start: Start): boolean =>
  start.tool.name === 'etcdctl' && chooseApi(start.argv, surroundingsOf(start)) === 2;

async function maskOf(argv: readonly string[]) {
  const { secretMask } = await import('./program/mask-secrets.ts');
  return secretMask(argv);
}

const runV2: Runner = async (start) => {
  const v2 = await import('./v2/main.ts');
  return v2.runV2(start);
};

/** The returned function takes a tool's command tree, and the arguments after the tool's name. Tests replace the client. */
export const withChoiceOfApi =
  (runV3: Runner) =>
  async (tool: CommandNode, argv: readonly string[], io: Io, openClient = openRealClient): Promise<number> => {
    const mask = MAY_BE_SECRET.test(argv.join('\n')) ? await maskOf(argv) : undefined;
    const first = { ...runOn(io, mask), tool, argv, openClient };
    try {
      const start = withSetting(tool.name === 'etcdctl' ? withoutInvalidApi(first) : first);
      const api = isV2(start) ? 2 : 3;
      const run = api === 2 ? runV2 : runV3;
      // `kubectl etcdctl` replaces no old program, so v3 is no guess there.
      if (tool.name !== 'etcdctl' || (api === 3 && io.isKubectlPlugin)) return await run(start);
      const guess = guessOf(argv, surroundingsOf(start), api);
      if (guess === undefined) return await run(start);
      const { runWithGuess } = await import('./program/guessed-api.ts');
      return await runWithGuess(start, guess, run);
    } catch (error) {
      const { reportError } = await import('./program/report-error.ts');
      return (await reportError(first, error, argv)).exitCode;
    }
  };

const existsInV2 = (words: readonly string[]): boolean =>
  chooseApi(words, { api: '2', replaces: undefined, hasContext: () => false }) === 2;

/** Warns even a script if a valid ETCDCTL_API could have chosen the API. Otherwise v3 treats it like any invalid variable. */
function withoutInvalidApi(start: Start): Start {
  const { io, argv } = start;
  const api = io.env['ETCDCTL_API'];
  if (!api || api === '2' || api === '3' || !existsInV2(argv)) return start;
  start.reporter.report(warning`ETCDCTL_API=${printable(api)} is ignored: it must be 2 or 3`);
  return { ...start, io: { ...io, env: { ...io.env, ETCDCTL_API: undefined } } };
}

/** A command line that is for v2 in any case, such as a health check or a backup, runs despite an unusable setting. */
function withSetting(start: Start): Start {
  let replaces: Start['replaces'];
  try {
    replaces = readReplacedRelease(start.io);
  } catch (error) {
    if (!isV2(start)) throw error;
    start.reporter.report(warning`${messageOf(error)}`);
  }
  if (start.io.env['ETCDCTL_API'] !== '2' && !hasTrait(replaces, 'defaultsToV2')) return { ...start, replaces };
  // A printed command may be pasted without the alias, the variable or the context that has chosen v3 for this run.
  return withAdviser({ ...start, replaces }, start.adviser.with({ getsV2: existsInV2 }));
}
