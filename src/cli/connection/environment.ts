import { sep } from 'node:path';
import { messageOf, type Warning, warning } from '../../base/index.ts';
import { type FlagSpecs, flagName } from '../flags/index.ts';

/** The result of reading the `ETCDCTL_*` variables. */
export interface EnvironmentReading {
  /** Values from variables, by flag name. Flags on the command line are not included. */
  readonly values: ReadonlyMap<string, unknown>;
  /** Warnings for stderr. */
  readonly warnings: readonly Warning[];
}

const prefix = 'ETCDCTL_';

/** Maps each variable of etcdctl v2 to the v3 flag whose variable replaces it. */
const v2Variables = new Map([
  ['CA_FILE', 'cacert'],
  ['CERT_FILE', 'cert'],
  ['KEY_FILE', 'key'],
  ['PEERS', 'endpoints'],
  ['ENDPOINT', 'endpoints'],
  ['USERNAME', 'user'],
]);

function unrecognized(variable: string): string {
  const flag = v2Variables.get(variable.slice(prefix.length));
  const hint = flag === undefined ? '' : `: it is for the v2 API; in v3: ${variableName(flag)}`;
  return `unrecognized environment variable ${variable}${hint}`;
}

/** `insecureSkipTlsVerify` -> `ETCDCTL_INSECURE_SKIP_TLS_VERIFY`. */
export const variableName = (flag: string): string => prefix + flagName(flag).toUpperCase().replaceAll('-', '_');

/**
 * Reads the `ETCDCTL_*` variables. A flag on the command line overrides its variable, with a
 * warning if the values differ (Go's etcdctl fails in that case). An invalid boolean counts as false. Any other
 * invalid value, and a variable without a matching flag, is ignored. Both cause a warning.
 * @param given the flags on the command line, with their values
 * @param silent variables that the command itself reads
 */
export function readEnvironment(
  env: Readonly<Record<string, string | undefined>>,
  specs: FlagSpecs,
  given: ReadonlyMap<string, unknown>,
  silent: readonly string[] = [],
): EnvironmentReading {
  const values = new Map<string, unknown>();
  const warnings: Warning[] = [];
  let known: ReadonlyMap<string, string> | undefined;

  for (const [variable, text] of Object.entries(env)) {
    if (!variable.startsWith(prefix) || text === undefined || silent.includes(variable)) continue;
    if (variable === 'ETCDCTL_REPLACES') continue; // read before the command line is parsed
    if (variable === 'ETCDCTL_IDENTITY') continue; // read only by the commands that have the flag
    if (variable === 'ETCDCTL_API') {
      if (text === '2')
        warnings.push(warning`ETCDCTL_API=2 is ignored: only the v3 API has this command with these flags`);
      else if (text !== '3' && text !== '') warnings.push(warning`ETCDCTL_API=${text} is ignored: it must be 2 or 3`);
      continue;
    }
    known ??= new Map(Object.keys(specs).map((flag) => [variableName(flag), flag]));
    const name = known.get(variable);
    const spec = name === undefined ? undefined : specs[name];
    if (name === undefined || spec === undefined) warnings.push(warning`${unrecognized(variable)}`);
    else if (text !== '') {
      try {
        const value = spec.parse(text);
        if (!given.has(name)) values.set(name, value);
        // If --user names the same user as ETCDCTL_USER, take the password from the variable. The commands that our
        // hints suggest rely on this, because they never contain a password.
        else if (
          name === 'user' &&
          !given.has('password') &&
          !env['ETCDCTL_PASSWORD'] &&
          !given.has('context') &&
          text.split(':')[0] === given.get(name)
        )
          values.set(name, value);
        else if (String(value) !== String(given.get(name)))
          warnings.push(warning`${variable} is ignored: --${flagName(name)} was given`);
      } catch (error) {
        // Go takes an invalid boolean for false. To ignore ETCDCTL_INSECURE_TRANSPORT=no would mean plaintext.
        const isSwitchedOff = spec.default === true && !given.has(name);
        if (isSwitchedOff) values.set(name, false);
        warnings.push(warning`${variable} ${isSwitchedOff ? 'counts as false' : 'is ignored'}: ${messageOf(error)}`);
      }
    }
  }
  return { values, warnings };
}

/** Returns the user's home directory, or an empty string. On Windows, only shells such as Git Bash set HOME. */
export const homeDirectory = (env: Readonly<Record<string, string | undefined>>): string =>
  env['HOME'] || (process.platform === 'win32' && env['USERPROFILE']) || '';

/** Replaces `~` at the start of a path. */
export const expandHome = (path: string, home: string): string =>
  path.startsWith('~/') || path.startsWith(`~${sep}`) ? home + path.slice(1) : path;
