import { type AuthApi, type CallBounds, failedWith } from '../../../client/index.ts';
import { defineCommand } from '../../program/command.ts';
import { exactly } from '../../command-parts/arguments.ts';

/** Enables authentication. If the root user lacks the root role, grants it first, as etcdctl does. */
async function enable(auth: AuthApi, bounds: CallBounds): Promise<void> {
  try {
    await auth.authEnable(bounds);
  } catch (error) {
    if (!failedWith(error, 'no-root-role')) throw error;
    await addRootRole(auth, bounds);
    await auth.authEnable(bounds);
  }
}

async function addRootRole(auth: AuthApi, bounds: CallBounds): Promise<void> {
  try {
    await auth.roleAdd({ name: 'root' }, bounds);
  } catch (error) {
    if (!failedWith(error, 'role-exists')) throw error;
  }
  await auth.userGrantRole({ user: 'root', role: 'root' }, bounds);
}

export const command = defineCommand({
  usage: '',
  flags: {},
  mutatesCluster: true,
  prints: () => ['outcome'],
  options: (_flags, parsed) => exactly(0, parsed, 'auth enable command does not accept any arguments'),
  run: async (context) => {
    const { auth } = await context.client();
    await enable(auth, context.bounds);
    context.print.outcome('Authentication Enabled\n', { enabled: true });
  },
});
