import { hint, type KeyRange, prefixRange } from '../../base/index.ts';
import type { SpoolOptions } from '../../base/files/spool.ts';
import { retry } from '../../base/waiting/retry.ts';
import { type CallBounds, type Client, ClientError } from '../../client/index.ts';
import { eachKey, isCompacted, isLate, type PagesRequest, readPages, retriedPage } from '../../client/pages/pages.ts';
import { readAhead } from '../../client/pages/read-ahead.ts';
import type { KeyValue, ResponseHeader } from '../../protocol/wire/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { ClusterAccess } from '../cluster-access.ts';

const MAX_READ_ATTEMPTS = 3;

export type SideName = 'source' | 'destination';

/** A request to the mirror's source or destination cluster failed. */
export class SideError extends Error {
  readonly side: SideName;
  override readonly cause: ClientError;

  constructor(side: SideName, cause: ClientError) {
    super(cause.message);
    this.side = side;
    this.cause = cause;
  }
}

/** @throws SideError instead of a ClientError */
export async function withSideLabel<T>(side: SideName, answer: Promise<T>): Promise<T> {
  try {
    return await answer;
  } catch (error) {
    throw error instanceof ClientError ? new SideError(side, error) : error;
  }
}

export interface Keys {
  readonly revision: bigint;
  readonly count: bigint;
  readonly keys: AsyncGenerator<KeyValue, undefined>;
}

interface SideOptions {
  readonly access: Pick<ClusterAccess, 'connect' | 'freshBounds'>;
  readonly client: Client;
  readonly prefix: Uint8Array;
  readonly bounds: () => CallBounds;
  readonly spool: SpoolOptions;
}

/** The mirror's source or destination: a cluster and the key prefix in it. */
export class Side {
  readonly name: SideName;
  /** Reaches the other members. */
  readonly access: SideOptions['access'];
  readonly client: Client;
  readonly prefix: Uint8Array;
  readonly range: KeyRange;
  /** The highest revision that the cluster has reported. */
  revision = 0n;
  readonly #options: SideOptions;

  constructor(name: SideName, options: SideOptions) {
    this.name = name;
    this.access = options.access;
    this.client = options.client;
    this.prefix = options.prefix;
    this.range = prefixRange(options.prefix);
    this.#options = options;
  }

  call<T>(request: (client: Client, bounds: CallBounds) => Promise<T>): Promise<T> {
    return withSideLabel(this.name, request(this.client, this.#options.bounds()));
  }

  /**
   * Sends a write or a linearizable read, and checks that the cluster's revision has not decreased.
   * @throws OperationError `history-changed`
   */
  async kv<T extends { readonly header: ResponseHeader | undefined }>(
    request: (kv: Client['kv'], bounds: CallBounds) => Promise<T>,
  ): Promise<T> {
    const before = this.revision;
    const response = await this.call(({ kv }, bounds) => request(kv, bounds));
    const revision = response.header?.revision ?? before;
    if (revision < before) {
      throw new OperationError('history-changed', `the ${this.name} went back from revision ${before} to ${revision}`, {
        details: [
          'it was restored, wiped or replaced',
          hint`check which side has the data you need, then start the mirror again`,
        ],
      });
    }
    this.saw(revision);
    return response;
  }

  /** Like `kv`, but repeats an unanswered read, because a proxy may have sent it to a member without a quorum. */
  #read<T extends { readonly header: ResponseHeader | undefined }>(
    request: (kv: Client['kv'], bounds: CallBounds, isRetry: boolean) => Promise<T>,
  ): Promise<T> {
    return retry({ attempts: MAX_READ_ATTEMPTS, when: isUnanswered }, (attempt) =>
      this.kv((kv, bounds) => request(kv, bounds, attempt > 1)),
    );
  }

  saw(revision: bigint): void {
    if (revision > this.revision) this.revision = revision;
  }

  /** Returns the header of a linearizable read that transfers no keys. */
  async header(revision = 0n): Promise<ResponseHeader | undefined> {
    return (await this.#read((kv, bounds) => kv.range({ key: this.range.key, count_only: true, revision }, bounds)))
      .header;
  }

  async count(range: { readonly key: Uint8Array } = this.range): Promise<bigint> {
    return (await this.#read((kv, bounds) => kv.range({ ...range, count_only: true }, bounds))).count;
  }

  /** Whether the keys can be read at a revision. */
  async hasRevision(revision: bigint): Promise<boolean> {
    if (revision > this.revision) return false;
    try {
      await this.header(revision);
      return true;
    } catch (error) {
      if (error instanceof SideError && isCompacted(error.cause)) return false;
      throw error;
    }
  }

  /**
   * Reads all keys of the prefix, by default at the latest revision.
   * @param part the first key to read, and whether to leave out the values
   */
  async read(at?: bigint, part: Pick<PagesRequest, 'key' | 'keys_only'> = {}): Promise<Keys> {
    const { revision, count, pages } = await readPages(
      (page) => this.#read((kv, bounds, isRetry) => kv.packedRange(isRetry ? retriedPage(page) : page, bounds)),
      {
        ...this.range,
        ...part,
        ...(at !== undefined && { revision: at }),
      },
    );
    return { revision, count, keys: eachKey(readAhead(pages, this.#options.spool)) };
  }
}

const isUnanswered = (error: unknown): boolean => error instanceof SideError && isLate(error.cause);
