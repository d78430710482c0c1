import type { JsonInput } from '../../base/go/json.ts';
import { formatSize } from '../../base/index.ts';
import type { StatusResponse } from '../../protocol/wire/index.ts';
import { supports } from '../../protocol/wire/releases.ts';
import { answered, type EndpointStatus } from './endpoints.ts';
import type { Rows } from './rows.ts';
import { hex } from './text.ts';

type Value = string | bigint | boolean | readonly string[] | null;

interface Column {
  readonly title: string;
  /** The value in JSON, or null if the member does not report it. */
  readonly value: (status: StatusResponse, list: readonly EndpointStatus[]) => Value;
  /** Formats a number for the other formats. */
  readonly text?: (value: bigint) => string;
}

const memberId = ({ header }: StatusResponse): bigint => header?.member_id ?? 0n;

export const hasSizeInUse = ({ dbSizeInUse, version }: StatusResponse): boolean =>
  dbSizeInUse !== 0n || supports(version, 'statusSizeInUse');

export const hasQuota = ({ dbSizeQuota, version }: StatusResponse): boolean =>
  dbSizeQuota !== 0n || supports(version, 'statusStorage');

const leads = (status: StatusResponse): boolean => status.leader !== 0n && status.leader === memberId(status);

/** Returns null for the leader itself, and if the leader is not among the endpoints that have answered. */
function entriesBehind(status: StatusResponse, list: readonly EndpointStatus[]): bigint | null {
  const leader = answered(list).find(
    ({ status: each }) =>
      leads(each) && each.header?.cluster_id === status.header?.cluster_id && each.raftTerm >= status.raftTerm,
  );
  if (leader === undefined || leads(status)) return null;
  // A member that answered after the leader can be ahead of the leader's figure.
  const behind = leader.status.raftIndex - (status.raftAppliedIndex || status.raftIndex);
  return behind > 0n ? behind : 0n;
}

function roleOf(entry: EndpointStatus): string {
  if (entry.failure !== undefined) return entry.isDown ? 'down' : 'unknown';
  if (entry.status.leader === 0n) return 'no leader';
  return leads(entry.status) ? 'leader' : entry.status.isLearner ? 'learner' : 'follower';
}

/** The columns of Go's `endpoint status` in the order of the table, by their names in `--columns`. */
const goColumns = {
  id: { title: 'ID', value: (status) => hex(memberId(status)) },
  version: { title: 'VERSION', value: (status) => status.version },
  'storage-version': { title: 'STORAGE VERSION', value: (status) => status.storageVersion || null },
  size: { title: 'DB SIZE', value: (status) => status.dbSize, text: formatSize },
  'in-use': {
    title: 'IN USE',
    value: (status) => (hasSizeInUse(status) ? status.dbSizeInUse : null),
    text: formatSize,
  },
  'not-in-use': {
    title: 'PERCENTAGE NOT IN USE',
    value: (status) => (hasSizeInUse(status) ? unusedPercentage(status) : null),
    text: (percentage) => `${percentage}%`,
  },
  quota: { title: 'QUOTA', value: (status) => (hasQuota(status) ? status.dbSizeQuota : null), text: formatSize },
  leader: { title: 'IS LEADER', value: (status) => status.leader === memberId(status) },
  learner: { title: 'IS LEARNER', value: (status) => status.isLearner },
  term: { title: 'RAFT TERM', value: (status) => status.raftTerm },
  index: { title: 'RAFT INDEX', value: (status) => status.raftIndex },
  applied: { title: 'RAFT APPLIED INDEX', value: (status) => status.raftAppliedIndex },
  errors: { title: 'ERRORS', value: (status) => status.errors },
  'downgrade-target': {
    title: 'DOWNGRADE TARGET VERSION',
    value: (status) => status.downgradeInfo?.targetVersion || null,
  },
  downgrade: { title: 'DOWNGRADE ENABLED', value: (status) => status.downgradeInfo?.enabled ?? false },
} as const satisfies Readonly<Record<string, Column>>;

const columns = {
  ...goColumns,
  'of-quota': {
    title: 'OF QUOTA',
    value: ({ dbSize, dbSizeQuota }) => (dbSizeQuota > 0n ? (dbSize * 100n) / dbSizeQuota : null),
    text: (percentage) => `${percentage}%`,
  },
  behind: { title: 'BEHIND', value: entriesBehind },
  revision: { title: 'REVISION', value: ({ header }) => header?.revision ?? null },
} as const satisfies Readonly<Record<string, Column>>;

/** The columns that can be filled even if the endpoint does not answer. */
const known = {
  endpoint: { title: 'ENDPOINT', value: ({ endpoint }: EndpointStatus) => endpoint },
  name: { title: 'NAME', value: ({ name }: EndpointStatus) => name ?? null },
  role: { title: 'ROLE', value: roleOf },
} as const;

/** A column that `--columns` can select. */
export type StatusColumn = keyof typeof known | keyof typeof columns;

const usual: readonly StatusColumn[] = ['endpoint', ...keysOf(goColumns)];
export const statusColumns: readonly StatusColumn[] = [...keysOf(known), ...keysOf(columns)];

/** For an endpoint that did not answer, only the endpoint, its name, its role and the error are filled in. */
export function statusRows(list: readonly EndpointStatus[], selected: readonly StatusColumn[] = usual): Rows {
  return {
    head: selected.map((column) => (isKnown(column) ? known[column] : columns[column]).title),
    rows: list.map((entry) => selected.map((column) => cellOf(entry, column, list))),
  };
}

/** Returns an object for each endpoint, whose fields have the names of the columns. */
export const statusObjects = (list: readonly EndpointStatus[], selected: readonly StatusColumn[]): JsonInput =>
  list.map((entry) => Object.fromEntries(selected.map((column) => [column, valueOf(entry, column, list)])));

function valueOf(entry: EndpointStatus, column: StatusColumn, list: readonly EndpointStatus[]): Value {
  if (isKnown(column)) return known[column].value(entry);
  if (entry.failure !== undefined) return column === 'errors' ? [entry.failure] : null;
  return columns[column].value(entry.status, list);
}

function cellOf(entry: EndpointStatus, column: StatusColumn, list: readonly EndpointStatus[]): string {
  const value = valueOf(entry, column, list);
  const { text = String }: Partial<Column> = isKnown(column) ? {} : columns[column];
  return typeof value === 'bigint' ? text(value) : [value ?? ''].flat().join(', ');
}

const isKnown = (column: StatusColumn): column is keyof typeof known => column in known;

// etcd rounds the used share down to whole per cent, so 99.9% in use is shown as 1% not in use.
const unusedPercentage = ({ dbSize, dbSizeInUse }: StatusResponse): bigint =>
  dbSize === 0n ? 0n : 100n - (dbSizeInUse * 100n) / dbSize;

function keysOf<Name extends string>(record: Readonly<Record<Name, unknown>>): Name[] {
  const names: Name[] = [];
  for (const key in record) names.push(key);
  return names;
}
