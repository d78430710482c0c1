import { messageOf } from '../../../base/index.ts';
import { GrpcError } from '../errors.ts';
import { StatusCode } from '../status.ts';
import type { Outcome } from './types.ts';

/** Statuses of calls that the server ends by itself, with the messages of grpc-go's server. */

export const OK: Outcome = { code: StatusCode.OK, details: '' };

export const deadlineExceeded: Outcome = { code: StatusCode.DeadlineExceeded, details: 'context deadline exceeded' };

export const canceled: Outcome = { code: StatusCode.Canceled, details: 'context canceled' };

export const unknown = (details: string): Outcome => ({ code: StatusCode.Unknown, details });

export const internal = (details: string): Outcome => ({ code: StatusCode.Internal, details });

/**
 * Converts an error to a status. A GrpcError keeps its status, with its metadata as trailers; any other error becomes
 * Unknown.
 */
export function outcomeOf(error: unknown): Outcome {
  if (error instanceof GrpcError) return { code: error.code, details: error.details, trailers: error.metadata };
  return { code: StatusCode.Unknown, details: messageOf(error) };
}

/**
 * When a call ends, all code that still waits on the call gets this error. One instance is shared, to avoid creating an
 * error for every call.
 */
export const canceledError = new GrpcError(canceled.code, canceled.details);
