import type { Run } from './run.ts';

export type Prompter = Pick<Run, 'io' | 'promptsOnStdout'>;

export const askPassword = ({ io, promptsOnStdout }: Prompter, prompt: string): Promise<string> =>
  io.stdin.readSecret(prompt, promptsOnStdout ? io.stdout : io.stderr);
