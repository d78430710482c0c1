import { formatJson, type JsonInput } from '../../base/go/json.ts';
import { assert } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { type MemberRecord, type V2Node, v2Node } from '../../storage/schema/index.ts';

/** The number of events that the history of etcd's v2 store can hold. */
const HISTORY_CAPACITY = 1000;

/**
 * Returns the content of a .snap file: etcd's v2 store, which only contains the members. etcd before 3.7 needs this
 * file to start.
 */
export function memberStoreJson(members: readonly MemberRecord[]): string {
  assert(members.length > 0 && members.length < HISTORY_CAPACITY, `a cluster of ${members.length} members`);
  const created = members.map(({ id, peerUrls }, i) => ({
    id: formatId(id),
    path: `/0/members/${formatId(id)}`,
    attributes: formatJson({ peerURLs: peerUrls }),
    index: i + 1,
  }));
  const memberNodes = created.map(({ id, path, attributes, index }): [string, V2Node] => {
    const leaf = v2Node(`${path}/raftAttributes`, index, attributes, null);
    return [id, v2Node(path, index, '', { raftAttributes: leaf })];
  });
  const events = created.map(({ path, attributes, index }) => ({
    action: 'create',
    node: { key: `${path}/raftAttributes`, value: attributes, modifiedIndex: index, createdIndex: index },
  }));
  const unused = Array.from({ length: HISTORY_CAPACITY - events.length }, () => null);
  const queue = { Events: [...events, ...unused], Size: events.length, Front: 0, Back: events.length };
  return formatJson({
    Root: v2Node('/', 0, '', {
      0: v2Node('/0', 0, '', { members: v2Node('/0/members', 1, '', Object.fromEntries(memberNodes)) }),
      1: v2Node('/1', 0, '', {}),
    }),
    WatcherHub: {
      EventHistory: {
        Queue: { ...queue, Capacity: HISTORY_CAPACITY },
        StartIndex: 1,
        LastIndex: events.length,
      },
    },
    CurrentIndex: events.length,
    Stats: stats(events.length),
    CurrentVersion: 2,
  });
}

/** The statistics that etcd writes: one failed read of the empty store, and one creation per member. */
function stats(created: number): JsonInput {
  return {
    getsSuccess: 0,
    getsFail: 1,
    setsSuccess: 0,
    setsFail: 0,
    deleteSuccess: 0,
    deleteFail: 0,
    updateSuccess: 0,
    updateFail: 0,
    createSuccess: created,
    createFail: 0,
    compareAndSwapSuccess: 0,
    compareAndSwapFail: 0,
    compareAndDeleteSuccess: 0,
    compareAndDeleteFail: 0,
    expireCount: 0,
    watchers: 0,
  };
}
