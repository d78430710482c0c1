import type { Page, Problems } from '../../../storage/bbolt/index.ts';
import { DecodeError, KeyValueReader, RevisionKey } from '../../../storage/schema/index.ts';
import type { LeaseIds } from '../lease-ids.ts';

/**
 * The maximum number of keys with a missing lease that are remembered. They are reported only at the end, because a
 * later record may delete the key or detach the lease.
 */
const MAX_TRACKED = 200_000;

/** Checks the records of the `key` bucket, in order. */
export class RecordAudit {
  readonly #problems: Problems;
  readonly #leases: LeaseIds | undefined;
  readonly #revision = new RevisionKey();
  readonly #keyValue = new KeyValueReader();
  #last: { readonly main: bigint; readonly sub: bigint } | undefined;
  /** Problems by key, for keys whose latest record has a lease that does not exist. */
  readonly #orphans = new Map<string, string>();
  #notFollowed = 0;
  records = 0;
  /** The first record on which etcd would stop at its start. */
  undecodable: string | undefined;

  /** @param leases undefined if they could not be read */
  constructor(problems: Problems, leases: LeaseIds | undefined) {
    this.#problems = problems;
    this.#leases = leases;
  }

  add(page: Page): void {
    for (let i = 0; i < page.count; i++) {
      this.records++;
      const problem = this.#revision.read(page.bytes, page.keyStart(i), page.keyEnd(i));
      if (problem) {
        this.reportUndecodable(`bucket key, key ${page.key(i).toString('hex')}: ${problem}`);
        continue;
      }
      this.#checkOrder();
      this.#checkValue(page, i);
    }
  }

  reportUndecodable(problem: string): void {
    this.undecodable ??= problem;
    this.#problems.add(problem);
  }

  /** Call this after the last record. */
  finish(): void {
    for (const text of this.#orphans.values()) this.#problems.add(text);
    if (this.#notFollowed > 0) this.#problems.add(`${this.#notFollowed} more records have leases that do not exist`);
  }

  /**
   * Reports two records with the same revision. The page check does not notice a put and a tombstone with the same
   * revision, because the tombstone's key is one byte longer and so is in order.
   */
  #checkOrder(): void {
    const { main, sub } = this.#revision;
    if (this.#last && this.#last.main === main && this.#last.sub === sub) this.#report('is there twice');
    this.#last = { main, sub };
  }

  #checkValue(page: Page, index: number): void {
    const { main, sub, isTombstone } = this.#revision;
    try {
      this.#keyValue.read(page.bytes, page.keyEnd(index), page.valueEnd(index));
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      return this.reportUndecodable(`revision ${main}_${sub}: cannot be decoded: ${error.message}`);
    }
    // A restore with --bump-revision marks the new revision with a record that has no value.
    const isMark = page.valueEnd(index) === page.keyEnd(index) && !isTombstone;
    if (isMark) return;
    const { keyStart, keyEnd } = this.#keyValue;
    if (keyStart === keyEnd) this.#report('has no key');
    if (!isTombstone) this.#checkRevisions();
    this.#followLease(page.bytes.toString('latin1', keyStart, keyEnd), isTombstone);
  }

  #checkRevisions(): void {
    const { createRevision, modRevision, version } = this.#keyValue;
    const { main } = this.#revision;
    if (modRevision !== main) this.#report(`says that it is of revision ${modRevision}`);
    if (createRevision < 1n || createRevision > main)
      this.#report(`says that its key was created at ${createRevision}`);
    if (version < 1n) this.#report(`says that it is version ${version}`);
    // The reverse is valid: `etcdctl migrate` gave version 1 to every key of the v2 API, even if the key had been updated.
    else if (version > 1n && createRevision === main) {
      this.#report(`says that it is version ${version} of a key created at ${createRevision}`);
    }
  }

  #followLease(key: string, isTombstone: boolean): void {
    if (!this.#leases) return;
    const { lease, hasLease } = this.#keyValue;
    if (isTombstone || !hasLease || this.#leases.has(lease)) {
      this.#orphans.delete(key);
      return;
    }
    const { main, sub } = this.#revision;
    const id = BigInt.asUintN(64, lease).toString(16).padStart(16, '0');
    if (this.#orphans.size >= MAX_TRACKED && !this.#orphans.has(key)) this.#notFollowed++;
    else this.#orphans.set(key, `revision ${main}_${sub}: has lease ${id}, which does not exist`);
  }

  #report(problem: string): void {
    const { main, sub } = this.#revision;
    this.#problems.add(`revision ${main}_${sub}: ${problem}`);
  }
}
