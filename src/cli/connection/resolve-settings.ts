import { warning } from '../../base/index.ts';
import { chooseContext, localFlagsOf, replacedContext } from './contexts/choose.ts';
import { targetFlags } from './contexts/connection.ts';
import { badArgs } from '../errors/errors.ts';
import { connectionSpecs } from './globals.ts';
import type { Run } from '../io/run.ts';
import type { Route } from './kubectl/route.ts';
import { printedConnection } from './printed-connection.ts';
import { settingsOf } from './make-settings.ts';
import type { Choice, Typed, Settings, SettingsSource } from './settings.ts';
import { refuseEmptyFlags } from '../flags/index.ts';

export { settingsOf };

/**
 * Chooses this node's member, a context, or the flags and variables alone.
 * @param source the global flags, merged with their variables
 * @param typed the flags on the command line, with their values
 * @throws {CliError} exit code 1 if `admitTarget` refuses the connection
 */
export async function chooseConnection(run: Run, source: SettingsSource, typed: Typed): Promise<Choice> {
  const { io } = run;
  refuseEmptyFlags(connectionSpecs, typed);
  if (usesLocal(run, source, typed)) {
    const { localChoice } = await import('./local/apply.ts');
    return localChoice(run, source, typed);
  }
  // As a kubectl plugin, etcdctl follows kubectl's current context instead of its own current context.
  const env = io.isKubectlPlugin === true ? { ETCDCTL_CONTEXT: '', ...io.env } : io.env;
  let name = chooseContext(env, typed);
  // v2 has its own users, so its login says nothing about a context.
  if (name === '' && !source.isV2 && env['ETCDCTL_USER'] && env['ETCDCTL_CONTEXT']) {
    const { contextOfLogin } = await import('./contexts/login.ts');
    name = contextOfLogin(io, env, typed);
  }
  if (name !== '') {
    const { contextChoice } = await import('./contexts/apply.ts');
    return contextChoice(run, name, source, typed);
  }
  const searches = io.isKubectlPlugin === true && !source.set.has('kubePod');
  const direct = searches ? { ...source, flags: { ...source.flags, kubePod: 'auto' } } : source;
  const given = new Set(typed.keys());
  const replaced = replacedContext(io, given, source.use);
  if (replaced !== undefined) {
    const { admitTarget } = await import('./contexts/admit.ts');
    await admitTarget(run, replaced, { ...direct, given });
  }
  if (io.env['ETCDCTL_CONTEXT'] && !typed.has('context'))
    run.reporter.inform(warning`ETCDCTL_CONTEXT is ignored: another flag or variable sets the connection`);
  const suggestion: Settings['suggestion'] = async (_, hasNoListener) => {
    const { unreachedHint } = await import('./unreached-hint.ts');
    return unreachedHint(io, source, hasNoListener);
  };
  return {
    printed: (settings) => printedConnection(io, settings?.route ? withPod(direct, settings.route) : direct, ''),
    settings: () => settingsOf(run, { ...direct, suggestion }),
  };
}

/**
 * Suggested commands name the pod that was found. With `--kube-pod=auto` they would search again, and could reach another
 * cluster if kubectl's current context has changed.
 */
const withPod = (source: SettingsSource, { target }: Route): SettingsSource => ({
  ...source,
  flags: { ...source.flags, kubePod: `${target.namespace}/${target.pod}` },
  set: new Set([...source.set, 'kubePod']),
});

/**
 * ETCDCTL_LOCAL is ignored if anything else names a cluster, so that the node's certificates are never sent to another
 * cluster.
 */
function usesLocal({ io, reporter }: Run, { flags, set }: SettingsSource, typed: Typed): boolean {
  if (localFlagsOf(typed).length > 0) return true;
  const isInvalid = Boolean(io.env['ETCDCTL_LOCAL']) && !set.has('local');
  if (!flags.local && !isInvalid) return false;
  const isNamed =
    io.isKubectlPlugin === true || Boolean(typed.get('context')) || targetFlags.some((flag) => set.has(flag));
  // An invalid ETCDCTL_LOCAL is an error. If it were ignored, the command would go to the current context's cluster
  // instead of this node's member.
  if (isInvalid && !isNamed) throw badArgs('invalid ETCDCTL_LOCAL: set it to true or false');
  if (isNamed && !isInvalid)
    reporter.inform(warning`ETCDCTL_LOCAL is ignored: another flag or variable names the cluster`);
  return !isNamed;
}
