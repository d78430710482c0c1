/** Replaces the members in a raft snapshot with the one member of a backup. */
import { formatJson } from '../../../base/go/json.ts';
import { utf8Decode, utf8Encode } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { type JsonObject, type JsonValue, parseJson } from '../../../base/text/parse-json.ts';
import { type MemberRecord, v2Node } from '../../../storage/schema/index.ts';
import { type Snapshot, type SnapshotMark, WalError } from '../../../storage/wal/index.ts';
import { memberStoreJson } from '../../snapshot/index.ts';

/** It has the peer URL that `--force-new-cluster` gives to a member that the data does not name. */
export const soleMember = (id: bigint): MemberRecord => ({
  id,
  name: '',
  peerUrls: ['http://localhost:2380'],
  clientUrls: [],
  isLearner: false,
});

function objectOf(json: JsonValue | undefined): JsonObject {
  if (typeof json === 'object' && json !== null && !Array.isArray(json)) return json;
  throw new WalError('corrupt', 'snap: the newest .snap file holds no v2 store');
}

/** @param data the v2 store. From etcd 3.8 on, a snapshot has none. */
export function withSoleMember(
  { index, term }: SnapshotMark,
  data: Uint8Array | undefined,
  member: MemberRecord,
): Snapshot {
  const { id, peerUrls } = member;
  const store = objectOf(parseJson(data?.length ? utf8Decode(data) : memberStoreJson([member])));
  const cluster = ['Root', 'Children', '0', 'Children'].reduce((node, name) => objectOf(node[name]), store);
  const path = `/0/members/${formatId(id)}`;
  const raftAttributes = v2Node(`${path}/raftAttributes`, 1, formatJson({ peerURLs: peerUrls }), null);
  const members = v2Node('/0/members', 1, '', { [formatId(id)]: v2Node(path, 1, '', { raftAttributes }) });
  Object.assign(cluster, { members, removed_members: undefined });
  const confState = { voters: [id], learners: [], voters_outgoing: [], learners_next: [] };
  return { index, term, confState, data: utf8Encode(formatJson(store)) };
}
