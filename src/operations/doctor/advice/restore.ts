/** While a restore goes from host to host, the restored members and the others are two clusters. */
import { etcdctl } from '../../../base/index.ts';
import { type Fix, inline, phrase, variant } from '../fix.ts';

export const PARTIAL_RESTORE = 'a restore from a snapshot has reached only some of the members';

const FINISH_RESTORE = variant(
  'keep the restored data, and restore the same snapshot on the remaining members with --replace, which keeps their old data and its later writes',
  'screen',
  'finish it with the same snapshot and --replace',
);

/** Puts the harmless cause before a fix that sets a member's data aside. */
export const unlessRestoring = (fix: Fix): Fix =>
  phrase`if a restore is under way, ${FINISH_RESTORE}. Otherwise, ${fix}`;

/** Each snapshot file gives the members that are restored from it another cluster ID. */
export const restoreOneFile = (): Fix =>
  phrase`keep the data directories. Choose one snapshot file, usually the file with the highest revision, and ${{ kind: 'restore', text: 'restore that same file on every member' }}, as ${inline(etcdctl`help recovery`)} describes`;
