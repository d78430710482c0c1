/** Reads etcd's v2 store from the data of a .snap file. */
import { type JsonValue, parseJson } from '../../../base/text/parse-json.ts';
import { utf8Decode } from '../../../base/index.ts';
import type { ConfChangeV1 } from '../../raft/index.ts';
import { decodeMemberRecord } from '../../../storage/schema/index.ts';
import { EtcdError } from '../../../protocol/wire/etcd-error.ts';
import { Roster } from './roster.ts';
import { checkChange } from './rules.ts';

/** Creates an empty member list that exists only in memory. */
export const emptyRoster = (): Roster =>
  new Roster({ records: () => [] }, { put: () => undefined, delete: () => undefined });

/** Applies a membership change, unless etcd would reject it. */
export function applyMemberChange(roster: Roster, { type, nodeId: id, context: bytes }: ConfChangeV1): void {
  const context = bytes.length > 0 ? decodeMemberRecord(bytes) : undefined;
  try {
    checkChange(roster, { type, id, context }, Number.POSITIVE_INFINITY);
  } catch (error) {
    if (error instanceof EtcdError) return;
    throw error;
  }
  if (type === 'ConfChangeRemoveNode') roster.remove(id);
  else if (context?.isPromote) roster.promote(id);
  else if (type === 'ConfChangeUpdateNode') roster.setPeerUrls(id, context?.peerUrls ?? []);
  else if (context) roster.add(context);
}

/** Reads the members from etcd's v2 store; undefined if the snapshot has none. */
export function rosterOf(data: Uint8Array): Roster | undefined {
  if (data.length === 0) return undefined;
  const cluster = childrenOf(childrenOf(field(parseJson(utf8Decode(data)), 'Root'))['0']);
  const roster = emptyRoster();
  for (const name of Object.keys(childrenOf(cluster['removed_members']))) roster.remove(BigInt(`0x${name}`));
  for (const [name, node] of Object.entries(childrenOf(cluster['members']))) {
    const { raftAttributes, attributes } = childrenOf(node);
    const [raft, published] = [valueOf(raftAttributes), valueOf(attributes)];
    const id = BigInt(`0x${name}`);
    const text = field(published, 'name');
    roster.add({
      id,
      name: typeof text === 'string' ? text : '',
      peerUrls: textsOf(field(raft, 'peerURLs')),
      clientUrls: textsOf(field(published, 'clientURLs')),
      isLearner: field(raft, 'isLearner') === true,
    });
  }
  return roster.members.length > 0 ? roster : undefined;
}

/** Reads the paths of all values in etcd's v2 store, each with the time in milliseconds at which it expires. */
export function pathsOf(data: Uint8Array): Map<string, number> {
  const paths = new Map<string, number>();
  const visit = (node: Json): void => {
    const [path, time] = [field(node, 'Path'), field(node, 'ExpireTime')];
    const expiresMs = typeof time === 'string' ? Date.parse(time) : 0;
    if (typeof path === 'string' && !field(node, 'Children'))
      paths.set(path, expiresMs > 0 ? expiresMs : Number.POSITIVE_INFINITY);
    for (const child of Object.values(childrenOf(node))) visit(child);
  };
  visit(field(parseJson(utf8Decode(data)), 'Root'));
  return paths;
}

/**
 * Returns the paths in a v2 store that make etcd 3.6 refuse to start: keys and directories directly under `/1`, and
 * users and roles in `/2`. As in etcd's own check, names that begin with `_` are ignored.
 */
export function customPathsOf(data: Uint8Array): string[] {
  if (data.length === 0) return [];
  const below = (node: Json): Json[] =>
    Object.entries(childrenOf(node)).flatMap(([name, child]) => (name.startsWith('_') ? [] : [child]));
  const { 0: _members, 2: auth, ...others } = childrenOf(field(parseJson(utf8Decode(data)), 'Root'));
  return [...Object.values(others), ...below(auth)]
    .flatMap(below)
    .flatMap((node) => textsOf([field(node, 'Path') ?? null]));
}

type Json = JsonValue | undefined;

const field = (json: Json, name: string): Json =>
  json !== null && typeof json === 'object' && !Array.isArray(json) ? json[name] : undefined;

function childrenOf(node: Json): Record<string, Json> {
  const children = field(node, 'Children');
  return children !== null && typeof children === 'object' && !Array.isArray(children) ? { ...children } : {};
}

function valueOf(node: Json): Json {
  const value = field(node, 'Value');
  return typeof value === 'string' && value !== '' ? parseJson(value) : undefined;
}

const textsOf = (json: Json): string[] =>
  Array.isArray(json) ? json.filter((item): item is string => typeof item === 'string') : [];
