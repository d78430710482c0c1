import { spawn } from 'node:child_process';
import { join } from 'node:path';
import process from 'node:process';
import { shellWord } from '../../src/base/index.ts';
import type { Step } from './steps.ts';

/** The context that all steps of a tour share. */
export interface TourContext {
  /** The directory that contains the tools' launchers. */
  readonly bin: string;
  readonly env: Readonly<Record<string, string>>;
  /** Replacements for `$NAME` in the arguments of a step. */
  readonly words: Readonly<Record<string, string>>;
  readonly say: (text: string) => void;
}

/** The user's own settings could send a step to a real cluster, or change its output. */
const inherited = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(ETCDCTL|SANDBOX_ETCD)_/i.test(name)),
);

/**
 * Runs one step, and prints its command line and output.
 * @returns whether exit code and output are as expected
 */
export async function runStep({ bin, env, words, say }: TourContext, step: Step): Promise<boolean> {
  const known = (word: string): string => word.replace(/^\$([A-Z]+)/, (_, name: string) => words[name] ?? `$${name}`);
  const args = [...step.args, ...(step.endpoint ? ['--endpoints', step.endpoint] : [])].map(known);
  const tool = step.tool ?? 'etcdctl';
  say(`# ${step.about}\n$ ${[tool, ...args].map(shellWord).join(' ')}`);
  // With --endpoints, leave out the variable: etcdctl would report at every step that the flag overrides it.
  const { ETCDCTL_ENDPOINTS: endpoints, ...rest } = env;
  const own =
    args.includes('--endpoints') || endpoints === undefined ? rest : { ...rest, ETCDCTL_ENDPOINTS: endpoints };
  const child = spawn(process.execPath, [join(bin, `${tool}.js`), ...args], {
    env: { ...inherited, ETCDCTL_API: '3', ETCDCTL_CONTEXT: '', ETCDCTL_REPLACES: '', ...own },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  child.stdin.end(step.stdin ?? '');
  let text = '';
  let isStopped = false;
  child.stdout.on('data', (chunk: Buffer) => {
    process.stdout.write(chunk);
    text += chunk.toString();
    if (isStopped || step.stopAfterLines === undefined || text.split('\n').length <= step.stopAfterLines) return;
    isStopped = true;
    child.kill('SIGINT');
  });
  const code = await new Promise<number | null>((resolve) => child.on('close', resolve));
  const problems = [
    ...(isStopped || code === (step.exitCode ?? 0) ? [] : [`exit code ${code}`]),
    ...(step.expect === undefined || step.expect.test(text) ? [] : [`output that does not match ${step.expect}`]),
  ];
  say(problems.length === 0 ? '' : `(${problems.join(', ')}: that was not expected)\n`);
  return problems.length === 0;
}
