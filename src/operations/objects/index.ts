/** objects/: selects Kubernetes objects in a cluster or snapshot, and makes manifests that restore them. Only reads. */
export { clusterUid } from './cluster-uid.ts';
export { firstKeysOf, storedRelease } from './release.ts';
export { buildManifests, type Built, manifestRanges, type Manifests } from './manifests.ts';
export { type DeletedObjects, findDeletedNamespace, findDeletedObjects, orUnreadable } from './deleted.ts';
export { type ClaimedVolume, claimedVolumeOf } from './volumes.ts';
export { isSelectedBy, type Selection, selectObjects } from './select.ts';
export { type KeyFilter, keyFilterOf } from './key-filter.ts';
