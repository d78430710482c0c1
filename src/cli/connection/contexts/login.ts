/** A context may store only a user, so that a CI job can keep the password in a variable. */
import { attempt } from '../../../base/index.ts';
import type { Io } from '../../io/io.ts';
import { readEnvironment, variableName } from '../environment.ts';
import { localSpecs } from '../globals.ts';
import { includesEndpoint } from '../hosts.ts';
import { chooseContext } from './choose.ts';
import { addressesOf, type StoredContext, targetFlags } from './connection.ts';
import { ContextStore } from './store.ts';

export const readsLocal = (env: Io['env']): boolean =>
  readEnvironment(env, localSpecs, new Map()).values.get('local') === true;

/** Returns the password that the variables have for a context, unless a variable names another user or another cluster. */
export function loginOfVariables(
  env: Io['env'],
  context: Omit<StoredContext, 'isProtected'>,
): { readonly password: string } | undefined {
  const { name: contextName, connection } = context;
  const { user, password, authJwtToken } = connection;
  if (!user || user.includes(':') || password || authJwtToken) return undefined;
  if ((env['ETCDCTL_CONTEXT'] || contextName) !== contextName || readsLocal(env)) return undefined;
  const isOfOtherCluster = targetFlags.some((flag) => {
    const text = env[variableName(flag)];
    if (!text) return false;
    return flag === 'endpoints'
      ? !text.split(',').some((url) => includesEndpoint(addressesOf(context), url))
      : text !== connection[flag];
  });
  const [name, ...rest] = (env['ETCDCTL_USER'] || user).split(':');
  const found = env['ETCDCTL_PASSWORD'] || rest.join(':');
  return found && name === user && !isOfOtherCluster ? { password: found } : undefined;
}

/**
 * Returns the context of ETCDCTL_CONTEXT if only its own login in ETCDCTL_USER would turn it off. Otherwise an empty name.
 * The current context gets no such exception, or one `context use` would send a job that sets a user to another cluster.
 */
export function contextOfLogin(io: Io, env: Io['env'], typed: ReadonlyMap<string, unknown>): string {
  const name = chooseContext({ ...env, ETCDCTL_USER: undefined }, typed);
  const stored = name ? attempt(() => new ContextStore(io).read(name).context) : undefined;
  return stored && loginOfVariables(env, stored) ? stored.name : '';
}
