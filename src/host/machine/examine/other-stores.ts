/** Looks for a member's data outside the directory from which this node's member starts. */
import { statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { attempt } from '../../../base/index.ts';
import { accessProblem } from '../../../offline/snapshot/index.ts';
import { dataDirPaths, hasStoredKeys, readStoredIdentity, readStoredMembers } from '../../../offline/rescue/index.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import { givenValueOf, initialCluster, type OtherStore, type RunDirectories, valueOf } from '../facts/index.ts';
import { below, isSameFile, isWithin } from '../files/node-root.ts';
import type { LocalMember } from '../member/local-member.ts';
import { unmountedData } from './container.ts';
import { lockHolderOf, pathsIn } from './data-directory.ts';

const hasLog = (walDir: string): boolean => pathsIn(walDir).some((path) => path.endsWith('.wal'));

export async function otherStores(local: LocalMember, next: MemberDefinition, lastRun: RunDirectories | undefined) {
  const { dataDir: lastDataDir, walDir: lastWalDir } = lastRun ?? {};
  const { root, running, user } = local;
  const unmounted = unmountedData(local);
  const given = unmounted?.path ?? givenValueOf(next, 'data-dir');
  const onNode = given?.startsWith('/') ? attempt(() => below(root, given)) : undefined;
  const last = lastDataDir === undefined ? undefined : attempt(() => next.pathOf(lastDataDir));
  const home = unmounted ? onNode : next.dataDir;
  const [children, siblings] = home === undefined ? [[], []] : [pathsIn(home), pathsIn(dirname(home))];
  // A folder `member` may have been renamed, or may lie beside the data directory.
  const bare = [...children, ...siblings.filter((path) => basename(path) === 'member')];
  const named = [onNode, running?.dataDir, last].flatMap((path) => (path ? join(path, 'member') : []));
  const nearby = [...[...children, ...siblings].map((path) => join(path, 'member')), ...bare];
  // A restore without --data-dir writes into the working directory.
  const here = pathsIn(attempt(resolve) ?? '').flatMap((path) => (isWithin(path, root) ? join(path, 'member') : []));
  // Without a volume, the path in the definition does not lead to the node's folder of that name.
  const own = unmounted ? unmounted.isInUse && local.definition?.dataDir : next.dataDir;
  const present = own ? dataDirPaths(own, next.walDir) : undefined;
  // A database whose log is elsewhere is not the store of the next start.
  const isWhole = present && (unmounted || hasLog(present.walDir));
  const taken = [isWhole && own, ...local.otherDataDirs].flatMap((path) => (path ? join(path, 'member') : []));
  const stores: OtherStore[] = [];
  for (const memberDir of [...named, ...nearby, ...here]) {
    const stats = attempt(() => statSync(join(memberDir, 'snap/db')));
    if (!stats?.isFile() || taken.some((path) => isSameFile(path, memberDir))) continue;
    taken.push(memberDir);
    const isIn = (folder: string | undefined) => folder !== undefined && isSameFile(join(folder, 'member'), memberDir);
    const walFlag = running && isIn(running.dataDir) ? givenValueOf(running, 'wal-dir') : isIn(last) && lastWalDir;
    const store = withLog(next, memberDir, walFlag || undefined);
    if (!(await isUnusedStore(local, next, store).catch(() => false))) continue;
    const path = basename(memberDir) === 'member' ? dirname(memberDir) : memberDir;
    // etcd's user can seldom reach the working directory, which is often root's home.
    const mustMove = path === memberDir || isWithin(path, `${root}/proc`) || ![...named, ...nearby].includes(memberDir);
    const dataDir = mustMove ? undefined : path.slice(root.length);
    // A store that was copied or restored from this store has the younger file.
    const isNewer =
      isIn(last) && Number(attempt(() => statSync(present?.database ?? '').birthtimeMs)) < stats.birthtimeMs;
    const accessCommand = user && attempt(() => accessProblem(nodeFiles, store.paths, user))?.command;
    const { size: bytes, mtime: changedAt } = stats;
    stores.push({ ...store, path, memberDir, dataDir, bytes, changedAt, isNewer, accessCommand });
  }
  // A restored folder that the definition names is older than the folder on which etcd has run until the edit.
  const rankOf = ({ memberDir }: OtherStore): number => named.toReversed().lastIndexOf(memberDir);
  return stores.toSorted((a, b) => rankOf(b) - rankOf(a) || b.changedAt.getTime() - a.changedAt.getTime());
}

/** Finds the log of a database. @param walFlag the `--wal-dir` with which etcd has run on that database */
function withLog(next: MemberDefinition, memberDir: string, walFlag: string | undefined) {
  const [snapDir, inner] = [join(memberDir, 'snap'), join(memberDir, 'wal')];
  const log = [walFlag && attempt(() => next.pathOf(walFlag)), inner].find((folder) => folder && hasLog(folder));
  const paths = { ...dataDirPaths(dirname(memberDir), log), memberDir, snapDir, database: join(snapDir, 'db') };
  const memberId = attempt(() => readStoredIdentity(nodeFiles, paths))?.memberId;
  return { paths, memberId, walDir: log && log !== inner ? walFlag : undefined, isLogLost: !log };
}

/** Whether a folder has keys, and belongs to no other member. Rejects if its database cannot be read. */
async function isUnusedStore(
  { root, running }: LocalMember,
  next: MemberDefinition,
  store: ReturnType<typeof withLog>,
) {
  const { paths, memberId: id } = store;
  next.files.check(paths.database);
  if (attempt(() => lockHolderOf(paths.database, below(root, '/proc'), running?.source ?? ''))) return false;
  if (!(await hasStoredKeys(nodeFiles, paths))) return false;
  // A peer on this host that is started by hand has no definition, and no process while it is stopped.
  const peers = initialCluster(next).filter(({ name }) => name !== valueOf(next, 'name'));
  const members = id && peers.length > 0 ? attempt(() => readStoredMembers(nodeFiles, paths, id).members) : [];
  return !members?.some(({ ID, peerURLs }) => ID === id && peers.some(({ url }) => peerURLs.includes(url)));
}
