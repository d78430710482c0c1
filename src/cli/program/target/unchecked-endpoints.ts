/**
 * Finds the endpoints that a health check was given, but would leave out. Go's etcdctl ignores further arguments and
 * the later lines of a list, so a gate with `--endpoints LIVE DEAD` passes.
 */
import { explained, hint, warning } from '../../../base/index.ts';
import { withoutPassword } from '../../../base/etcd/endpoint-passwords.ts';
import {
  distinctEndpoints,
  includesEndpoint,
  type Settings,
  shownEndpoint,
  variableName,
} from '../../connection/index.ts';
import { commandError } from '../../errors/errors.ts';
import type { Invocation } from '../invocation.ts';

const wordsOf = (texts: readonly string[]): string[] => texts.flatMap((text) => text.match(/[^\s,"]+/g) ?? []);

/** Returns the arguments of a health check that look like endpoints. */
export function strayEndpoints({ args, endpointTexts, io, takesFurtherWords }: Invocation): string[] {
  const texts = endpointTexts ?? [io.env[variableName('endpoints')] ?? ''];
  const hasBareHosts = wordsOf(texts).some((word) => /^[\w-]+$/.test(word));
  const isEndpoint = (word: string): boolean => /[.:]/.test(word) || (hasBareHosts && !/^(true|false)$/.test(word));
  return takesFurtherWords ? [] : wordsOf(args).filter(isEndpoint);
}

function uncheckedEndpoints(line: Invocation, settings: Settings): string[] {
  const { flags, io } = line;
  const readsVariable = settings.context === undefined && settings.local === undefined;
  const texts = line.endpointTexts ?? (readsVariable ? [io.env[variableName('endpoints')] ?? ''] : []);
  // The path of a socket may have spaces.
  const sockets = flags.endpoints.filter((endpoint) => /^unixs?:/.test(endpoint));
  // Of a text that the flag's parser has read whole, only DNS can replace the endpoints without the user's intent.
  const isReplaced = flags.discoverySrv !== '' || !line.set.has('endpoints');
  const listed = wordsOf(texts.filter((text) => isReplaced || /[^\s,]\s+[^\s,]|[\r\n]/.test(text.trim())));
  const used = [...settings.client.endpoints, ...wordsOf(sockets)];
  return distinctEndpoints([...listed, ...strayEndpoints(line)]).filter((word) => !includesEndpoint(used, word));
}

/**
 * Returns the settings of a health check. A script for Go's `endpoint health` also checks the endpoints that Go leaves
 * out. Go's other commands keep their result, and name these endpoints.
 * @throws {CliError} exit code 1 if an endpoint would be left out of a line that is not a script's line for Go
 */
export function withAllEndpoints(line: Invocation, settings: Settings): Settings {
  const { reporter, isGoLine: isGo } = line;
  const addsEndpoints = line.command.endpointUse === 'all';
  const { client, context, local, route } = settings;
  if (line.endpointTexts?.includes('') && client.endpoints.length > 0)
    reporter.report(warning`one --endpoints is empty, so only the others are checked. A variable may be unset`);
  const unchecked = uncheckedEndpoints(line, settings);
  if (unchecked.length === 0) return settings;
  // The credentials of a context or of this node must not go to an endpoint of another cluster.
  if (isGo && addsEndpoints && (context ?? local ?? route) === undefined)
    return { ...settings, client: { ...client, endpoints: [...client.endpoints, ...unchecked.map(withoutPassword)] } };
  const problem = `endpoints that were given, but not checked: ${unchecked.map(shownEndpoint).join(', ')}`;
  const fix =
    line.flags.discoverySrv === ''
      ? hint`give one list with commas, and without spaces or line breaks, as in --endpoints=URL1,URL2`
      : hint`the records of --discovery-srv replace the endpoints, so give only one of the two`;
  if (!line.isLenient || addsEndpoints) throw commandError(problem, [fix]);
  reporter.report(explained(warning`${problem}`, [fix]));
  return settings;
}
