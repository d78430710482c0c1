/**
 * Go's runtime ignores these signals, so a wrapper may send them to a whole process group, for example to make a server
 * under `lock` reopen its log. They would end our runtimes, and SIGUSR1 would open the debugger of Node.js.
 */
const UNUSED_SIGNALS = ['SIGUSR1', 'SIGUSR2', 'SIGALRM', 'SIGVTALRM', 'SIGXCPU', 'SIGIO'];

const ignore = (): void => undefined;

/** Children still get the default action for these signals, as the children of a Go program do. */
export function ignoreUnusedSignals(): void {
  if (process.platform === 'win32') return;
  for (const signal of UNUSED_SIGNALS) process.on(signal, ignore);
  // V8's profiler needs SIGPROF, and Bun's garbage collector needs SIGPWR.
  const isBun = process.versions['bun'] !== undefined;
  if (isBun || !process.execArgv.some((flag) => /prof|inspect/.test(flag))) process.on('SIGPROF', ignore);
  if (!isBun) process.on('SIGPWR', ignore);
}
