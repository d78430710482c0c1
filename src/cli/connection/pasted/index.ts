/** pasted/: reads a connection from an alias or another shell text that runs etcdctl. */
export type { KubectlExec } from './kubectl-exec.ts';
export { type PastedText, readPastedText } from './pasted-text.ts';
