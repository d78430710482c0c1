import type { Advice } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { ClientError } from '../../client/index.ts';
import { CliError } from '../errors/errors.ts';

/** The lines below an error's message. `OperationError.details` would lack the connection flags of its commands. */
export function detailsOf(error: unknown): readonly Advice[] {
  if (error instanceof CliError) return error.details;
  if (error instanceof OperationError) return error.advice;
  return error instanceof ClientError ? error.lines() : [];
}
