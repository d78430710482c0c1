/** object-guards/: refuses writes after which Kubernetes would lose data. `many-keys` runs them. */
export { type Change, changeOf, changePacking, type Version } from './change.ts';
export type { GuardOptions } from './guard.ts';
export { type DeletedObject, type Deletions, type Origin, TerminatingError } from './terminating.ts';
export { protectVolumes, rootOf } from './volumes.ts';
