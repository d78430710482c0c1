import { root } from '../project.ts';

/** commander needs node:child_process only for subcommands that are separate programs, and we have none. */
export const resolveChildProcess = ({ importer }: { importer: string }): { path: string } | undefined =>
  importer.includes('/node_modules/commander/') ? { path: `${root}tools/build/lazy-child-process.cts` } : undefined;
