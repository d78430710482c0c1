import { Permission_Type } from '../../../protocol/wire/index.ts';
import { defineCommand } from '../../program/command.ts';
import { badArgs, validValues } from '../../errors/errors.ts';
import { permissionFlags, permissionRange } from './permission-range.ts';

const types: Readonly<Record<string, Permission_Type>> = Permission_Type;

function permissionType(text: string): Permission_Type {
  const type = types[text.toUpperCase()];
  if (type === undefined)
    throw badArgs(`invalid permission type: ${text}`, validValues(['read', 'write', 'readwrite']));
  return type;
}

export const command = defineCommand({
  usage: '<role name> <permission type> <key> [endkey]',
  flags: permissionFlags,
  completions: ['roles', { words: ['read', 'readwrite', 'write'] }, 'keys'],
  mutatesCluster: true,
  prints: () => ['roleGrantPermission'],
  options: (flags, { args }) => {
    const [name, type, key, end] = args;
    if (name === undefined || type === undefined || key === undefined) {
      throw badArgs('role grant command requires role name, permission type, and key [endkey] as its argument');
    }
    const permType = permissionType(type);
    return { name, perm: { permType, ...permissionRange(flags, key, end, 'refuse').range } };
  },
  run: async (context, request) => {
    const { auth } = await context.client();
    context.print.roleGrantPermission(request.name, await auth.roleGrantPermission(request, context.bounds));
  },
});
