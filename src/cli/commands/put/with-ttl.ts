import { detailsOf } from '../../../base/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { ClientError } from '../../../client/index.ts';
import { mayHaveBeenApplied } from '../../../client/outcome.ts';
import type { PutResponse } from '../../../protocol/wire/index.ts';
import { CliError, withDetails } from '../../errors/errors.ts';
import { hex16 } from '../../printers/text.ts';
import type { Context } from '../../program/context.ts';

type Failure = ClientError | OperationError | CliError;

const isFailure = (error: unknown): error is Failure =>
  error instanceof ClientError || error instanceof OperationError || error instanceof CliError;

/** @param isGuarded a conditional put has looked for its write, and reports a doubt as an OperationError */
function mayBeApplied(error: Failure, isGuarded: boolean): boolean {
  if (error instanceof ClientError) return !isGuarded && mayHaveBeenApplied(error);
  return error instanceof OperationError && error.reason !== 'conflict';
}

/** Puts a key with a new lease, and prints the response. If the key is not written, the lease is revoked. */
export async function putWithTtl(
  context: Context,
  seconds: number,
  put: (lease: bigint) => Promise<PutResponse>,
  { isGuarded = false } = {},
): Promise<PutResponse> {
  const { lease } = await context.client();
  const { ID, TTL } = await lease.leaseGrant({ TTL: BigInt(seconds) }, context.freshBounds());
  const response = await put(ID).catch(async (error: unknown) => {
    if (!isFailure(error)) throw error;
    // A put may be applied in spite of its error. Revoking its lease would then delete the key, whose old value is gone.
    const isUncertain = mayBeApplied(error, isGuarded);
    const revoke = (): Promise<boolean> =>
      lease.leaseRevoke({ ID }, context.freshBounds()).then(
        () => true,
        () => false,
      );
    if (!isUncertain && (await revoke())) throw error;
    const rest = `the lease ${hex16(ID)} expires within ${TTL}s${isUncertain ? ', with the key if the put was applied' : ''}`;
    throw withDetails(error, [...detailsOf(error), rest]);
  });
  context.print.put(response);
  context.inform(`the key expires in ${TTL}s, with the lease ${hex16(ID)}`);
  return response;
}
