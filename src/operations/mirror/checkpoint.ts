import { type JsonValue, parseJson } from '../../base/text/parse-json.ts';
import { formatJson } from '../../base/go/json.ts';
import { decodeSavedText, type FileSystem, hint, messageOf } from '../../base/index.ts';
import { readBytes, replacePrivateText } from '../../base/files/text-files.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { Position } from './position.ts';

/** Files of version 1 have no `version` field. They contain only the mirror's identity and `revision`. */
const FORMAT_VERSION = 2n;

/** What a mirror copies, and where to: cluster IDs and prefixes in hexadecimal. */
type MirrorIdentity = Readonly<Record<'source' | 'destination' | 'prefix' | 'dest_prefix', string>>;

export interface Checkpoint {
  /** The revision of the source that was completely copied; 0 if there is none yet. */
  readonly revision: bigint;
  /** The destination's revision at the time when it matched that source revision. Undefined in files of version 1. */
  readonly destRevision: bigint | undefined;
  /** The latest observed positions of the two clusters. */
  readonly source: Position;
  readonly destination: Position | undefined;
}

/** Hints that tell the user how to continue the mirror after the source or the destination was restored. */
export const CONTINUE_HINTS = [
  hint`to keep the data of both sides, mirror to another --dest-prefix with a new --checkpoint`,
  hint`to make the destination equal to the source, export its keys, then add --resync for one run`,
];

export class CheckpointFile {
  readonly #files: FileSystem;
  readonly #path: string;
  #isLinkDurable = false;

  constructor(files: FileSystem, path: string) {
    this.#files = files;
    this.#path = path;
  }

  /**
   * Returns undefined if there is no checkpoint file yet.
   * @throws OperationError `invalid-checkpoint` if the file is damaged, or belongs to a mirror with other clusters or
   * prefixes
   */
  read(identity: Partial<MirrorIdentity>): Checkpoint | undefined {
    if (this.#files.stat(this.#path) === undefined) return undefined;
    const fields = this.#fields();
    const number = (name: string): bigint => {
      const value = fields.get(name);
      if (typeof value !== 'bigint') throw this.#refusal(`has no ${name}`);
      return value;
    };
    if (fields.has('version') && number('version') !== FORMAT_VERSION) {
      throw this.#refusal(`has version ${number('version')}, and this etcdctl reads up to ${FORMAT_VERSION}`);
    }
    for (const [name, value] of Object.entries(identity)) {
      if (fields.get(name) === value) continue;
      if (fields.has(name) && (name === 'source' || name === 'destination')) throw this.#otherCluster(name);
      throw this.#refusal(`belongs to another mirror: its ${name.replace('_', ' ')} differs`);
    }
    const revision = number('revision');
    if (revision < 0n) throw this.#refusal('has no revision');
    if (!fields.has('version')) {
      return { revision, destRevision: undefined, source: { revision, indexLead: -revision }, destination: undefined };
    }
    return {
      revision,
      destRevision: fields.has('dest_revision') ? number('dest_revision') : undefined,
      source: { revision: number('source_seen'), indexLead: number('source_index_lead') },
      destination: { revision: number('dest_seen'), indexLead: number('dest_index_lead') },
    };
  }

  /** Replaces the file atomically. @throws FileError */
  write(identity: MirrorIdentity, checkpoint: Checkpoint & { readonly destination: Position }): void {
    const { revision, destRevision, source, destination } = checkpoint;
    const fields = {
      version: FORMAT_VERSION,
      ...identity,
      source_seen: source.revision,
      source_index_lead: source.indexLead,
      dest_seen: destination.revision,
      dest_index_lead: destination.indexLead,
      dest_revision: destRevision,
      revision,
    };
    // Sync the directory only once, because any checkpoint of this run is good enough after a power loss.
    replacePrivateText(this.#files, this.#path, `${formatJson(fields)}\n`, !this.#isLinkDurable);
    this.#isLinkDurable = true;
  }

  #fields(): ReadonlyMap<string, JsonValue> {
    try {
      return new Map(Object.entries(parseJson(decodeSavedText(readBytes(this.#files, this.#path))) ?? {}));
    } catch (error) {
      throw this.#refusal(`cannot be read: ${messageOf(error)}`);
    }
  }

  #otherCluster(side: string): OperationError {
    return new OperationError(
      'invalid-checkpoint',
      `the ${side} has a different cluster ID than in the checkpoint ${this.#path}`,
      {
        details: [
          'that cluster was restored or replaced; the destination may have the only copy of some keys',
          ...CONTINUE_HINTS,
        ],
      },
    );
  }

  #refusal(problem: string): OperationError {
    return new OperationError('invalid-checkpoint', `the checkpoint ${this.#path} ${problem}`, {
      details: [
        hint`name another file; if the destination has keys, also add --resync, which deletes the keys that the source lacks`,
      ],
    });
  }
}
