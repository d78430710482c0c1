import type { JsonInput } from '../../base/go/json.ts';

const NEVER = '0001-01-01T00:00:00Z';

/**
 * A node of etcd's v2 store as JSON. Raft snapshots store the members in this form, because etcd before 3.7 reads them
 * from there.
 */
export type V2Node = { readonly [name: string]: JsonInput };

/** @param children null for a node that is not a directory */
export function v2Node(path: string, index: number, value: string, children: V2Node | null): V2Node {
  return { Path: path, CreatedIndex: index, ModifiedIndex: index, ExpireTime: NEVER, Value: value, Children: children };
}
