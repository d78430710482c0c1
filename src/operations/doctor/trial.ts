/**
 * Tries each fix that edits the member's definition, before it is printed. The edits are applied to a copy of the
 * settings, and the checks of a definition run again as if the member were about to start with that copy.
 */
import { isDeepStrictEqual } from 'node:util';
import {
  type DataDirectory,
  type Edits,
  initialCluster,
  type LocalNode,
  type MemberSettings,
  valueOf,
  withEdits,
} from '../../host/machine/facts/index.ts';
import { catalogue } from './catalogue.ts';
import { type Fault, listed } from './cause.ts';
import type { FindingCode } from './codes.ts';
import type { Facts } from './evidence/facts.ts';
import { situations } from './evidence/node/situation.ts';
import { flatMapAsync } from './lists.ts';
import type { Found } from './ranking.ts';
import { editsOf, type Fix, openFlagsOf, phrase } from './fix.ts';

/** The causes that a definition alone can have, and with which etcd does not start. */
const OBSTACLES: readonly FindingCode[] = ['setting-refused', 'address-not-on-node', 'initial-cluster-differs'];

interface Obstacle {
  readonly code: FindingCode;
  readonly fault: Fault;
  readonly text: string;
}

/** Adds the list of edits to a finding, or replaces a fix whose edits do not pass. */
export async function tried(facts: Facts, found: Found): Promise<Found> {
  const edits = editsOf(found.fix);
  if (facts.node === undefined || Object.keys(edits).length === 0) return found;
  const objection = await objectionTo(edits, found, facts);
  if (objection !== undefined) return { ...found, fix: withoutEdits(edits, objection) };
  return {
    ...found,
    edits: Object.entries(edits).map(([flag, value]) => ({ flag, ...(value !== undefined && { value }) })),
  };
}

function withoutEdits(edits: Edits, objection: string): Fix {
  const flags = Object.keys(edits).map((flag) => `--${flag}`);
  return phrase`correct ${flags.join(', ')} by hand, and run doctor again before you start etcd. doctor has tried its usual edit on a copy, and then ${objection}`;
}

/** Returns why the edits of a finding's fix are no repair, or undefined if they pass. */
async function objectionTo(edits: Edits, { code, fix }: Found, facts: Facts): Promise<string | undefined> {
  const [situation] = await situations(facts);
  if (situation === undefined) return undefined;
  const { node, other, stored } = situation;
  const edited = withUnknownValues(withEdits(node.settings, edits), openFlagsOf(fix));
  // A member that joins takes its list from the running cluster, and etcd refuses any other list.
  const joins = other !== undefined && valueOf(edited, 'initial-cluster-state') === 'existing';
  const dropped = joins ? [] : droppedMembers(node.settings, edited);
  if (dropped.length > 0) return `--initial-cluster lacks ${dropped.join(', ')}, which would split the cluster`;
  // etcd reads --initial-cluster only if it has no data, and a fix that edits that flag moves the data away first.
  const isNew = stored?.kind === 'empty' || 'initial-cluster' in edits;
  const obstaclesOf = (settings: MemberSettings) => obstacles(facts, aboutToStart(node, settings, isNew));
  const [before, after] = await Promise.all([obstaclesOf(node.settings), obstaclesOf(edited)]);
  // The definition may have further faults, which have findings of their own.
  const added = after.find((each) => !isAmong(before, each));
  const own = before.filter((each) => each.code === code);
  const remains = own.every((each) => isAmong(after, each)) ? own[0] : undefined;
  return (added ?? remains)?.text;
}

const isAmong = (all: readonly Obstacle[], { code, fault }: Obstacle): boolean =>
  all.some((each) => each.code === code && isDeepStrictEqual(each.fault, fault));

/** The value of a placeholder is not known, so no check judges it. */
function withUnknownValues(member: MemberSettings, flags: readonly string[]): MemberSettings {
  const settings = member.settings.map((each) => (flags.includes(each.flag) ? { ...each, value: undefined } : each));
  return { ...member, settings };
}

/** Returns the entries of other members that an edit takes out of `--initial-cluster`. The member's own may change. */
function droppedMembers(before: MemberSettings, after: MemberSettings): string[] {
  const [old, kept] = [initialCluster(before), initialCluster(after)];
  if (kept.length === 0) return [];
  const gone = old.filter(({ url }) => !kept.some((each) => each.url === url));
  const added = kept.filter(({ url }) => !old.some((each) => each.url === url));
  // Cloned machines have one name, so only as many URLs count as the member's own as get a replacement.
  const isReplaced = gone.length <= added.length && gone.every(({ name }) => name === valueOf(before, 'name'));
  return isReplaced ? [] : gone.map(({ name, url }) => `${name}=${url}`);
}

/** The node as it is after the member has been stopped. No port and no peer is asked again. */
function aboutToStart(node: LocalNode, settings: MemberSettings, isNew: boolean): LocalNode {
  const { data, network } = node;
  const empty: DataDirectory | undefined = data && { ...data, read: () => ({ kind: 'empty' }) };
  return {
    ...node,
    settings,
    process: undefined,
    isStopped: true,
    refusedSettings: [],
    mistakes: () => [],
    data: isNew ? empty : undefined,
    network: network && { ...network, acceptsConnections: async () => false },
    askPeer: async () => undefined,
  };
}

function obstacles(facts: Facts, node: LocalNode): Promise<Obstacle[]> {
  const alone: Facts = { ...facts, node, members: [], states: async () => [] };
  return flatMapAsync(
    catalogue.filter(({ code }) => OBSTACLES.includes(code)),
    async ({ code, detect }) => {
      const found = await Promise.all([detect.node ?? []].flat().map(async (each) => each(alone)));
      return listed(found).flatMap(({ text, faults = [{}] }) => faults.map((fault) => ({ code, fault, text })));
    },
  );
}
