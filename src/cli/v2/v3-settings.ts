/** Translates the connection flags and variables of v2 to v3, so that one code resolves and guards every target. */
import { globalFlags, variableName } from '../connection/index.ts';
import { flagName } from '../flags/index.ts';
import type { Io } from '../io/io.ts';
import { flagsInGo } from '../program/go-commands.ts';
import type { Typed } from './parse.ts';

/** The v2 flags for each v3 flag. Go takes the first that is set, and looks at each flag's variable before the next flag. */
const SOURCES = {
  endpoints: ['endpoints', 'endpoint', 'peers'],
  cacert: ['caFile'],
  cert: ['certFile'],
  key: ['keyFile'],
  user: ['username'],
  discoverySrv: ['discoverySrv'],
} as const;

/** These settings of v3 have no meaning for any v2 command. */
const OUTPUT_FLAGS = ['writeOut', 'hex', 'debug'];

/** @param takesV3Flags whether the variables of v3 apply too. Otherwise they are ignored, as Go ignores them. */
export function asV3Settings(typed: Typed, env: Io['env'], takesV3Flags: boolean): { flags: Typed; env: Io['env'] } {
  const ofGo = Object.keys(globalFlags).filter((key) => flagsInGo('etcdctl')?.includes(flagName(key)));
  const ignored = takesV3Flags ? OUTPUT_FLAGS : ofGo.filter((key) => key !== 'discoverySrvName');
  const translated = [...Object.values(SOURCES).flat(), 'insecureDiscovery'];
  const variables = { ...env };
  for (const key of [...ignored, ...translated, 'api']) delete variables[variableName(key)];
  // A health check that Go runs unattended must not ask for the password of a user that is meant for v3.
  const hasPassword = env['ETCDCTL_USER']?.includes(':') || env['ETCDCTL_PASSWORD'] || typed.has('password');
  if (!hasPassword) delete variables['ETCDCTL_USER'];
  const flags = new Map(
    [...typed].filter(([key]) => key in globalFlags && ![...OUTPUT_FLAGS, ...translated].includes(key)),
  );

  for (const [key, sources] of Object.entries(SOURCES)) {
    const source = sources.find((each) => typed.get(each) || env[variableName(each)]);
    if (source === undefined) continue;
    const text = typed.get(source);
    if (typeof text === 'string' && text !== '') flags.set(key, key === 'endpoints' ? text.split(',') : text);
    else variables[variableName(key)] = env[variableName(source)];
  }
  // Unlike v3, v2 accepts only secure records by default.
  if (flags.has('discoverySrv') || variables[variableName('discoverySrv')])
    flags.set('insecureDiscovery', Boolean(typed.get('insecureDiscovery') || env[variableName('insecureDiscovery')]));
  return { flags, env: variables };
}
