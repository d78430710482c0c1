import { connectionFlags } from './contexts/connection.ts';
import { flagName } from './flags/index.ts';

/**
 * Repeats the connection flags of a command line without secrets, so that a suggested command reaches the same cluster.
 * @param values the flags that `options` of a command receives, which include the global ones
 */
export function connectionArguments(values: object, given: ReadonlySet<string>): string[] {
  return ['context', ...connectionFlags]
    .filter((flag) => given.has(flag) && flag !== 'password' && flag !== 'authJwtToken')
    .map((flag) => {
      const value = String(Reflect.get(values, flag));
      return `--${flagName(flag)}=${flag === 'user' ? value.split(':')[0] : value}`;
    });
}
