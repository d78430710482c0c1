import { formatDuration, formatSize } from '../../base/index.ts';
import type { KvHash, SnapshotStatus } from '../../offline/snapshot/index.ts';
import type { Member, MemberListResponse } from '../../protocol/wire/index.ts';
import type { EndpointHashKv, EndpointHealth } from './endpoints.ts';
import { hex } from './text.ts';

/** A list with column titles. `table` draws it as a table, and `simple` joins the cells of each row. */
export interface Rows {
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

export const memberRows = (response: MemberListResponse): Rows => ({
  head: ['ID', 'STATUS', 'NAME', 'PEER ADDRS', 'CLIENT ADDRS', 'IS LEARNER'],
  rows: response.members.map(memberRow),
});

const memberRow = (member: Member): string[] => [
  hex(member.ID),
  member.name === '' ? 'unstarted' : 'started',
  member.name,
  member.peerURLs.join(','),
  member.clientURLs.join(','),
  String(member.isLearner),
];

export const healthRows = (list: readonly EndpointHealth[]): Rows => ({
  head: ['ENDPOINT', 'HEALTH', 'TOOK', 'ERROR'],
  rows: list.map((entry) => [entry.endpoint, String(entry.health), tookText(entry), entry.summary ?? entry.error]),
});

/** Formats the duration of the check, e.g. `3.116034ms`. Empty if the client could not be created. */
export const tookText = ({ tookNs }: EndpointHealth): string => (tookNs === undefined ? '' : formatDuration(tookNs));

/** Has a column for errors only if an endpoint failed. */
export function hashKvRows(list: readonly EndpointHashKv[]): Rows {
  const hasFailures = list.some(({ failure }) => failure !== undefined);
  return {
    head: ['ENDPOINT', 'HASH', 'HASH REVISION', ...(hasFailures ? ['ERRORS'] : [])],
    rows: list.map((entry) => {
      const cells =
        entry.failure === undefined ? [entry.hashKv.hash, entry.hashKv.hash_revision, ''] : ['', '', entry.failure];
      return [entry.endpoint, ...cells.slice(0, hasFailures ? 3 : 2).map(String)];
    }),
  };
}

export const snapshotRows = ({ hash, revision, liveKeys, totalSize, version }: SnapshotStatus): Rows => ({
  head: ['HASH', 'REVISION', 'TOTAL KEYS', 'TOTAL SIZE', 'VERSION'],
  rows: [[hash.toString(16), String(revision), String(liveKeys), formatSize(BigInt(totalSize)), version]],
});

export const offlineHashRows = ({ hash, hashRevision, compactRevision }: KvHash): Rows => ({
  head: ['HASH', 'HASH REVISION', 'COMPACT REVISION'],
  rows: [[String(hash), String(hashRevision), String(compactRevision)]],
});
