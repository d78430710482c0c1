import type { EtcdError } from '../../../protocol/wire/etcd-error.ts';

/** The result of a request that was applied from the log. */
export type ApplyResult =
  | {
      /** The response; its type depends on the request. */
      readonly response: object;
      /** Only for compactions: resolves when the compacted records are removed. */
      readonly done?: Promise<void>;
      readonly error?: undefined;
    }
  | { readonly error: EtcdError; readonly response?: undefined; readonly done?: undefined };
