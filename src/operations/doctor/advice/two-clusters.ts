/** The steps that come before a cluster is given up. The number of its members says nothing about its data. */
import { etcdctl, etcdutl, type ShellCommand } from '../../../base/index.ts';
import { ClientError } from '../../../client/index.ts';
import type { Facts } from '../evidence/facts.ts';
import { endpointsOf, type OtherCluster, type Situation } from '../evidence/node/situation.ts';
import { command, type Fix, inTurn, joined, phrase, variant } from '../fix.ts';

/** Where a cluster's data can be read: at a member that serves clients, or else in the files of a stopped member. */
export type Side =
  | { readonly endpoint: string; readonly revision?: bigint | undefined }
  | { readonly dataDir: string; readonly walDir?: string | undefined };

/** @param endpoints a list with commas. A snapshot is taken from one member. */
export async function sideAt(facts: Facts, endpoints: string): Promise<Side> {
  const [endpoint = 'URL'] = endpoints.split(',');
  const answer = endpoint === 'URL' ? undefined : await facts.statusAt?.(endpoint);
  return { endpoint, revision: answer instanceof ClientError ? undefined : answer?.header?.revision };
}

/** The revision in a file's name keeps a later run of these steps from overwriting the file with other data. */
const fileOf = (side: Side, at: number): string =>
  `side${at + 1}${'endpoint' in side && side.revision ? `-rev${side.revision}` : ''}.db`;

const saveCommand = (side: Side, at: number): ShellCommand =>
  'endpoint' in side
    ? etcdctl`snapshot save ${fileOf(side, at)} ${{ endpoints: side.endpoint }}`
    : etcdutl`salvage ${side.dataDir} ${{ walDir: side.walDir }} --all-entries --output=${fileOf(side, at)}`;

/** Only a pair of sides gets commands without placeholders, because more commands would not fit the screen. */
export function saveAndCompare(sides: readonly Side[] | 'each-host'): Fix {
  const isPair = sides !== 'each-host' && sides.length === 2;
  const where = sides === 'each-host' ? '. Save each side on its own host' : '';
  const saves = isPair ? sides.map(saveCommand) : [etcdctl`snapshot save FILE --only-endpoints=URL`];
  const diff = etcdutl`snapshot diff ${isPair ? sides.map(fileOf) : ['FILE1', 'FILE2']}`;
  const commands = [...saves, diff].map((each) => command(each));
  return phrase`save and compare ${isPair ? 'both' : 'all'} sides, because each may have writes of its own${where}: ${joined(', ', commands)}`;
}

/**
 * Puts the comparison before the steps that give up a side. Together they would push the comparison off the screen, so the
 * screen has only the comparison.
 * @param withoutLoss the steps for the screen, if they give up only a side that has never taken a write
 */
export function chooseSide(sides: readonly Side[], steps: Fix, withoutLoss?: Fix | false): Fix {
  const compare = saveAndCompare(sides);
  const next = inTurn(compare, 'doctor --verbose shows how to keep either side, with member replace or member add');
  return variant(inTurn(compare, steps), 'screen', withoutLoss || next);
}

/** A new cluster begins at revision 1. */
export const isBlank = (side: Side): boolean => 'endpoint' in side && side.revision === 1n;

/** The node's member, and the cluster of the other members. */
export async function sidesHere(facts: Facts, { own, node }: Situation, other: OtherCluster): Promise<[Side, Side]> {
  const here = own
    ? { endpoint: own.endpoint, revision: own.status.header?.revision }
    : { dataDir: node.data?.path ?? 'DATA-DIR', walDir: node.data?.walDir };
  return [here, await sideAt(facts, endpointsOf(other))];
}
