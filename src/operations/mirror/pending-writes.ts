/**
 * Tells the mirror's own writes from those of other clients. A mirror that is killed has written more than its
 * checkpoint says, so it first notes each put in the file `CHECKPOINT.pending`, as a line with a hash of key, value and lease.
 *
 * A running mirror moves its checkpoint past foreign writes that it has not met. So the file begins with the revision up
 * to which the destination was checked, and has a line for each later revision that the mirror has made itself.
 */
import { createHash } from 'node:crypto';
import { replacePrivateText } from '../../base/files/text-files.ts';
import { readFully, writeFully } from '../../base/files/read-write.ts';
import { type FileSystem, quote } from '../../base/index.ts';
import type { OperationError } from '../../base/operation-error.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import type { Guard } from './align.ts';
import type { Checkpoint } from './checkpoint.ts';
import { historyChanged } from './continuity.ts';
import type { Side } from './side.ts';
import type { Change } from './types.ts';

/** A line break and 16 hexadecimal digits. */
const LINE_BYTES = 17;
/** The puts that were still under way when a run ended are among this many last lines. */
const LAST_LINES = 1024;

const hashOf = (key: Uint8Array, value: Uint8Array, lease = 0n): string =>
  createHash('sha256')
    .update(`${lease === 0n ? '' : `${lease}/`}${key.length}:`)
    .update(key)
    .update(value)
    .digest('hex')
    .slice(0, 16);

const lineOf = (revision: bigint): string => revision.toString(16).padStart(16, '0');
const linesOf = (revisions: Iterable<bigint>): string => Array.from(revisions, (own) => `\n${lineOf(own)}`).join('');

export const foreignWrite = (key: Uint8Array): OperationError =>
  historyChanged(
    `another client has written ${quote(key)} at the destination`,
    'the applications may have failed over',
  );

export class PendingWrites {
  readonly #files: FileSystem;
  readonly #path: string;
  /** The hashes of puts that may arrive after the checkpoint has moved on. */
  readonly #late = new Set<string>();
  /** The length of the part with revisions, which `clear` keeps. */
  #keptBytes = 0;
  #open: { readonly file: ReturnType<FileSystem['open']>; size: number } | undefined;

  constructor(files: FileSystem, checkpointPath: string) {
    this.#files = files;
    this.#path = `${checkpointPath}.pending`;
  }

  /** The file is not synced. If a power failure loses lines, the next run only refuses to go on. */
  add(changes: readonly Change[]): void {
    this.#append(changes.map(({ key, value, lease }) => (value ? `\n${hashOf(key, value, lease)}` : '')).join(''));
  }

  #append(lines: string, at?: number): void {
    const file = this.#open?.file ?? this.#files.open(this.#path, this.#files.stat(this.#path) ? 'update' : 'create');
    this.#open ??= { file, size: file.size() };
    writeFully(file, Buffer.from(lines), at ?? this.#open.size);
    this.#open.size = (at ?? this.#open.size) + lines.length;
  }

  /** Drops the hashes, and adds revisions of the mirror. Call this after `replace`, when the checkpoint covers all writes. */
  clear(revisions: Iterable<bigint>): void {
    const lines = linesOf(revisions);
    this.#append(lines, this.#keptBytes);
    this.#keptBytes += lines.length;
    this.#open?.file.truncate(this.#keptBytes);
  }

  /** Like `clear`, but also drops the revisions that were noted before. */
  replace(checked: bigint, revisions: Iterable<bigint>): void {
    this.close();
    const text = `${checked}${linesOf(revisions)}`;
    replacePrivateText(this.#files, this.#path, text, false);
    this.#keptBytes = text.length;
  }

  close(): void {
    this.#open?.file.close();
    this.#open = undefined;
  }

  /** Call this after a start or a lost connection, before the file is cleared. */
  noteLateWrites(): void {
    for (const hash of this.#lines(LAST_LINES)) this.#late.add(hash);
  }

  isLateWrite({ key, value, lease }: KeyValue): boolean {
    return this.#late.has(hashOf(key, value, lease));
  }

  /** Each interrupted run adds lines. Once they far outnumber the keys, this keeps only the lines that a key still has. */
  async shorten(destination: Side): Promise<void> {
    const spareLines = (this.#files.stat(this.#path)?.size ?? 0) / LINE_BYTES - 2 * LAST_LINES;
    if (spareLines <= 0 || spareLines <= 2 * Number(await destination.count())) return;
    const isNoted = this.#read();
    const kept: string[] = [];
    for await (const { key, value, lease, mod_revision: revision } of (await destination.read()).keys)
      kept.push(...[hashOf(key, value, lease), lineOf(revision)].filter(isNoted));
    this.close();
    replacePrivateText(this.#files, this.#path, [this.#checked(), ...kept, ...this.#lines(LAST_LINES)].join('\n'));
  }

  /** Returns a function that throws if another client has written a key of the destination since it was checked. */
  guard({ revision, destRevision }: Pick<Checkpoint, 'revision' | 'destRevision'>): Guard {
    const isNoted = this.#files.stat(this.#path) && this.#read();
    // Before the end of a first copy, the revisions in the file are those of an earlier mirror.
    const checked = isNoted && revision > 0n ? this.#checked() : undefined;
    const isSettled = (written: bigint) => checked === undefined || written <= checked || isNoted?.(lineOf(written));
    return ({ key, original, copy }) => {
      if (copy === undefined || destRevision === undefined) return;
      if (copy.mod_revision <= destRevision && isSettled(copy.mod_revision)) return;
      // Earlier releases had no such file. They may have written any key that the source has changed.
      const isOwn = isNoted
        ? isNoted(hashOf(key, copy.value, copy.lease))
        : (original?.mod_revision ?? 0n) > revision && copy.lease === 0n;
      if (!isOwn && !this.isLateWrite(copy)) throw foreignWrite(key);
    };
  }

  /** Returns undefined for a file of an earlier release. */
  #checked(): bigint | undefined {
    const digits = /^\d+/.exec(this.#bytes(LINE_BYTES, 0).toString('latin1'))?.[0];
    return digits === undefined ? undefined : BigInt(digits);
  }

  /** Reads at most that many bytes, by default the last ones. */
  #bytes(length: number, at?: number): Buffer {
    using file = this.#files.open(this.#path, 'read');
    const bytes = Buffer.alloc(Math.min(file.size(), length));
    readFully(file, bytes, at ?? file.size() - bytes.length);
    return bytes;
  }

  /** Returns a test for a line. A first copy may have more keys than a Set can hold. */
  #read(): (hash: string) => boolean {
    const hashes = new BigUint64Array(Math.floor((this.#files.stat(this.#path)?.size ?? 0) / LINE_BYTES));
    let count = 0;
    for (const hash of this.#lines()) hashes[count++] = BigInt(`0x${hash}`);
    const sorted = hashes.subarray(0, count).sort();
    return (hash) => {
      const wanted = BigInt(`0x${hash}`);
      let [low, high] = [0, count];
      while (low < high) {
        const middle = (low + high) >>> 1;
        if ((sorted[middle] ?? wanted) < wanted) low = middle + 1;
        else high = middle;
      }
      return sorted[low] === wanted;
    };
  }

  /** Yields the hashes of the last lines, or of all lines. It skips a line that a full disk has cut off. */
  *#lines(last = Number.POSITIVE_INFINITY): Generator<string, undefined> {
    if (this.#files.stat(this.#path) === undefined) return;
    const bytes = this.#bytes(last * LINE_BYTES);
    for (let at = bytes.indexOf('\n'); at >= 0; at = bytes.indexOf('\n', at + 1)) {
      const line = bytes.toString('latin1', at + 1, at + LINE_BYTES);
      if (/^[\da-f]{16}$/.test(line)) yield line;
    }
  }
}
