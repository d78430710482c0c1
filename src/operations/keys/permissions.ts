import { equalBytes, prefixEnd } from '../../base/index.ts';
import type { CallBounds, Client } from '../../client/index.ts';

const READ_ONLY = 0;
const WRITE_ONLY = 1;

/** A key or a prefix that a role gives access to. */
export interface Grant {
  readonly key: Uint8Array;
  readonly isPrefix: boolean;
  readonly mayRead: boolean;
  readonly mayWrite: boolean;
}

/**
 * Returns the keys and prefixes of a user's roles, without other ranges. etcd lets users read their own roles.
 * @throws ClientError
 */
export async function grantsOf({ auth }: Client, user: string, bounds: CallBounds): Promise<Grant[]> {
  const { roles } = await auth.userGet({ name: user }, bounds);
  const grants: Grant[] = [];
  for (const role of roles) {
    for (const { permType, key, range_end: end } of (await auth.roleGet({ role }, bounds)).perm) {
      const isPrefix = equalBytes(end, prefixEnd(key));
      if (isPrefix || end.length === 0)
        grants.push({ key, isPrefix, mayRead: permType !== WRITE_ONLY, mayWrite: permType !== READ_ONLY });
    }
  }
  return grants;
}
