/**
 * Accepts a range response of any size. A client cannot know how large the next values are, and when a response
 * announces its length, etcd has already built it. Refusing it would make etcd build the same values again.
 */
import { type Method, StatusCode } from '../../protocol/grpc/index.ts';
import type { Init, RangeRequest } from '../../protocol/wire/index.ts';
import { type PackedRange, packedRange } from '../../protocol/wire/packed-range.ts';
import { ClientError } from '../errors.ts';
import type { RangeCollector } from './spooled-range.ts';

/** A larger response goes to a temporary file. The largest pages that are planned stay below this size. */
const MAX_MEMORY_BYTES = 40 * 1024 * 1024;

/** The deadline passed while a very large response was arriving. A request for fewer keys may succeed. */
export class UnfinishedResponse extends ClientError {}

/** @param call may send its request several times */
export async function callPackedRange(
  call: (method: Method<Init<RangeRequest>, PackedRange>) => Promise<PackedRange>,
  maxMemoryBytes = MAX_MEMORY_BYTES,
): Promise<PackedRange> {
  const latest: { large?: LargeResponse | undefined } = {};
  const divert = (bytes: number, refusal?: unknown) => {
    latest.large?.discard();
    latest.large = bytes > maxMemoryBytes && refusal === undefined ? new LargeResponse() : undefined;
    return latest.large?.push;
  };
  try {
    const response = await call({ ...packedRange, divert });
    return latest.large === undefined ? response : await latest.large.finish();
  } catch (error) {
    if (latest.large === undefined) throw error;
    latest.large.discard();
    if (!(error instanceof ClientError) || error.code !== StatusCode.DeadlineExceeded) throw error;
    const { kind, message, code, explanations, cause } = error;
    throw new UnfinishedResponse(kind, message, { code, explanations, cause });
  }
}

/** Holds the first chunks while the code for temporary files is loaded. A small `get` starts faster without it. */
class LargeResponse {
  readonly #early: Uint8Array[] = [];
  readonly #loading: Promise<RangeCollector>;
  #collector: RangeCollector | undefined;

  constructor() {
    this.#loading = import('./spooled-range.ts').then(({ RangeCollector }) => {
      this.#collector = new RangeCollector();
      for (const chunk of this.#early.splice(0)) this.#collector.push(chunk);
      return this.#collector;
    });
    // Prevents an unhandled rejection. `finish` still throws the error.
    this.#loading.catch(() => undefined);
  }

  readonly push = (chunk: Uint8Array): void => {
    if (this.#collector === undefined) this.#early.push(Buffer.from(chunk));
    else this.#collector.push(chunk);
  };

  async finish(): Promise<PackedRange> {
    return (await this.#loading).finish();
  }

  discard(): void {
    this.#loading.then((collector) => collector.discard()).catch(() => undefined);
  }
}
