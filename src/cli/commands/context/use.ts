import { ContextStore } from '../../connection/contexts/index.ts';
import { hasTrait } from '../../io/release-traits.ts';
import { defineCommand } from '../../program/command.ts';
import { only } from '../../command-parts/arguments.ts';
import { informOfVariables } from './variables.ts';

const V2_JOBS = `Warning: this host replaces etcdctl 3.3. This account's v2 jobs that name no endpoint now get the v3 API, which lacks their keys
  hint: give those jobs ETCDCTL_CONTEXT="". Or use no current context, and set ETCDCTL_CONTEXT only in your own shell`;

export const command = defineCommand({
  usage: '<name>',
  examples: ['etcdctl context use prod', 'etcdctl context use ""'],
  long: 'Set the current context. Commands use it unless a flag or variable sets the connection. Pass "" to clear it.',
  flags: {},
  completions: 'contexts',
  offline: true,
  prints: () => ['outcome'],
  options: (_flags, invocation) => only(invocation, 'context use takes the name of a context'),
  run: async (context, name) => {
    const store = new ContextStore(context.io);
    if (name !== '') store.read(name); // A context that cannot be used would make every command fail.
    store.use(name);
    const text = name === '' ? 'No context is the current one\n' : `${name} is the current context\n`;
    context.print.outcome(text, { current: name });
    if (name !== '' && hasTrait(context.io.replaces, 'defaultsToV2')) context.note(V2_JOBS);
    informOfVariables(context);
  },
});
