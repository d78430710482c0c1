import type { OpenEtcd3 } from '../cluster.ts';

/**
 * Loads etcd3 in advance, because `client()` is synchronous. The package reads .proto files from its own directory, so it
 * fails in a bundle. Everything else of a cluster works there, so only `client()` reports that.
 */
export async function loadEtcd3(): Promise<OpenEtcd3> {
  try {
    return (await import('./open-etcd3.ts')).openEtcd3;
  } catch (cause) {
    return () => {
      const reason = cause instanceof Error ? cause.message : String(cause);
      throw new Error(`cannot load the package etcd3, which a bundler must leave external: ${reason}`, { cause });
    };
  }
}
