/** Decides which of the endpoints on a command line a command uses. */
import {
  addedUp,
  type EndpointList,
  globalFlags,
  narrowed,
  onlyEndpoints,
  type TargetTraits,
  variableName,
} from '../../connection/index.ts';
import type { Io } from '../../io/io.ts';
import { type Parsed, withFlags } from '../program.ts';

/** A command of Go's that reads one member refuses several endpoints, so no script depends on their adding up. */
const addsUp = ({ endpointUse }: TargetTraits, isGo: boolean): boolean =>
  endpointUse === 'each' || endpointUse === 'all' || (isGo && endpointUse !== 'one');

/**
 * Returns the command line with a single `--endpoints`, which stands for all its lists, or for `--only-endpoints`.
 * @param isGo whether Go's etcdctl accepts the command line
 */
export function withChosenEndpoints(io: Io, command: TargetTraits, isGo: boolean, parsed: Parsed): Parsed {
  const { flags, typed, texts } = parsed;
  const lists = (key: string): EndpointList[] => texts(key).map((text) => globalFlags.endpoints.parse(text));
  if (!('onlyEndpoints' in flags)) return parsed;
  const only = onlyEndpoints(lists('onlyEndpoints').at(-1), io.env[variableName('onlyEndpoints')]);
  if (only !== undefined) {
    const endpointTexts = [texts('onlyEndpoints').at(-1) ?? io.env[variableName('onlyEndpoints')] ?? ''];
    const { endpoints } = narrowed([only]);
    const withEndpoints = { ...parsed, typed: new Map(typed).set('endpoints', endpoints), endpointTexts };
    return withFlags(withEndpoints, { endpoints, onlyEndpoints: only });
  }
  if (!typed.has('endpoints')) return parsed;
  const { endpoints, added } = (addsUp(command, isGo) ? addedUp : narrowed)(lists('endpoints'));
  const endpointLists = added.length === 0 ? undefined : { lists: added, mustBeOneCluster: !addsUp(command, isGo) };
  return withFlags({ ...parsed, endpointLists, endpointTexts: texts('endpoints') }, { endpoints });
}
