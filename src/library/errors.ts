import { asError, isError, workError } from '../base/index.ts';
import { ConcurrencyError } from '../client/concurrency/index.ts';
import { ClientError, hasReason } from '../client/index.ts';
import { mayHaveBeenApplied } from '../client/outcome.ts';
import { GrpcError, StatusCode } from '../protocol/grpc/index.ts';

/**
 * The kind of failure.
 * - `timeout`: no response arrived in time.
 * - `unavailable`: no endpoint can be reached, or the connection was lost.
 * - `denied`: the credentials or the certificate are wrong, or a permission is missing.
 * - `compacted`: the requested history is gone, after a compaction or a restore.
 * - `full`: the database has reached its quota.
 * - `options`: an option or argument is invalid, or the codec cannot convert a value.
 * - `refused`: any other error. See `message`.
 */
export type EtcdErrorReason = 'timeout' | 'unavailable' | 'denied' | 'compacted' | 'full' | 'options' | 'refused';

/** Marks instances for `instanceof`, because each entry point of the package has its own copy of the class. */
const BRAND = Symbol.for('etcdctl.EtcdError');

/** A request failed. */
export class EtcdError extends Error {
  override readonly name = 'EtcdError';
  /** The kind of failure. */
  readonly reason: EtcdErrorReason;
  /** The causes of the failure, one sentence each, such as `http://10.0.0.1:2379: connection refused`. */
  readonly causes: readonly string[];
  /** False if the call certainly changed nothing, so that it is safe to repeat. */
  readonly mayHaveBeenApplied: boolean;
  /** The key whose value could not be encoded or decoded. */
  declare readonly key?: string;

  constructor(
    reason: EtcdErrorReason,
    message: string,
    causes: readonly string[] = [],
    cause?: unknown,
    details: { readonly mayHaveBeenApplied?: boolean; readonly key?: string } = {},
  ) {
    super([message, ...causes].join('; '), cause === undefined ? undefined : { cause });
    this.reason = reason;
    this.causes = causes;
    this.mayHaveBeenApplied = details.mayHaveBeenApplied ?? false;
    if (details.key !== undefined) this.key = details.key;
  }
}

// The bundler may rename the class, and Node prints that name.
Object.defineProperty(EtcdError, 'name', { value: 'EtcdError' });
Object.defineProperty(EtcdError.prototype, BRAND, { value: true });
Object.defineProperty(EtcdError, Symbol.hasInstance, {
  value(this: unknown, value: unknown): boolean {
    return this === EtcdError ? BRAND in Object(value) : Function.prototype[Symbol.hasInstance].call(this, value);
  },
});

export const isOutage = (error: unknown): boolean =>
  error instanceof EtcdError && (error.reason === 'timeout' || error.reason === 'unavailable');

function warn(error: Error): void {
  try {
    process.emitWarning(error);
  } catch {
    // Node.js accepts only the errors of its own realm, and Jest runs our code in another realm.
    process.emitWarning(error.message, error.name);
  }
}

/** Reports a background failure to `onError`, or as a process warning. */
export function reportError(failure: unknown, onError?: (error: Error) => void): void {
  const error = asError(failure);
  try {
    if (onError === undefined) warn(error);
    else onError(error);
  } catch (own) {
    reportError(own);
  }
}

/** Runs a callback of the program, which may be async, and reports its failure. */
export async function runCallback(callback: () => unknown, onError?: (error: Error) => void): Promise<void> {
  try {
    await callback();
  } catch (error) {
    reportError(error, onError);
  }
}

export const invalid = (message: string): EtcdError => new EtcdError('options', message);

/**
 * Converts an error of the internal client to the error that the library throws.
 * @param signal the signal of the call. If it has fired, its reason is returned, as is usual in Node.
 * @param write the method that failed, such as `KV/Put`, if it is a write
 */
export function toEtcdError(thrown: unknown, signal?: AbortSignal, write?: string): unknown {
  if (signal?.aborted) return signal.reason;
  const error = workError(thrown);
  if (error instanceof ConcurrencyError) return new EtcdError(reasonOfText(error.message) ?? 'refused', error.message);
  // The deadline passed, or the call was cancelled, while waiting between two requests.
  if (error instanceof GrpcError) return new EtcdError(reasonOfStatus(error.code), error.details);
  if (!(error instanceof ClientError)) return error;
  const cause = error.cause instanceof ClientError ? error.cause.cause : error.cause;
  // Drop the stack traces of the causes. Node would print them all, and they show only transport internals.
  for (let inner = cause; isError(inner); inner = inner.cause) inner.stack = String(inner);
  const failure = new EtcdError(reasonOf(error), error.message, causesOf(error.explanations), cause, {
    mayHaveBeenApplied: write !== undefined && mayHaveBeenApplied(error, write),
  });
  Error.captureStackTrace(failure, toEtcdError);
  return failure;
}

/**
 * Formats explanations for `EtcdError.causes`. Their hints are left out, because hints name command-line flags and
 * variables.
 */
export const causesOf = (explanations: readonly { readonly endpoint?: string; readonly cause: string }[]): string[] => [
  ...new Set(explanations.map(({ endpoint, cause }) => (endpoint === undefined ? cause : `${endpoint}: ${cause}`))),
];

/** Maps an error message of the server to a reason. Returns undefined if the message has no specific reason. */
export function reasonOfText(message: string): EtcdErrorReason | undefined {
  if (hasReason(message, 'compacted')) return 'compacted';
  if (hasReason(message, 'no-space')) return 'full';
  if (hasReason(message, 'permission-denied', 'invalid-token', 'wrong-password', 'no-user', 'old-auth-revision'))
    return 'denied';
  return hasReason(message, 'send-limit', 'receive-limit', 'proxy-limit') ? 'refused' : undefined;
}

function reasonOf({ kind, code, message, obstacle }: ClientError): EtcdErrorReason {
  if (kind !== 'rpc' && code === undefined) return 'options';
  const known = reasonOfText(message);
  if (known !== undefined) return known;
  if (obstacle !== undefined) return obstacle === 'certificate' ? 'denied' : 'unavailable';
  if (hasReason(message, 'no-leader', 'leader-changed', 'stopped', 'proposal-dropped')) return 'unavailable';
  if (hasReason(message, 'timed-out', 'deadline-exceeded')) return 'timeout';
  return hasReason(message, 'given-up') ? 'unavailable' : reasonOfStatus(code);
}

function reasonOfStatus(code: number | undefined): EtcdErrorReason {
  if (code === StatusCode.DeadlineExceeded) return 'timeout';
  return code === StatusCode.Unavailable || code === StatusCode.Canceled ? 'unavailable' : 'refused';
}
