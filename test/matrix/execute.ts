/**
 * Runs a command line, either quickly in this process, or as a child process that can be paused, killed and limited.
 */
import { fileURLToPath } from 'node:url';
import { etcdutlTree } from '../../src/cli/etcdutl-tree.ts';
import { etcdctlTree } from '../../src/cli/etcdctl-tree.ts';
import { main } from '../../src/cli/main.ts';
import { fakeIo } from '../support/fakes/fake-io.ts';
import { run } from '../support/processes/run.ts';
import { subject, type Tool } from '../support/processes/subject.ts';
import { wordsOf } from '../support/words.ts';

export interface Result {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** A command that takes longer than this counts as hanging. */
const MAX_RUN_MS = 90_000;

interface RunOptions {
  /** Sends SIGINT after this time, for commands that wait for a cluster by design. */
  readonly interruptMs?: number | undefined;
  /** A person at a shell reads stderr, and so gets hints. Nobody answers a prompt. */
  readonly isWatched?: boolean;
}

export async function runInProcess(
  line: string | readonly string[],
  env: Record<string, string>,
  { interruptMs, isWatched }: RunOptions = {},
): Promise<Result> {
  const [tool, ...args] = typeof line === 'string' ? wordsOf(line) : line;
  const io = fakeIo({
    env,
    runChild: async ([, ...text]) => {
      io.stdout.write(`${text.join(' ')}\n`);
      return { code: 0 };
    },
  });
  if (isWatched) Object.assign(io, { stderr: { ...io.stderr, isTty: true }, isShellJob: () => true });
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<number>((resolve, reject) => {
    const fail = () => reject(new Error(`${tool} ${args.join(' ')} does not end\n${io.err()}`));
    const interrupt = () => {
      timer = setTimeout(fail, MAX_RUN_MS);
      if (io.takesSignals()) io.interrupt('SIGINT');
      else resolve(130);
    };
    timer = interruptMs === undefined ? setTimeout(fail, MAX_RUN_MS) : setTimeout(interrupt, interruptMs);
  });
  try {
    const code = await Promise.race([main(tool === 'etcdutl' ? etcdutlTree : etcdctlTree, args, io), timeout]);
    return { code, out: io.out(), err: io.err() };
  } finally {
    clearTimeout(timer);
  }
}

/** @param script a bash script in which `"$@"` is the command */
export async function runProcess(line: string, env: Record<string, string>, script = 'exec "$@"'): Promise<Result> {
  const [tool, ...args] = wordsOf(line);
  const { exitCode, stdout, stderr, timedOut } = await run({
    argv: ['bash', '-o', 'pipefail', '-c', script, 'bash', subject(tool as Tool), ...args],
    env: { ...env, PATH: process.env.PATH },
    timeoutMs: MAX_RUN_MS,
  });
  if (timedOut) throw new Error(`${line} does not end\n${stderr.toString()}`);
  return { code: exitCode, out: stdout.toString(), err: stderr.toString() };
}

/** The environment variables that make a process count its steps in `file`, or pause at a step. See count-steps.cjs. */
export const stepVariables = (file: string, pauseAt = 0): Record<string, string> => ({
  NODE_OPTIONS: `--require "${fileURLToPath(new URL('count-steps.cjs', import.meta.url))}"`,
  STEP_FILE: file,
  STEP_PAUSE: String(pauseAt),
});
