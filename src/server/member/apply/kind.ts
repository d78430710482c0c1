import type { InternalRaftRequest } from '../../../protocol/wire/disk.ts';

/** The content of a proposed request, without its header and id. */
export type Content = Partial<Omit<InternalRaftRequest, 'header' | 'ID'>>;

/** Returns the name of a request in etcd's metrics: `Put`, `LeaseGrant`, `AuthUserAdd`. */
export function kindOf(request: Content | InternalRaftRequest): string {
  if (request.put) return 'Put';
  if (request.txn) return 'Txn';
  for (const [field, content] of Object.entries(request)) {
    if (typeof content === 'object' && field !== 'header') return camelCase(field);
  }
  return 'unknown';
}

const camelCase = (field: string): string =>
  field.replace(/(?:^|_)([a-z])/g, (_, letter: string) => letter.toUpperCase());
