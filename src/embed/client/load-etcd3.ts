import { messageOf } from '../../base/index.ts';
import type { OpenEtcd3 } from '../cluster.ts';

/**
 * Loads the etcd3 package when the cluster starts, because `client()` is synchronous and cannot import it. In a bundled
 * program, loading fails, because etcd3 reads .proto files from its own directory. That error is thrown only when
 * `client()` is called, so that the rest of the cluster still works.
 */
export async function loadEtcd3(): Promise<OpenEtcd3> {
  try {
    const { openEtcd3 } = await import('./open-etcd3.ts');
    return openEtcd3;
  } catch (cause) {
    return () => {
      const reason = messageOf(cause);
      throw new Error(`cannot load the package etcd3, which a bundler must leave external: ${reason}`, { cause });
    };
  }
}
