import { createHash } from 'node:crypto';
import { formatJson } from '../../../base/go/json.ts';
import { advice, etcdctl, quote, shellWord } from '../../../base/index.ts';
import { compareText, formatPeerUrlMap, parsePeerUrls, type PeerUrlMap } from '../../../base/etcd/peer-urls.ts';
import type { Database } from '../../../storage/bbolt/index.ts';
import { supports } from '../../../protocol/wire/releases.ts';
import { SnapshotError } from '../errors.ts';
import { readClusterVersion, readMembers } from '../read/small-buckets.ts';

/** The members of a restored cluster, and the old cluster's members that it leaves out. */
export interface ChosenMembers {
  /** Sorted by name. */
  readonly voters: PeerUrlMap;
  /** Names of learners, which are not restored. */
  readonly learners: readonly string[];
  /**
   * Whether some of the voters may have left the cluster before the snapshot was taken. The database does not show
   * which voters those are.
   */
  readonly mayHaveFormer: boolean;
}

/**
 * Chooses the members of the new cluster: the voting members in the database, with changes of the form `name=url`. A
 * name without a URL leaves that member out. Members that never started have no name, so they are left out too.
 * @throws SnapshotError `argument` if there is no member `name`; TextError for an invalid URL
 */
export function chooseMembers(database: Database, changes: readonly string[], name: string): ChosenMembers {
  const records = readMembers(database);
  const changed = groupByName(changes.map(splitChange));
  const [unknown] =
    [...changed].find(([member, texts]) => texts.length === 0 && !records.some((record) => record.name === member)) ??
    [];
  if (unknown !== undefined) {
    throw new SnapshotError('argument', `--peer cannot leave out ${quote(unknown)}: the snapshot has no such member`);
  }
  const named = records.filter((record) => !record.isLearner && record.name !== '' && !changed.has(record.name));
  // The database may list the same member twice. A restore with another cluster token gives a member a new ID, and etcd
  // before 3.5 leaves the member's old record in the database.
  const kept = [
    ...new Map(named.map((record) => [formatJson([record.name, record.peerUrls.toSorted()]), record])).values(),
  ];
  const twice = kept.find((record, i) => kept.findIndex((other) => other.name === record.name) < i);
  if (twice !== undefined) {
    const known = kept.filter((record) => record.name === twice.name).map(({ peerUrls }) => quote(peerUrls.join(',')));
    throw new SnapshotError('argument', `the snapshot has several members named ${quote(twice.name)}`, {
      hint: `some may be former members; on every host, give the current peer URL (one of ${known.join(', ')}): --peer ${shellWord(`${twice.name}=URL`)}`,
    });
  }
  const urls = [...kept.map((record) => [record.name, record.peerUrls] as const), ...changed];
  const voters: PeerUrlMap = new Map(
    urls
      .filter(([, texts]) => texts.length > 0)
      .map(([member, texts]) => [member, parsePeerUrls(texts)] as const)
      .sort(([one], [other]) => compareText(one, other)),
  );
  const learners = records
    .filter((record) => record.isLearner && !voters.has(record.name))
    .map((record) => record.name);
  if (!voters.has(name)) throw unknownMember(name, voters, learners);
  const all = [...voters.values()].flat().map(({ text }) => text);
  const duplicate = all.find((url, i) => all.indexOf(url) < i);
  if (duplicate !== undefined) {
    throw new SnapshotError('argument', `the new cluster has the peer URL ${quote(duplicate)} twice`, {
      hint: 'change a member with --peer NAME=URL, or leave it out with --peer NAME=',
    });
  }
  const mayHaveFormer = kept.some((record) => record.name !== name) && !hasExactMembers(database);
  return { voters, learners, mayHaveFormer };
}

const hasExactMembers = (database: Database): boolean =>
  supports(readClusterVersion(database) ?? '', 'membersInDatabase');

/** Splits `name=url`. */
function splitChange(change: string): readonly [name: string, url: string] {
  const at = change.indexOf('=');
  if (at <= 0) throw new SnapshotError('argument', `--peer must have the form NAME=URL or NAME=, not: ${change}`);
  return [change.slice(0, at), change.slice(at + 1)];
}

/** Returns the URLs of each name. A name whose URLs are all empty gets an empty list. */
function groupByName(pairs: readonly (readonly [string, string])[]): Map<string, string[]> {
  const groups = new Map<string, string[]>();
  for (const [name, url] of pairs) groups.getOrInsert(name, []).push(...(url === '' ? [] : [url]));
  return groups;
}

function unknownMember(name: string, voters: PeerUrlMap, learners: readonly string[]): SnapshotError {
  if (learners.includes(name)) {
    return new SnapshotError('argument', `${name} is a learner, and only voting members are restored`, {
      hint: advice`add the learner again once the cluster is running: ${etcdctl`member add ${name} --learner --peer-urls=URL`}`,
    });
  }
  const names = [...voters.keys()].join(', ') || 'no named members';
  return new SnapshotError('argument', `the snapshot has no member ${quote(name)}; it has ${names}`, {
    hint: `--as takes one of these names; for a new member, add --peer=${name}=URL on every host`,
  });
}

/**
 * Computes the new cluster's token from everything that its members must agree on. Hosts that restore different
 * snapshots or member lists get different cluster ids, so their members reject each other.
 */
export function restoreToken(contentHash: Uint8Array, voters: PeerUrlMap, bumpRevision: bigint): string {
  const parts = [contentHash.toHex(), formatPeerUrlMap(voters), bumpRevision];
  return createHash('sha256').update(formatJson(parts)).digest('hex');
}
