/**
 * mirror/: copies keys to another cluster and follows their changes. With a checkpoint it also deletes keys, but only
 * if both clusters continue the history that the checkpoint records.
 */
export { runMirror } from './mirror.ts';
export { SideError } from './side.ts';
export type { MirrorOptions, MirrorProgress } from './types.ts';
