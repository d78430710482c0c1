import { notLocked } from '../../base/files/file-lock.ts';
import { explained, prefixRange, warning } from '../../base/index.ts';
import { isCompacted } from '../../client/pages/pages.ts';
import { OperationError } from '../../base/operation-error.ts';
import { BacklogSpace } from '../backlog/backlog.ts';
import { receiveAhead } from '../backlog/receive-ahead.ts';
import { isFromLearner } from '../cluster/index.ts';
import { connectToCurrent, isTransient } from '../keys/index.ts';
import { admitMirror, admitResync } from './admit.ts';
import { CheckpointFile } from './checkpoint.ts';
import { changesCompacted, deletionsCompacted, RESYNC_HINT, MAX_ATTEMPTS, retryIfCompacted } from './compaction.ts';
import { FirstCopy } from './first-copy.ts';
import { PendingWrites } from './pending-writes.ts';
import { sourceRestored } from './position.ts';
import { checkedRename } from './rename.ts';
import { Session } from './session.ts';
import { Side, SideError, type SideName, withSideLabel } from './side.ts';
import type { Mirror, MirrorDependencies, MirrorOptions } from './types.ts';
import { applyUpdate, watchSource } from './updates.ts';

const RETRY_MS = 1000;

/**
 * Runs a mirror. It runs forever unless `once` is set.
 * @throws SideError, OperationError, FileError
 */
export async function runMirror(dependencies: MirrorDependencies, options: MirrorOptions): Promise<void> {
  if (options.checkpoint !== undefined) return runWithCheckpoint(dependencies, options, options.checkpoint);
  const mirror = await connect(dependencies, options);
  if (options.revision > 1n) return follow(mirror, options.revision, { isGiven: true });
  // Go's own mirror passes no guard.
  if (options.once) await admitMirror(dependencies, mirror, options);
  using copy = new FirstCopy(mirror, dependencies.spool);
  const revision = await copy.run();
  if (!options.once) return await follow(mirror, revision + 1n, { copy });
  copy.warnAboutLocks();
  await copy.warnAboutOtherKeys();
}

interface Following {
  /** The first copy. It catches up if the changes that were made while it ran are already compacted. */
  readonly copy?: FirstCopy;
  readonly attempt?: number;
  /** Whether the user has given the first revision. The mirror then goes on although that revision may lack its deletions. */
  readonly isGiven?: boolean;
}

/** Applies the changes of the source from a revision on. */
async function follow(mirror: Mirror, startRevision: bigint, following: Following = {}): Promise<never> {
  const { copy, attempt = 1, isGiven = false } = following;
  let canCatchUp = attempt < MAX_ATTEMPTS;
  const warn = (revision: bigint): void => mirror.onWarning(explained(deletionsCompacted(revision), [RESYNC_HINT]));
  const options = { checksStart: true, onCompactedStart: isGiven ? warn : undefined, tracksProgress: true };
  const updates = watchSource(mirror, startRevision, options);
  for await (const update of receiveAhead(updates, mirror.backlogSpace, mirror.onWarning)) {
    if (update.isRestored) throw sourceRestored(update.cancelReason);
    if (update.compactRevision > 0n) {
      if (copy !== undefined && canCatchUp)
        return follow(mirror, (await copy.catchUp()) + 1n, { copy, attempt: attempt + 1 });
      throw changesCompacted(update.error?.message ?? update.cancelReason);
    }
    // The first copy does not know the keys that the watch writes.
    if ((await applyUpdate(mirror, update)) !== undefined) canCatchUp = false;
  }
  throw new OperationError('watch-ended', 'the watch of the source has ended');
}

async function runWithCheckpoint(
  dependencies: MirrorDependencies,
  options: MirrorOptions,
  path: string,
): Promise<void> {
  const { files, sleep, onWarning } = dependencies;
  const file = new CheckpointFile(files, path);
  const pending = new PendingWrites(files, path);
  const unsettled = new Set<string>();
  let { resync } = options;
  let lock: ReturnType<MirrorDependencies['tryLock']>;
  let lastWarning: string | undefined;
  const runSession = async (): Promise<void> => {
    const mirror = { ...(await connect(dependencies, options)), unsettled };
    lock ??= lockCheckpoint(dependencies, path);
    if (files.stat(path) === undefined) await admitMirror(dependencies, mirror, options);
    if (resync) await admitResync(dependencies, mirror, options);
    const session = await Session.open(mirror, file, pending);
    const canFollow = await session.check(resync, onWarning);
    // --resync applies only once: the user agreed to overwrite the clusters as they are now, not after a later restore.
    resync = false;
    if (options.once || !canFollow || !(await session.isGentleToFollow(dependencies.source))) await session.align();
    lastWarning = undefined;
    if (!options.once) await session.follow();
  };
  try {
    if (options.once) return await retryIfCompacted(runSession);
    for (;;) {
      const failure = await runSession().catch(throwUnlessTemporary);
      if (!failure) continue;
      const outage = warning`a request to the ${failure.side} failed, still trying: ${failure.cause.summary()}`;
      if (outage.text !== lastWarning) onWarning(outage);
      lastWarning = outage.text;
      await sleep(RETRY_MS);
    }
  } finally {
    pending.close();
    lock?.release();
  }
}

function throwUnlessTemporary(error: unknown): SideError {
  if (!(error instanceof SideError)) throw error;
  // A load balancer may lead to a learner until the learner is promoted.
  if (isTransient(error.cause) || isCompacted(error.cause) || isFromLearner(error.cause)) return error;
  throw error;
}

/**
 * Prevents two mirrors from running at once, because the slower mirror would overwrite newer values. The lock is a
 * separate file, because the checkpoint file gets replaced.
 */
function lockCheckpoint({ files, tryLock, onWarning }: MirrorDependencies, path: string): ReturnType<typeof tryLock> {
  const lockPath = `${path}.lock`;
  files.open(lockPath, 'replace').close();
  const lock = tryLock(lockPath);
  if (lock === undefined) throw new OperationError('locked', `another mirror is using the checkpoint ${path}`);
  if (!lock.held) onWarning(notLocked(`the checkpoint ${path}`, 'a second mirror that uses it would go unnoticed'));
  return lock;
}

async function connect(dependencies: MirrorDependencies, options: MirrorOptions): Promise<Mirror> {
  const { spool, progress, sleep, gatherMs, onWarning, forDestination } = dependencies;
  const hasCheckpoint = options.checkpoint !== undefined;
  // As in Go's etcdctl, a mirror without `--once` or a checkpoint uses all endpoints, and each request waits until its
  // cluster can be reached.
  const isPlain = !options.once && !hasCheckpoint;
  const open = async (name: SideName, prefix: Uint8Array): Promise<Side> => {
    const access = dependencies[name];
    const client = await withSideLabel(
      name,
      isPlain ? access.client() : connectToCurrent(access, prefixRange(prefix).key, onWarning),
    );
    return new Side(name, { access, client, prefix, spool, bounds: () => (isPlain ? {} : access.freshBounds()) });
  };
  const destination = await open('destination', options.destPrefix);
  const source = await open('source', options.prefix);
  const mapping = await checkedRename(source, destination, hasCheckpoint);
  const quota = { access: dependencies.destination, inspector: dependencies.destinationInspector };
  const kind = { isPlain, isOnce: options.once, maxTxnOps: options.maxTxnOps, gatherMs };
  const backlogSpace = new BacklogSpace(spool.space);
  return { source, destination, quota, ...kind, ...mapping, backlogSpace, progress, sleep, onWarning, forDestination };
}
