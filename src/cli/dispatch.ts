/** The first step of every command line: reads which release we replace, and hands the line to v2 or to v3. */
import { messageOf, setPrintedV2Test } from '../base/index.ts';
import { chooseContext } from './connection/index.ts';
import type { Io } from './io/io.ts';
import { readReplacedRelease } from './io/replaced-release.ts';
import { chooseApi } from './program/choose-api.ts';
import type { CommandNode } from './program/command-node.ts';
import type { OpenClient } from './program/live-context.ts';

/** Like the connection variables of v3, these variables turn the current context off. */
const V2_CONNECTION = ['ENDPOINT', 'PEERS', 'CA_FILE', 'CERT_FILE', 'KEY_FILE', 'USERNAME'];

const hasContext = ({ env, isKubectlPlugin }: Io): boolean =>
  isKubectlPlugin === true ||
  (!V2_CONNECTION.some((name) => env[`ETCDCTL_${name}`]) && chooseContext(env, new Map()) !== '');

type Runner = (tool: CommandNode, argv: readonly string[], io: Io, openClient?: OpenClient) => Promise<number>;

export const withChoiceOfApi =
  (runV3: Runner): Runner =>
  async (tool, argv, processIo, openClient) => {
    const api = processIo.env['ETCDCTL_API'];
    const isV2 = (io: Io): boolean =>
      tool.name === 'etcdctl' &&
      chooseApi(argv, { api, replaces: io.replaces?.series, hasContext: () => hasContext(io) }) === 2;
    try {
      const io = withSetting(processIo, isV2);
      // A printed command may be pasted without the alias, the variable or the context that has chosen v3 for this run.
      if (api === '2' || io.replaces?.series === '3.3')
        setPrintedV2Test((words) => chooseApi(words, { api: '2', replaces: undefined, hasContext: () => false }) === 2);
      const run = isV2(io) ? (await import('./v2/main.ts')).runV2 : runV3;
      return await run(tool, argv, io, openClient);
    } catch (error) {
      const { reportError } = await import('./program/report-error.ts');
      return (await reportError(processIo, error, argv)).exitCode;
    } finally {
      setPrintedV2Test();
    }
  };

/** A command line that is for v2 in any case, such as a health check or a backup, runs despite an unusable setting. */
function withSetting(io: Io, isV2: (io: Io) => boolean): Io {
  try {
    const replaces = readReplacedRelease(io);
    return replaces === undefined ? io : { ...io, replaces };
  } catch (error) {
    if (!isV2(io)) throw error;
    io.stderr.write(`Warning: ${messageOf(error)}\n`);
    return io;
  }
}
