import { Deadline, etcdctl, hint, type Message, quote, rawText, warning } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { PastReader, storeOn } from '../history/index.ts';
import { align, differences } from './align.ts';
import type { Checkpoint, CheckpointFile } from './checkpoint.ts';
import { checkKeys, findSetback, historyChanged, isCopyOf } from './continuity.ts';
import { gathered } from './gather.ts';
import { Ownership } from './ownership.ts';
import type { PendingWrites } from './pending-writes.ts';
import { type Observation, observe, setback } from './position.ts';
import { checkRoom } from './room.ts';
import type { SideName } from './side.ts';
import type { Mirror } from './types.ts';
import { applyUpdate, watchSource } from './updates.ts';

/** How often an idle mirror checks both clusters. */
const CHECK_INTERVAL_MS = 2000;
/** Saving the checkpoint costs more than writing a change, and the pending writes cover the time in between. */
const SAVE_INTERVAL_MS = 1000;

const SIDES = ['source', 'destination'] as const;

type Observations = Record<SideName, Observation>;
type Copied = Pick<Checkpoint, 'revision' | 'destRevision'>;

/**
 * One run of a mirror that has a checkpoint. It starts by checking that neither cluster was restored, and lasts until a
 * connection is lost.
 */
export class Session {
  readonly #mirror: Mirror;
  readonly #file: CheckpointFile;
  readonly #pending: PendingWrites;
  readonly #ownership: Ownership;
  readonly #seen: Observations;
  #copied: Copied;
  /** A state in which both clusters were equal, and that the checkpoint lacks. Undefined while changes are applied. */
  #unsaved: Copied | undefined;
  #nextSave = Deadline.after(0);

  private constructor(mirror: Mirror, file: CheckpointFile, pending: PendingWrites, seen: Observations) {
    this.#ownership = new Ownership(mirror.destination, pending);
    this.#mirror = { ...mirror, ownership: this.#ownership };
    this.#file = file;
    this.#pending = pending;
    this.#seen = seen;
    this.#copied = { revision: 0n, destRevision: seen.destination.revision };
  }

  static async open(mirror: Mirror, file: CheckpointFile, pending: PendingWrites): Promise<Session> {
    pending.noteLateWrites();
    return new Session(mirror, file, pending, {
      source: await observe(mirror.source),
      destination: await observe(mirror.destination),
    });
  }

  /**
   * Checks that the destination may be changed. Returns true if the mirror can go on applying the source's changes, and
   * false if `align` must first make the destination equal to the source.
   * @throws OperationError `invalid-checkpoint`, `not-empty`, `history-changed`
   */
  async check(resync: boolean, onWarning: (message: Message) => void): Promise<boolean> {
    const mirror = this.#mirror;
    // Even with `resync`, a checkpoint file that belongs to a mirror of other prefixes is not overwritten.
    const checkpoint = this.#file.read(resync ? this.#prefixes() : this.#identity());
    this.#ownership.overwrites = resync;
    if (resync) return false;
    const isEmpty = (await mirror.destination.count()) === 0n;
    if (checkpoint === undefined) {
      if (isEmpty) return false;
      throw new OperationError('not-empty', 'the destination has keys already: nothing was copied', {
        details: [
          'there is no checkpoint yet, and a mirror with a checkpoint deletes the keys that the source does not have',
          hint`give a --dest-prefix=PREFIX without keys, or --resync to let the mirror delete and replace them`,
        ],
      });
    }
    if (await isCopyOf(mirror, checkpoint.revision)) {
      this.#saveEqual(checkpoint.revision);
      return true;
    }
    for (const side of SIDES)
      if (setback(checkpoint[side], this.#seen[side])) this.#seen[side] = await observe(mirror[side], checkpoint[side]);
    const evidence = findSetback(checkpoint, this.#seen);
    if (isEmpty) {
      if (evidence !== undefined)
        onWarning(warning`${evidence}; the destination is empty, so all keys are copied again`);
      return false;
    }
    if (evidence !== undefined) throw historyChanged(evidence);
    await checkKeys(mirror, checkpoint);
    this.#copied = checkpoint;
    return false;
  }

  /**
   * Whether the source can send the changes since the checkpoint without stalling its other clients. After a long pause,
   * comparing the keys costs the source much less.
   */
  isGentleToFollow(access: ClusterAccess): Promise<boolean> {
    const { source } = this.#mirror;
    const { range } = source;
    return source.call(async (client) => {
      const reader = new PastReader(await storeOn(client, access, range), {});
      return reader.isGentleToWatch({ range, start: this.#copied.revision + 1n });
    });
  }

  /** Makes the destination equal to the source. @throws OperationError `empty-source` */
  async align(): Promise<void> {
    const { source, destination } = this.#mirror;
    await this.#pending.shorten(destination);
    const guard = this.#ownership.overwrites ? undefined : this.#pending.guard(this.#copied);
    // The guard also runs during the copy. This pass makes the mirror stop before its first write.
    if (guard && destination.revision > (this.#copied.destRevision ?? Infinity))
      for await (const _ of differences(this.#mirror, await source.read(), guard));
    await checkRoom(this.#mirror, async () => differences(this.#mirror, await source.read()));
    const originals = await source.read();
    if (this.#ownership.overwrites && originals.count === 0n) await refuseEmptying(this.#mirror);
    await this.#checkPositions();
    // Save the checkpoint before copying. It records that copying has begun in case the run is killed, and saving it
    // detects a full disk early.
    this.#save(this.#copied);
    await align(this.#mirror, originals, guard);
    await this.#checkPositions();
    this.#saveEqual(originals.revision);
    this.#ownership.overwrites = false;
  }

  /** Applies the changes of the source. Returns when both clusters have to be checked for a restore again. */
  async follow(): Promise<void> {
    const mirror = this.#mirror;
    if (this.#ownership.isFull) return;
    this.#ownership.isFollowing = true;
    const stop = new AbortController();
    const end = (): void => stop.abort();
    // The monitor's error is dropped here. If the problem persists, the next session reports it.
    this.#monitor(stop.signal).then(end, end);
    const updates = watchSource(mirror, this.#copied.revision + 1n, {
      yieldResumed: true,
      checksStart: true,
      // The client would resume the watch at its last event, however many revisions ago that was.
      onConnection: (isConnected) => (isConnected ? undefined : end()),
      signal: stop.signal,
    });
    try {
      for await (const update of mirror.gatherMs ? gathered(updates, () => mirror.sleep(mirror.gatherMs)) : updates) {
        if (update.created || update.compactRevision > 0n) return;
        if (update.events.length > 0) this.#unsaved = undefined;
        const revision = await applyUpdate(mirror, update);
        if (revision !== undefined) this.#unsaved = { revision, destRevision: mirror.destination.revision };
        if (this.#nextSave.hasPassed) this.#saveProgress();
        if (this.#ownership.isFull) return;
      }
    } finally {
      end();
      this.#saveProgress();
    }
  }

  /**
   * Throws when a cluster has gone back to an earlier state or stops answering. A watch would reveal neither problem.
   */
  async #monitor(signal: AbortSignal): Promise<void> {
    for (;;) {
      await this.#mirror.sleep(CHECK_INTERVAL_MS, signal);
      if (signal.aborted) return;
      this.#saveProgress();
      await this.#checkPositions();
    }
  }

  /** @throws OperationError `history-changed` if a cluster has gone back to an earlier state during this session */
  async #checkPositions(): Promise<void> {
    for (const side of SIDES) {
      const now = await observe(this.#mirror[side], this.#seen[side]);
      const problem = setback(this.#seen[side], now);
      if (problem !== undefined) throw historyChanged(`the ${side} ${problem}`);
      this.#seen[side] = now;
    }
  }

  /** Records that the destination is now equal to a revision of the source. */
  #saveEqual(revision: bigint, destRevision = this.#mirror.destination.revision): void {
    this.#save({ revision, destRevision });
    this.#ownership.settle();
  }

  #saveProgress(): void {
    if (this.#unsaved === undefined) return;
    this.#saveEqual(this.#unsaved.revision, this.#unsaved.destRevision);
    this.#unsaved = undefined;
    this.#nextSave = Deadline.after(SAVE_INTERVAL_MS);
  }

  #save(copied: Copied): void {
    const position = (side: SideName) => ({ ...this.#seen[side], revision: this.#mirror[side].revision });
    this.#file.write(this.#identity(), { ...copied, source: position('source'), destination: position('destination') });
    this.#copied = copied;
  }

  #identity() {
    const { source, destination } = this.#seen;
    return {
      source: source.clusterId.toString(16),
      destination: destination.clusterId.toString(16),
      ...this.#prefixes(),
    };
  }

  #prefixes() {
    const { source, destination } = this.#mirror;
    return { prefix: source.range.key.toHex(), dest_prefix: destination.range.key.toHex() };
  }
}

/** A source without keys is more often a wrong prefix, or a wiped cluster, than a wish to delete the only copy. */
async function refuseEmptying({ source, destination, forDestination }: Mirror): Promise<void> {
  const count = await destination.count();
  if (count === 0n) return;
  const deletion = forDestination(etcdctl`del ${{ prefix: true }} ${rawText(destination.prefix)}`);
  throw new OperationError(
    'empty-source',
    `the source has no key with the prefix ${quote(source.prefix)}: nothing was deleted`,
    {
      details: [
        `--resync would delete all keys of the destination (${count}), which may be their only copy`,
        hint`check the source and its prefix. If the destination is meant to be empty: ${deletion}`,
      ],
    },
  );
}
