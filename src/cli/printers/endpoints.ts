import type * as pb from '../../protocol/wire/index.ts';

/** The result of `endpoint health` for one endpoint. */
export interface EndpointHealth {
  readonly endpoint: string;
  readonly health: boolean;
  /** In nanoseconds; undefined if no client could be created. */
  readonly tookNs: bigint | undefined;
  /** Empty if the endpoint is healthy. */
  readonly error: string;
  /** The error together with its cause, printed by all formats except `simple`. Absent if it would equal `error`. */
  readonly summary?: string;
}

/** An endpoint that did not answer, and why. `simple` and `json` leave it out, as etcdctl does. */
export interface EndpointFailure {
  readonly endpoint: string;
  readonly name?: string | undefined;
  readonly failure: string;
  /** False if the endpoint has answered with a refusal. */
  readonly isDown?: boolean;
}

export type EndpointStatus =
  | {
      readonly endpoint: string;
      /** The name of the member, if it was asked for. */
      readonly name?: string | undefined;
      readonly status: pb.StatusResponse;
      readonly failure?: undefined;
    }
  | EndpointFailure;

export type EndpointHashKv =
  { readonly endpoint: string; readonly hashKv: pb.HashKVResponse; readonly failure?: undefined } | EndpointFailure;

/** The entries of the endpoints that answered. */
export const answered = <Entry extends { readonly failure?: string | undefined }>(
  list: readonly Entry[],
): Exclude<Entry, EndpointFailure>[] =>
  list.filter((entry): entry is Exclude<Entry, EndpointFailure> => entry.failure === undefined);
