import type { ListEntry } from '../../operations/list/index.ts';
import type { KeyGroup } from '../../offline/snapshot/index.ts';

/** A line of `ls` or `snapshot ls`. Size and revision are known only where all keys are read. */
export type ListedGroup = ListEntry & Partial<Pick<KeyGroup, 'bytes' | 'modRevision'>>;
