/** A context may store only a user, so that a CI job can keep the password in a variable. */
import { attempt } from '../../../base/index.ts';
import type { Io } from '../../io/io.ts';
import { readEnvironment, variableName } from '../environment.ts';
import { localSpecs } from '../globals.ts';
import { includesEndpoint } from '../hosts.ts';
import { chooseContext } from './choose.ts';
import { type Connection, targetFlags } from './connection.ts';
import { ContextStore } from './store.ts';

export const readsLocal = (env: Io['env']): boolean =>
  readEnvironment(env, localSpecs, new Map()).values.get('local') === true;

/** Returns the password that the variables have for a context, unless a variable names another user or another cluster. */
export function loginOfVariables(
  env: Io['env'],
  { name: contextName, connection }: { readonly name: string; readonly connection: Connection },
): { readonly password: string } | undefined {
  const { user, password, authJwtToken, endpoints = [] } = connection;
  if (!user || user.includes(':') || password || authJwtToken) return undefined;
  if ((env['ETCDCTL_CONTEXT'] || contextName) !== contextName || readsLocal(env)) return undefined;
  const isOfOtherCluster = targetFlags.some((flag) => {
    const text = env[variableName(flag)];
    if (!text) return false;
    return flag === 'endpoints'
      ? !text.split(',').some((url) => includesEndpoint(endpoints, url))
      : text !== connection[flag];
  });
  const [name, ...rest] = (env['ETCDCTL_USER'] || user).split(':');
  const found = env['ETCDCTL_PASSWORD'] || rest.join(':');
  return found && name === user && !isOfOtherCluster ? { password: found } : undefined;
}

/** Returns the selected context if only its own login in the variables would turn it off. Otherwise an empty name. */
export function contextOfLogin(io: Io, env: Io['env'], typed: ReadonlyMap<string, unknown>): string {
  const name = attempt(() => chooseContext({ ...env, ETCDCTL_USER: undefined, ETCDCTL_PASSWORD: undefined }, typed));
  const stored = name ? attempt(() => new ContextStore(io).read(name).context) : undefined;
  return stored && loginOfVariables(env, stored) ? stored.name : '';
}
