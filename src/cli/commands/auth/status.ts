import { type Client, ClientError, failedWith } from '../../../client/index.ts';
import { StatusCode } from '../../../protocol/grpc/index.ts';
import type { AuthStatusResponse } from '../../../protocol/wire/index.ts';
import { auth } from '../../../protocol/wire/services/auth.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { exactly } from '../../command-parts/arguments.ts';

/**
 * Finds out whether auth is enabled on etcd before 3.5, which has no AuthStatus request. It attempts a login with empty
 * credentials and looks at the error. The auth revision cannot be found this way.
 */
async function statusByLogin(
  context: Context,
  client: Client,
  unimplemented: ClientError,
): Promise<AuthStatusResponse> {
  const failure = await client.unary(auth.authenticate, {}, context.bounds).then(
    () => undefined,
    (error: unknown) => error,
  );
  if (!failedWith(failure, 'auth-disabled', 'wrong-password')) throw failure ?? unimplemented;
  return { header: undefined, enabled: failedWith(failure, 'wrong-password'), authRevision: 0n };
}

export const command = defineCommand({
  usage: '',
  mutatesCluster: false,
  flags: {},
  prints: () => ['authStatus'],
  options: (_flags, parsed) => exactly(0, parsed, 'auth status command does not accept any arguments'),
  run: async (context) => {
    const client = await context.client();
    const status = await client.auth.authStatus(context.bounds).catch((error: unknown) => {
      if (!(error instanceof ClientError) || error.code !== StatusCode.Unimplemented) throw error;
      return statusByLogin(context, client, error);
    });
    context.print.authStatus(status);
  },
});
