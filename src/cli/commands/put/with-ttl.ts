import { ClientError } from '../../../client/index.ts';
import { isTransient, lacksQuorum } from '../../../operations/cluster/index.ts';
import type { Init, PutRequest } from '../../../protocol/wire/index.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { hex16 } from '../../printers/text.ts';
import type { Context } from '../../program/context.ts';

/** Puts a key with a new lease. If etcd refuses the put, the lease is revoked. */
export async function putWithTtl(context: Context, request: Init<PutRequest>, seconds: number): Promise<void> {
  const { kv, lease } = await context.client();
  const { ID, TTL } = await lease.leaseGrant({ TTL: BigInt(seconds) }, context.freshBounds());
  const response = await kv.put({ ...request, lease: ID }, context.freshBounds()).catch(async (error: unknown) => {
    if (!(error instanceof ClientError)) throw error;
    // An unanswered put may still be applied. Revoking its lease would then delete the key, whose old value is gone.
    const isUnanswered = isTransient(error) || lacksQuorum(error);
    const revoke = (): Promise<boolean> =>
      lease.leaseRevoke({ ID }, context.freshBounds()).then(
        () => true,
        () => false,
      );
    if (!isUnanswered && (await revoke())) throw error;
    const rest = `the lease ${hex16(ID)} expires within ${TTL}s${isUnanswered ? ', with the key if the put was applied' : ''}`;
    throw new CliError(ExitCode.Error, error.message, { details: [...error.lines(), rest], cause: error });
  });
  context.print.put(response);
  context.inform(`the key expires in ${TTL}s, with the lease ${hex16(ID)}`);
}
