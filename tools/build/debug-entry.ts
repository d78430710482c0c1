// The entry point of dist/debug.cjs. The tools share most of their code, so one bundle holds both.
export const etcdctl = (): Promise<unknown> => import('../../src/cli/etcdctl.ts');
export const etcdutl = (): Promise<unknown> => import('../../src/cli/etcdutl.ts');
