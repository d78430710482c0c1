import { rawText } from '../../../base/index.ts';
import { defineCommand } from '../../program/command.ts';
import { badArgs } from '../../errors/errors.ts';
import { permissionFlags, permissionRange } from './permission-range.ts';

export const command = defineCommand({
  usage: '<role name> <key> [endkey]',
  flags: permissionFlags,
  completions: ['roles', 'keys'],
  mutatesCluster: true,
  prints: () => ['roleRevokePermission'],
  options: (flags, { args }) => {
    const [role, key, end] = args;
    if (role === undefined || key === undefined) {
      throw badArgs('role revoke-permission command requires role name and key [endkey] as its argument');
    }
    // A permission that was granted with a mistyped flag as its end can only be revoked with the same word.
    return { typedKey: key, request: { role, ...permissionRange(flags, key, end, 'accept').range } };
  },
  run: async (context, { typedKey, request }) => {
    const { auth } = await context.client();
    const response = await auth.roleRevokePermission(request, context.bounds);
    // Print the key as typed, even if it is empty and stands for all keys.
    context.print.roleRevokePermission(request.role, typedKey, rawText(request.range_end), response);
  },
});
