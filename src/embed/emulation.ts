import { type Feature, supports } from '../protocol/wire/releases.ts';

/** The minor releases of etcd that a cluster can stand for. */
export const SERIES = ['3.4', '3.5', '3.6', '3.7'] as const;
export type Series = (typeof SERIES)[number];

/** Methods by their feature. Older servers answer Unimplemented. */
const METHODS: readonly (readonly [Feature, string])[] = [
  ['authStatus', '/etcdserverpb.Auth/AuthStatus'],
  ['downgrade', '/etcdserverpb.Maintenance/Downgrade'],
  ['rangeStream', '/etcdserverpb.KV/RangeStream'],
];

/** Fields of responses by their feature. Without a value they are not sent. */
const FIELDS: readonly (readonly [Feature, string, Readonly<Record<string, unknown>>])[] = [
  ['statusStorage', 'maintenance.status', { storageVersion: '', dbSizeQuota: 0n, downgradeInfo: undefined }],
  ['hashRevision', 'maintenance.hashKv', { hash_revision: 0n }],
  ['snapshotVersion', 'maintenance.snapshot', { version: '' }],
];

/** Returns the paths of the methods that servers of this release lack. */
export const methodsAfter = (series: Series): ReadonlySet<string> =>
  new Set(METHODS.flatMap(([feature, path]) => (supports(series, feature) ? [] : [path])));

/**
 * Removes from a member's response what servers of this release do not send.
 * @param method such as `maintenance.status`
 */
export function responseOf(series: Series, method: string, response: unknown): unknown {
  const later = FIELDS.filter(([feature, of]) => of === method && !supports(series, feature));
  return later.length === 0 ? response : Object.assign({}, response, ...later.map(([, , none]) => none));
}
