import { explained, hint, warning } from '../../../base/index.ts';
import { ContextStore, outsideOf } from '../../connection/contexts/index.ts';
import { accessFlags, type GlobalValues, type StoredContext, targetFlags } from '../../connection/index.ts';
import { commandError } from '../../errors/errors.ts';
import type { Io } from '../../io/io.ts';
import { hasTrait } from '../../io/release-traits.ts';
import { defineCommand, type Arguments } from '../../program/command.ts';
import { only } from '../../command-parts/arguments.ts';
import { informOfVariables } from './variables.ts';

const V2_JOBS = explained(
  warning`this host replaces etcdctl 3.3. This account's v2 jobs that name no endpoint now get the v3 API, which lacks their keys`,
  [hint`give those jobs ETCDCTL_CONTEXT="". Or use no current context, and set ETCDCTL_CONTEXT only in your own shell`],
);

/** The connection flags of this command come from an alias, and would overrule the context in every later command. */
async function refuseOtherAlias(
  io: Io,
  { name, connection }: StoredContext,
  flags: GlobalValues,
  { given, endpointLists }: Arguments,
): Promise<void> {
  if (!accessFlags.some((flag) => given.has(flag)) || !targetFlags.some((flag) => connection[flag])) return;
  const outside = await outsideOf(io, connection, { flags, given, set: given, endpointLists: endpointLists?.lists });
  if (outside?.isUnrelated !== true) return;
  throw commandError(
    `commands with these flags would still go to ${outside.place}, which is not in the context ${name}: nothing was done`,
    [hint`leave out the connection flags. If an alias adds them, remove it first, as with "unalias etcdctl"`],
  );
}

export const command = defineCommand({
  usage: '<name>',
  examples: ['etcdctl context use prod', 'etcdctl context use ""'],
  long: 'Set the current context. Commands use it unless a flag or variable sets the connection. Pass "" to clear it.',
  flags: {},
  completions: 'contexts',
  offline: true,
  prints: () => ['outcome'],
  options: (flags, invocation) => ({
    name: only(invocation, 'context use takes the name of a context'),
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the global flags are among what every command inherits
    flags: flags as GlobalValues,
    invocation,
  }),
  run: async (context, { name, flags, invocation }) => {
    const store = new ContextStore(context.io);
    // A context that cannot be used would make every command fail.
    if (name !== '') await refuseOtherAlias(context.io, store.read(name).context, flags, invocation);
    store.use(name);
    const text = name === '' ? 'No context is the current one\n' : `${name} is the current context\n`;
    context.print.outcome(text, { current: name });
    if (name !== '' && hasTrait(context.replaces, 'defaultsToV2')) context.report(V2_JOBS);
    informOfVariables(context);
  },
});
