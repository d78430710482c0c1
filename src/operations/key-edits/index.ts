/**
 * key-edits/: everyday changes of keys: conditional writes, copies, moves, and the deletion of a list of keys. Every change
 * is a transaction that compares what was read, so no write of another client is overwritten unseen.
 */
export { type Condition, requireCondition, writeIf } from './condition.ts';
export { applyCopy, checkCopy, type CopyResult } from './copy.ts';
export { copyCommand, type CopyOptions, targetInFolder } from './copy-names.ts';
export { type CopyPlan, planCopy } from './copy-plan.ts';
export { deleteUnchanged, deletionPacking, type Deletion } from './delete.ts';
export { deleteSaved } from './delete-saved.ts';
export { readKey, writeKey } from './single-key.ts';
