/** While a restore goes from host to host, the restored members and the others are two clusters. */
import { etcdctl, etcdutl } from '../../../base/index.ts';
import { initialCluster, valueOf } from '../../../host/machine/facts/index.ts';
import type { Situation } from '../evidence/node/situation.ts';
import { command, type Fix, inline, phrase, stop, variant } from '../fix.ts';
import type { Clearance } from './give-up.ts';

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

/** The snapshot of a host that has run alone lists only that host, so the restore has to name every member. */
export function restoreAsOneCluster({ compare }: Clearance, { node: { settings, data } }: Situation): Fix {
  const peer = initialCluster(settings).map(({ name, url }) => `${name}=${url}`);
  const own = valueOf(settings, 'name');
  if (own !== undefined && !peer.some((entry) => entry.startsWith(`${own}=`)))
    return phrase`${compare}; then make each host's --name match its entry in --initial-cluster, restart etcd, and run doctor again`;
  const restore = etcdutl`snapshot restore FILE --as=${own ?? 'NAME'} --data-dir=${data?.path ?? 'DATA-DIR'} ${{ walDir: data?.walDir, peer }} --replace`;
  return phrase`${compare}; then copy the snapshot that you want to every host, and ${stop('stop etcd on all of them')}. ${{ kind: 'restore', text: 'Restore it here' }} with --peer=NAME=URL for each host, which prints the remaining steps: ${command(restore, 'data')}`;
}
