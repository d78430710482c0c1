import { explained, hint, printable, warning } from '../../../base/index.ts';
import { ContextStore, type Destination, loginOfVariables, outsideOf } from '../../connection/contexts/index.ts';
import {
  accessFlags,
  globalFlags,
  type GlobalValues,
  readEnvironment,
  type StoredContext,
  targetFlags,
  variableName,
} from '../../connection/index.ts';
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

/** Flags come from an alias. Like variables, they would overrule the context in every later command. */
async function refuseOtherCluster(
  io: Io,
  stored: StoredContext,
  typedFlags: GlobalValues,
  line: Arguments,
): Promise<void> {
  const { name, connection } = stored;
  const named = io.env['ETCDCTL_CONTEXT'];
  if (named && named !== name)
    throw commandError(`commands would still use the context ${printable(named)}: nothing was done`, [
      hint`unset ETCDCTL_CONTEXT`,
    ]);
  // A sandbox's variables end with its shell. A password selects no cluster, and a named context can have its own login.
  const isOwn = (variable: string): boolean =>
    Boolean(io.env['SANDBOX_ETCD_ENDPOINTS']) ||
    variable === 'ETCDCTL_PASSWORD' ||
    (variable === 'ETCDCTL_USER' && named === name && loginOfVariables(io.env, stored) !== undefined);
  const env = Object.fromEntries(Object.entries(io.env).filter(([variable]) => !isOwn(variable)));
  const { values } = readEnvironment(env, globalFlags, new Map([...line.given].map((flag) => [flag, undefined])));
  const flags: GlobalValues = { ...typedFlags, ...Object.fromEntries(values) };
  const set = new Set([...line.given, ...values.keys()]);
  const isLocal = flags.local && !targetFlags.some((flag) => set.has(flag));
  const settings = [...accessFlags.filter((flag) => set.has(flag)), ...(isLocal ? ['local'] : [])];
  if (settings.length === 0 || !targetFlags.some((flag) => connection[flag])) return;
  const destination = { flags, given: line.given, set, endpointLists: line.endpointLists?.lists };
  const outside = await outsideOf(io, stored, { ...destination, ...(isLocal && (await localPart(io, flags))) });
  if (outside?.isUnrelated !== true) return;
  const variables = settings.filter((flag) => !line.given.has(flag)).map(variableName);
  const source = variables.length === settings.length ? 'variables' : 'flags';
  const leaveOut = hint`leave out the connection flags. If an alias adds them, remove it first, as with "unalias etcdctl"`;
  throw commandError(
    `commands with these ${source} would still go to ${outside.place}, which is not in the context ${name}: nothing was done`,
    [...(source === 'flags' ? [leaveOut] : []), ...(variables.length > 0 ? [hint`unset ${variables.join(' ')}`] : [])],
  );
}

/** `--local` counts like the endpoints of this node's member. */
async function localPart(io: Io, flags: GlobalValues): Promise<Pick<Destination, 'flags' | 'advertisedUrls'>> {
  const { localMemberOf, rootOf } = await import('../../connection/local/index.ts');
  const search = { root: rootOf(flags.localRoot || io.nodeRoot), member: flags.localMember };
  const { connection, advertisedUrls } = localMemberOf(io, search, {});
  return { flags: { ...flags, ...connection }, advertisedUrls };
}

export const command = defineCommand({
  usage: '<name>',
  flags: {},
  completions: 'contexts',
  offline: true,
  prints: () => ['outcome'],
  options: (flags, parsed) => ({
    name: only(parsed, 'context use takes the name of a context'),
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the global flags are among what every command inherits
    flags: flags as GlobalValues,
    parsed,
  }),
  run: async (context, { name, flags, parsed }) => {
    const store = new ContextStore(context.io);
    // A context that cannot be used would make every command fail.
    if (name !== '') await refuseOtherCluster(context.io, store.read(name).context, flags, parsed);
    store.use(name);
    const text = name === '' ? 'No context is the current one\n' : `${name} is the current context\n`;
    context.print.outcome(text, { current: name });
    if (name !== '' && hasTrait(context.replaces, 'defaultsToV2')) context.report(V2_JOBS);
    informOfVariables(context);
  },
});
