import { type Feature, supports } from '../protocol/wire/releases.ts';
import type { ClusterOptions } from './options.ts';

/** A minor release of etcd that a cluster can emulate. */
export type Series = NonNullable<ClusterOptions['emulatedVersion']>;

/** The RPCs that older releases lack, each with its feature name. Older servers answer them with Unimplemented. */
const METHODS: readonly (readonly [Feature, string])[] = [
  ['authStatus', '/etcdserverpb.Auth/AuthStatus'],
  ['downgrade', '/etcdserverpb.Maintenance/Downgrade'],
  ['rangeStream', '/etcdserverpb.KV/RangeStream'],
];

/**
 * The response fields that older releases lack, with their zero values. Protobuf does not send a field that is zero.
 */
const FIELDS: readonly (readonly [Feature, string, Readonly<Record<string, unknown>>])[] = [
  ['statusStorage', 'maintenance.status', { storageVersion: '', dbSizeQuota: 0n, downgradeInfo: undefined }],
  ['hashRevision', 'maintenance.hashKv', { hash_revision: 0n }],
  ['snapshotVersion', 'maintenance.snapshot', { version: '' }],
];

/** Returns the paths of the methods that servers of this release lack. */
export const methodsAfter = (series: Series): ReadonlySet<string> =>
  new Set(METHODS.flatMap(([feature, path]) => (supports(series, feature) ? [] : [path])));

/**
 * Clears the fields of a response that servers of this release do not send.
 * @param method such as `maintenance.status`
 */
export function responseOf(series: Series, method: string, response: unknown): unknown {
  const later = FIELDS.filter(([feature, of]) => of === method && !supports(series, feature));
  return later.length === 0 ? response : Object.assign({}, response, ...later.map(([, , none]) => none));
}
