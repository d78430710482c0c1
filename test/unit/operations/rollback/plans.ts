import {
  parseRevisions,
  planRollback,
  type RollbackOptions,
  type RollbackTarget,
} from '../../../../src/operations/rollback/index.ts';
import { preflight, type PreflightDependencies } from '../../../../src/operations/guarded-writer/index.ts';
import { ALL } from '../history/fake-store.ts';
import type { WatchedStore } from './store.ts';

export const to = (revision: bigint): RollbackTarget => ({ kind: 'revision', revision });
export const undo = (list: bigint | string): RollbackTarget => ({
  kind: 'undo',
  revisions: parseRevisions(String(list)),
});
export const defaults = { range: ALL, dropExpiredLeases: false, allowVolumeDeletion: false, encryption: undefined };
export const plan = (store: WatchedStore, target: RollbackTarget, more: Partial<RollbackOptions> = {}) =>
  planRollback({ access: store.access() }, { ...defaults, target, ...more });
export const key = (name: string) => Buffer.from(name);

export const checkRollback = (
  deps: Omit<PreflightDependencies, 'onWarning'>,
  { store, changes }: Awaited<ReturnType<typeof planRollback>>,
) => preflight({ ...deps, onWarning: () => undefined }, store, changes);
