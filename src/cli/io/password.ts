import type { Io } from './io.ts';

export type Prompter = Pick<Io, 'stdin' | 'stdout' | 'stderr' | 'isGoCommandLine' | 'hasOwnOutput'>;

/** Go's etcdctl prompts on stdout, and its scripts expect that. Any other output must not begin with a prompt. */
export const askPassword = (io: Prompter, prompt: string): Promise<string> =>
  io.stdin.readSecret(prompt, io.isGoCommandLine?.() === true && io.hasOwnOutput?.() !== true ? io.stdout : io.stderr);
