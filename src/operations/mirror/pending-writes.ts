/**
 * Tells the mirror's own writes from those of other clients. A mirror that is killed has written more than its
 * checkpoint says, so it first notes each put in the file `CHECKPOINT.pending`, as a line with a hash of key and value.
 */
import { createHash } from 'node:crypto';
import { readText } from '../../base/files/text-files.ts';
import { type FileSystem, quote, writeFully } from '../../base/index.ts';
import type { Guard } from './align.ts';
import type { Checkpoint } from './checkpoint.ts';
import { historyChanged } from './continuity.ts';
import type { Change } from './write.ts';

const hashOf = (key: Uint8Array, value: Uint8Array): string =>
  createHash('sha256').update(`${key.length}:`).update(key).update(value).digest('hex').slice(0, 16);

export class PendingWrites {
  readonly #files: FileSystem;
  readonly #path: string;

  constructor(files: FileSystem, checkpointPath: string) {
    this.#files = files;
    this.#path = `${checkpointPath}.pending`;
  }

  /** The file is not synced. If a power failure loses lines, the next run only refuses to go on. */
  add(changes: readonly Change[]): void {
    const lines = changes.map(({ key, value }) => (value ? `\n${hashOf(key, value)}` : '')).join('');
    const file = this.#files.open(this.#path, this.#files.stat(this.#path) ? 'update' : 'create');
    try {
      writeFully(file, Buffer.from(lines), file.size());
    } finally {
      file.close();
    }
  }

  /** Call this when the checkpoint covers all writes. */
  clear(): void {
    this.#files.open(this.#path, 'replace').close();
  }

  /** Returns a function that throws if another client has written a key of the destination since the checkpoint. */
  guard({ revision, destRevision }: Pick<Checkpoint, 'revision' | 'destRevision'>): Guard {
    const hashes = this.#files.stat(this.#path) && new Set(readText(this.#files, this.#path).split('\n'));
    return ({ key, original, copy }) => {
      if (copy === undefined || destRevision === undefined || copy.mod_revision <= destRevision) return;
      // Earlier releases had no such file. They may have written any key that the source has changed.
      const isOwn = hashes ? hashes.has(hashOf(key, copy.value)) : (original?.mod_revision ?? 0n) > revision;
      if (isOwn && copy.lease === 0n) return;
      throw historyChanged(
        `another client has written ${quote(key)} at the destination`,
        'the applications may have failed over',
      );
    };
  }
}
