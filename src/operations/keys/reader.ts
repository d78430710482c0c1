import { childController, Deadline, etcdctl, hint, sleep, type Warning } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import type { CallBounds, Client } from '../../client/index.ts';
import { isFutureRevision, type ReadRange, retriedPage } from '../../client/pages/pages.ts';
import type { Init, RangeRequest, ResponseHeader } from '../../protocol/wire/index.ts';
import type { PackedKeyValues, PackedRange } from '../../protocol/wire/packed-range.ts';
import { corruptIds, isTransient, pickCurrentMember, proveCurrent, type SourceMember } from '../cluster/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { OperationError } from '../../base/operation-error.ts';

export interface ReadDependencies {
  readonly access: ClusterAccess;
  readonly signal?: AbortSignal | undefined;
  readonly onWarning: (warning: Warning) => void;
  readonly onProgress?: (done: number, total: number) => void;
}

/** The maximum number of attempts for a request if the answers keep coming from members that lack data. */
const MAX_ATTEMPTS = 9;
/** After this many stale answers, a member is picked again. */
const ATTEMPTS_PER_PICK = 3;
const RETRY_MS = 10;
/** The maximum number of attempts for a request that gets no answer. */
const MAX_FAILURES = 3;
/** If a linearizable read has no answer after this time, it is also sent as a serializable read. */
const OVERDUE_MS = 1000;

const notCurrent = ({ warnings }: SourceMember): OperationError =>
  new OperationError('not-current', 'no member is known to have the latest data', {
    details: [
      ...warnings.map(({ text }) => text),
      hint`--consistency=s reads a member's data even if it is out of date; to see the cause: ${etcdctl`doctor`}`,
    ],
  });

/** An answer came from a member that lacks data, or from a cache. */
class StaleAnswer extends OperationError<'stale-answer'> {
  constructor(message: string) {
    super('stale-answer', `${message} while the keys were read`, {
      details: [
        'the cluster was restored, or the endpoint leads to members whose data differ',
        hint`compare the members: ${etcdctl`doctor --hash`}`,
      ],
    });
  }
}

/**
 * Reads keys, and checks the header of each answer, because behind a proxy any member may answer any request. The
 * header must have the same cluster ID as the linearizable read that picked the member, and at least the same revision.
 */
export class KeyReader {
  /** The member that was picked first. All later answers are checked against its header. */
  source: SourceMember;
  readonly #dependencies: ReadDependencies;
  readonly #pick: () => Promise<SourceMember>;
  #member: Promise<SourceMember>;
  /**
   * Reads start out linearizable, because etcd's gRPC proxy never answers those reads from its cache. But a member
   * without a quorum does not answer them, so reads become serializable once a read fails or is overdue.
   */
  #isSerializable: boolean;
  /**
   * The highest revision seen so far. If a member rejects this or an earlier revision as "a future revision", that
   * member is behind.
   */
  #highest: bigint;

  private constructor(dependencies: ReadDependencies, pick: () => Promise<SourceMember>, source: SourceMember) {
    this.source = source;
    this.#dependencies = dependencies;
    this.#pick = pick;
    this.#member = Promise.resolve(source);
    this.#isSerializable = !source.isCurrent;
    this.#highest = source.header?.revision ?? 0n;
  }

  /**
   * Picks a member to read from, even if no member is known to be current.
   * @param key a key that the user may read
   */
  static async open(dependencies: ReadDependencies, key: Uint8Array): Promise<KeyReader> {
    const { access, signal } = dependencies;
    const pick = (): Promise<SourceMember> => pickCurrentMember(access, { key, signal });
    return new KeyReader(dependencies, pick, await pick());
  }

  /** Reads with a client that stays open, without picking a member. @throws ClientError without a quorum */
  static async on(client: Client, dependencies: ReadDependencies, key: Uint8Array): Promise<KeyReader> {
    const pick = (): Promise<SourceMember> => proveCurrent(client, dependencies, key);
    return new KeyReader(dependencies, pick, await pick());
  }

  /**
   * Checks only that the cluster has a quorum. It is for callers that also accept a member with a problem, such as an
   * alarm.
   * @returns the member that is read from, with the header of a linearizable read
   * @throws ClientError without a quorum, or if the user may not read the key
   */
  async requireLinearizable(key: Uint8Array): Promise<SourceMember> {
    const { source } = this;
    const request = { key, count_only: true };
    const { header } = await (source.isCurrent ? this.range(request) : source.client.kv.range(request, this.bounds()));
    this.source = { ...source, header, isCurrent: true };
    this.#highest = header?.revision ?? 0n;
    return this.source;
  }

  /** The revision of the linearizable read that picked the member, or 0 if no member was proved to be up to date. */
  get revision(): bigint {
    return this.source.isCurrent ? (this.source.header?.revision ?? 0n) : 0n;
  }

  /** @throws ClientError, OperationError `stale-answer` */
  readonly range: ReadRange<PackedKeyValues> = async (page) => {
    for (let attempt = 1; ; attempt++) {
      const used = this.#member;
      const endsRound = attempt % ATTEMPTS_PER_PICK === 0;
      try {
        return await this.#repeat((member, isRetry) =>
          this.#read(member, isRetry ? retriedPage(page) : page, endsRound),
        );
      } catch (error) {
        if (!(error instanceof StaleAnswer) || attempt === MAX_ATTEMPTS) throw error;
      }
      await sleep(attempt * RETRY_MS, this.#dependencies.signal);
      if (endsRound) await this.#leave(used);
    }
  };

  /** Sends a request that may be repeated. Its answer is not checked. */
  readonly call = <T>(request: (client: Client, bounds: CallBounds) => Promise<T>): Promise<T> =>
    this.#repeat(({ client }) => request(client, this.bounds()));

  readonly bounds = (signal = this.#dependencies.signal): CallBounds => ({
    ...this.#dependencies.access.freshBounds(),
    ...(signal && { signal }),
  });

  /** Picks a member again, for a caller whose stream came from a member that lacks data. */
  async reconnect(): Promise<Client> {
    await this.#leave(this.#member);
    return (await this.#member).client;
  }

  async #leave(used: Promise<SourceMember>): Promise<void> {
    if (this.#member === used) this.#member = this.#pickAgain();
    await this.#member;
  }

  async #pickAgain(): Promise<SourceMember> {
    const member = await this.#pick();
    // A member without a quorum is acceptable, as long as the headers of its answers show that it lacks no data.
    if (member.isCurrent || !this.source.isCurrent)
      for (const each of member.warnings) this.#dependencies.onWarning(each);
    else if (member.hasRejectedOthers || corruptIds(member.status).length > 0) throw notCurrent(member);
    return member;
  }

  async #repeat<T>(request: (member: SourceMember, isRetry: boolean) => Promise<T>): Promise<T> {
    for (let failures = 1; ; failures++) {
      const used = this.#member;
      const member = await used;
      try {
        return await request(member, failures > 1);
      } catch (error) {
        if (!isTransient(error) || failures === MAX_FAILURES || (failures > 1 && !member.isCurrent)) throw error;
      }
      this.#isSerializable = true;
      await this.#leave(used);
    }
  }

  async #read(member: SourceMember, page: Init<RangeRequest>, avoidsCache: boolean): Promise<PackedRange> {
    if (this.#isSerializable && !(avoidsCache && member.isCurrent)) return this.#send(member, page, true);
    using done = childController(this.#dependencies.signal);
    const linearizable = this.#send(member, page, false, done.signal);
    const whenOverdue = async (): Promise<PackedRange> => {
      const overdueMs = Math.min(OVERDUE_MS, this.#dependencies.access.requestTimeoutMs / 4);
      for (await sleep(overdueMs, done.signal); !done.signal.aborted; await sleep(overdueMs / 4, done.signal)) {
        this.#isSerializable = true;
        try {
          const retried = retriedPage(page);
          const response = await this.#send(member, retried, true, done.signal);
          // With a quorum, the page is only large. If it were dropped, etcd would have to build its values again.
          if (retried !== page && response.more && (await this.#hasQuorum(member, page, overdueMs, done.signal))) break;
          return response;
        } catch (error) {
          if (!(error instanceof StaleAnswer)) break;
        }
      }
      return linearizable;
    };
    return await Promise.race([linearizable, whenOverdue()]);
  }

  #hasQuorum(
    member: SourceMember,
    { key = Uint8Array.of(0) }: Init<RangeRequest>,
    withinMs: number,
    signal: AbortSignal,
  ): Promise<boolean> {
    const bounds = { deadline: Deadline.after(withinMs), signal };
    return member.client.kv.range({ key, count_only: true }, bounds).then(
      () => true,
      () => false,
    );
  }

  async #send(
    { client }: SourceMember,
    page: Init<RangeRequest>,
    serializable: boolean,
    signal?: AbortSignal,
  ): Promise<PackedRange> {
    const request = { ...page, ...(serializable && { serializable }) };
    const response = await client.kv.packedRange(request, this.bounds(signal)).catch((error: unknown) => {
      const { revision = 0n } = page;
      if (isFutureRevision(error) && revision <= this.#highest)
        throw new StaleAnswer(`the revision went back below ${revision}`);
      throw error;
    });
    this.#check(response.header);
    return response;
  }

  #check(header: ResponseHeader | undefined): void {
    const { header: proof, isCurrent } = this.source;
    const { cluster_id = 0n, revision = 0n } = header ?? {};
    if (proof?.cluster_id && cluster_id !== proof.cluster_id)
      throw new StaleAnswer(`another cluster (${formatId(cluster_id)}) answered`);
    if (isCurrent && proof !== undefined && revision < proof.revision)
      throw new StaleAnswer(`the revision went back from ${proof.revision} to ${revision}`);
    if (revision > this.#highest) this.#highest = revision;
  }
}

/**
 * Connects to an up-to-date member, a follower if possible.
 * @param key a key that the user may read
 * @param allowStale whether another member is used, with a warning, if no member is up to date
 * @throws OperationError `not-current`
 */
export async function openKeyReader(
  dependencies: ReadDependencies,
  key: Uint8Array,
  allowStale = false,
): Promise<KeyReader> {
  const reader = await KeyReader.open(dependencies, key);
  const { isCurrent, warnings } = reader.source;
  if (!isCurrent && !allowStale) throw notCurrent(reader.source);
  for (const each of warnings) dependencies.onWarning(each);
  return reader;
}

/**
 * Returns a client for linearizable reads and writes. If there are several endpoints, it picks a member that is proved
 * to be up to date, because another member may have lost data or belong to another cluster. It never uses an endpoint
 * that is not configured.
 */
export async function connectToCurrent(
  access: ClusterAccess,
  key: Uint8Array,
  onWarning: (warning: Warning) => void,
): Promise<Client> {
  if (access.endpoints.length === 1) return access.client();
  const { client, isCurrent, hasRejectedOthers, warnings } = await pickCurrentMember(access, { key, discover: false });
  if (!isCurrent && !hasRejectedOthers) return access.client();
  for (const each of warnings) onWarning(each);
  return client;
}
