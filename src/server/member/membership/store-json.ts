import { formatJson } from '../../../base/go/json.ts';
import { utf8Encode } from '../../../base/index.ts';
import { formatVersion, type MemberRecord, type V2Node, v2Node } from '../../../storage/schema/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import type { Roster } from './roster.ts';

/**
 * Encodes the data of a raft snapshot: the members and the cluster version, in the format of etcd's v2 store. etcd
 * before 3.7 reads the members from this data.
 */
export function membershipJson(roster: Roster): Uint8Array {
  const children: Record<string, V2Node> = { members: directory('/0/members', roster.members.map(memberNode)) };
  const removed = roster.removedIds.map((id): Entry => [formatId(id), leaf(`/0/removed_members/${formatId(id)}`, '')]);
  if (removed.length > 0) children['removed_members'] = directory('/0/removed_members', removed);
  if (roster.version) children['version'] = leaf('/0/version', formatVersion(roster.version));
  const root = directory('/', [
    ['0', directory('/0', Object.entries(children))],
    ['1', directory('/1', [])],
  ]);
  return utf8Encode(formatJson({ Root: root, CurrentIndex: 0, CurrentVersion: 2 }));
}

type Entry = readonly [name: string, node: V2Node];

function memberNode({ id, name, peerUrls, clientUrls, isLearner }: MemberRecord): Entry {
  const path = `/0/members/${formatId(id)}`;
  const raftAttributes = formatJson({ peerURLs: peerUrls, isLearner: isLearner || undefined });
  const attributes = formatJson({
    name: name || undefined,
    clientURLs: clientUrls.length > 0 ? clientUrls : undefined,
  });
  const leaves: Entry[] = [
    ['attributes', leaf(`${path}/attributes`, attributes)],
    ['raftAttributes', leaf(`${path}/raftAttributes`, raftAttributes)],
  ];
  return [formatId(id), directory(path, leaves)];
}

const leaf = (path: string, value: string): V2Node => v2Node(path, 0, value, null);

const directory = (path: string, children: readonly Entry[]): V2Node =>
  v2Node(path, 0, '', Object.fromEntries(children));
