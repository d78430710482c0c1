import { warning } from '../../../base/index.ts';
import { variableName } from '../environment.ts';
import { globalFlags } from '../globals.ts';
import type { Run } from '../../io/run.ts';
import { settingsOf } from '../make-settings.ts';
import { printedConnection } from '../printed-connection.ts';
import type { Choice, SettingsSource, Typed } from '../settings.ts';
import { admitTarget } from './admit.ts';
import { hasSelectingVariable, readingContexts } from './choose.ts';
import { accessFlags, withoutOverridden, connectionFlags, fileFlags, type StoredContext } from './connection.ts';
import { loginOfVariables } from './login.ts';
import { ContextStore } from './store.ts';

export async function contextChoice(run: Run, name: string, source: SettingsSource, typed: Typed): Promise<Choice> {
  const given = new Set(typed.keys());
  const { context, ...applied } = { ...source, ...applyContext(run, name, source, typed) };
  await admitTarget(run, context, { ...applied, given });
  const isUnchanged = !accessFlags.some((flag) => typed.has(flag));
  return {
    printed: () => ({
      ...printedConnection(run.io, { ...applied, set: given }, name),
      ...(!typed.has('context') && { implicitContext: name }),
      avoidsAlias: isUnchanged,
    }),
    settings: async () => ({ ...(await settingsOf(run, applied, isUnchanged ? name : undefined)), context }),
  };
}

/**
 * Reads the chosen context. Its connection settings override environment variables, and command-line flags override the
 * context.
 */
function applyContext(
  { io, reporter }: Run,
  name: string,
  { flags, set }: SettingsSource,
  typed: Typed,
): SettingsSource & { readonly context: StoredContext } {
  const { context, warnings } = readingContexts(() => new ContextStore(io).read(name));
  for (const each of warnings) reporter.inform(each);
  // Collect the flags whose environment variables the context overrides. ETCDCTL_METRICS_URLS is the exception: it
  // still applies when a context is used.
  const open = connectionFlags.filter((flag) => !(flag === 'metricsUrls' ? set : typed).has(flag));
  const own = withoutOverridden(context.connection, (flag) => typed.has(flag));
  // An alias may repeat the context's user.
  const user = typed.get('user') === context.connection.user ? context.connection.user : own.user;
  const login = typed.has('password')
    ? undefined
    : loginOfVariables(io.env, { ...context, connection: { ...own, ...(user && { user }) } });
  const connection = { ...own, ...login };
  const isUsed = (flag: string): boolean => flag === 'user' && login !== undefined;
  const unused = open.filter((flag) => hasSelectingVariable(io.env, flag) && !isUsed(flag)).map(variableName);
  if (unused.length > 0) reporter.inform(warning`--context was given, which overrides ${unused.join(', ')}`);
  // admit.ts judges the flags that select another cluster.
  const overruled = [...fileFlags, 'user' as const].filter(
    (flag) => typed.has(flag) && ![undefined, typed.get(flag)].includes(context.connection[flag]),
  );
  if (overruled.length > 0)
    reporter.inform(
      warning`the command line overrules ${overruled.map((flag) => `--${flag}`).join(', ')} of the context ${name}`,
    );
  const values = open.map((flag) => [flag, connection[flag] ?? globalFlags[flag].default]);
  return {
    context,
    flags: { ...flags, ...Object.fromEntries(values) },
    set: new Set([
      ...[...set].filter((flag) => !open.some((other) => other === flag)),
      ...(connection.endpoints ? ['endpoints'] : []),
    ]),
  };
}
