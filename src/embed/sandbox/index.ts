/**
 * sandbox/: an embedded cluster for other processes. Writes its certificates to files and its address to the
 * environment variables of etcdctl. Only `etcdctl sandbox` loads this module.
 */
export { type RunningSandbox, type SandboxOptions, startSandbox } from './start.ts';
