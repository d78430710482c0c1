/** Volumes and volume snapshots are bound by UID, and Kubernetes deletes their data if no object has that UID. */
import { objectAt, remove, textAt } from '../fields.ts';
import { type Draft, removeAnnotations } from './draft.ts';

export function resetVolume(draft: Draft): void {
  // The name and namespace stay, so that no other claim can take the volume.
  const claim = objectAt(draft.spec, 'claimRef');
  remove(claim, 'uid', 'resourceVersion');
  // `kubectl apply` keeps a field that the manifest omits.
  if (draft.rebind === true) Object.assign(claim, { uid: '', resourceVersion: '' });
  removeAnnotations(draft, 'pv.kubernetes.io/bound-by-controller');
  retain(draft, 'persistentVolumeReclaimPolicy');
}

/** The object may still exist, released and since set to Retain. Applying the old policy would delete its data. */
function retain({ spec, warnings }: Draft, field: string): void {
  const policy = textAt(spec, field);
  if (policy === '' || policy === 'Retain') return;
  spec[field] = 'Retain';
  warnings.push(`${field} is Retain instead of ${policy}; check that the data exists, and change it back once bound`);
}

export function resetClaim(draft: Draft): void {
  removeAnnotations(
    draft,
    'pv.kubernetes.io/bind-completed',
    'pv.kubernetes.io/bound-by-controller',
    'volume.kubernetes.io/selected-node',
    'volume.kubernetes.io/storage-provisioner',
    'volume.beta.kubernetes.io/storage-provisioner',
  );
}

/** With its original source, the driver would take a new snapshot under the old name. */
export function resetSnapshot({ stored, spec, warnings }: Draft): void {
  const content = textAt(stored, 'status', 'boundVolumeSnapshotContentName');
  if (content === '') return;
  spec['source'] = { volumeSnapshotContentName: content };
  warnings.push(`it is not ready until the VolumeSnapshotContent ${content} is restored too`);
}

export function resetSnapshotContent(draft: Draft): void {
  const snapshotHandle = textAt(draft.stored, 'status', 'snapshotHandle');
  if (snapshotHandle !== '') draft.spec['source'] = { snapshotHandle };
  remove(objectAt(draft.spec, 'volumeSnapshotRef'), 'uid', 'resourceVersion');
  removeAnnotations(draft, 'snapshot.storage.kubernetes.io/volumesnapshot-being-deleted');
  retain(draft, 'deletionPolicy');
}
