/**
 * rollback/: brings a range of keys back to an earlier state with ordinary writes. `planRollback` only reads.
 * `applyRollback` writes a key only if it is unchanged since the plan. A new plan
 * continues an interrupted rollback.
 */
export { applyRollback, type RollbackResult } from './apply.ts';
export { changeKind, inKeyOrder } from './changes.ts';
export { planRollback, type RollbackOptions, type RollbackPlan } from './plan.ts';
export { formatRevisions, joinRevisions, parseRevisions, type Revisions, revisionsOf, spanOf } from './revisions.ts';
export { commonScope, narrowScopes, undoScopes } from './undo-scopes.ts';
export type { Past, RollbackTarget } from './targets.ts';
export { type DeletedObject, type Deletions, TerminatingError } from '../object-guards/index.ts';
