import { expect } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { keepAlive } from '../../../../src/client/lease/lease-keepalive.ts';
import type { KeepAliveSource, KeepAliveStream } from '../../../../src/client/lease/lease-renewal.ts';
import { GrpcError, StatusCode } from '../../../../src/protocol/grpc/index.ts';
import type { LeaseKeepAliveResponse } from '../../../../src/protocol/wire/index.ts';

export const unavailable = new GrpcError(StatusCode.Unavailable, 'cut');
const never = new Promise<never>(() => undefined);

/** What a stream answers to one renewal: a TTL, an error, `hang`, or `end`. */
export type Answer = bigint | GrpcError | 'hang' | 'end';

/** A fake Lease service. It calls `answers` for each renewal, with the index of the stream. */
export class FakeLeases {
  readonly sentAt: number[] = [];
  streams = 0;
  canceled = 0;
  readonly recoveries: (GrpcError | undefined)[] = [];
  openError: GrpcError | undefined;
  /** If set, each stream breaks this long after a response. */
  cutAfterMs: number | undefined;
  answerDelayMs = 0;
  readonly #answers: (stream: number) => Answer;

  constructor(answers: (stream: number) => Answer) {
    this.#answers = answers;
  }

  get source(): KeepAliveSource {
    return {
      open: async ({ deadline = Deadline.never }) => {
        if (this.openError) throw this.openError;
        return this.#open(deadline);
      },
      recovery: {
        progressed: () => undefined,
        after: async (error, { deadline, signal }) => {
          this.recoveries.push(error);
          if (error?.code === StatusCode.PermissionDenied || error?.code === StatusCode.NotFound) throw error;
          if (signal?.aborted) throw new GrpcError(StatusCode.Canceled, 'context canceled');
          if (deadline?.hasPassed) throw new GrpcError(StatusCode.DeadlineExceeded, 'context deadline exceeded');
          await new Promise((resolve) => setTimeout(resolve, 10));
        },
      },
      fail: async (error) => error,
    };
  }

  /** As in gRPC, the deadline applies to the whole stream. */
  #open(deadline: Deadline): KeepAliveStream {
    this.streams += 1;
    const number = this.streams;
    const ids: bigint[] = [];
    let wake = (): void => undefined;
    const next = async (): Promise<IteratorResult<LeaseKeepAliveResponse, undefined>> => {
      const cut = this.cutAfterMs;
      if (cut !== undefined && ids.length === 0) setTimeout(() => wake(), cut);
      if (ids.length === 0) await new Promise<void>((resolve) => (wake = resolve));
      if (ids.length === 0) throw unavailable;
      if (deadline.hasPassed) throw new GrpcError(StatusCode.DeadlineExceeded, 'the deadline of the stream');
      const answer = this.#answers(number);
      if (answer instanceof Error) throw answer;
      if (answer === 'hang') return never;
      if (answer === 'end') return { done: true, value: undefined };
      if (this.answerDelayMs > 0) await new Promise((resolve) => setTimeout(resolve, this.answerDelayMs));
      return { done: false, value: { header: undefined, ID: ids.shift()!, TTL: answer } };
    };
    return {
      write: async ({ ID }) => {
        this.sentAt.push(Math.round(performance.now()) - start);
        ids.push(ID!);
        wake();
      },
      cancel: () => {
        this.canceled += 1;
      },
      [Symbol.asyncIterator]: () => ({ next }),
    };
  }
}

let start = 0;

/** Reads to the end in the background. */
export function follow(leases: FakeLeases, bounds: Parameters<typeof keepAlive>[2] = {}) {
  start = Math.round(performance.now());
  const state: { ttls: bigint[]; end?: unknown } = { ttls: [] };
  const read = async (): Promise<void> => {
    for await (const { ID, TTL } of keepAlive(7n, leases.source, bounds)) {
      expect(ID).toBe(7n);
      state.ttls.push(TTL);
    }
  };
  read().then(
    () => {
      state.end = 'ended';
    },
    (error: unknown) => {
      state.end = error;
    },
  );
  return state;
}

export const times = (answers: Answer[], rest: Answer) => () => answers.shift() ?? rest;
