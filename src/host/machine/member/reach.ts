/** Works out how this process reaches a member that has a network of its own, or whose container is stopped. */
import { join } from 'node:path';
import { isLoopback, isWildcard } from '../../../base/etcd/member-urls.ts';
import type { Redirects } from '../../../client/index.ts';
import { LISTEN_FLAGS } from '../facts/index.ts';
import { below, linkTarget } from '../files/node-root.ts';
import { addressesOf, isNeighbour } from '../files/proc.ts';
import type { Candidate, Place } from '../supervisors/supervisor.ts';
import { listenersOf } from '../find/candidate.ts';

export interface Reach {
  /** Whether the member is in another network namespace, where its loopback address cannot be reached from here. */
  readonly isIsolated: boolean;
  /** Returns the addresses that lead from here to a listener of an isolated member, with the best address first. */
  outside?(listener: Place): Place[];
  /** Whether an address that an isolated member advertises can lead to that member from here. */
  mayLeadThere?(advertised: Place): boolean;
  readonly redirects?: Redirects | undefined;
  /** Whether the member is a stopped container, so that `redirects` refuses all of its addresses. */
  readonly isDown?: boolean;
}

/** With `--local-root`, this process may be in a container with a network of its own. */
export function isInNodeNetwork(root: string): boolean {
  const ofNode = root === '' ? undefined : linkTarget(join(below(root, '/proc'), '1/ns/net'));
  return ofNode === undefined || ofNode === linkTarget('/proc/self/ns/net');
}

/** @param all the node's other members, because a container knows its peers by names that only Docker resolves */
export function reachOf(member: Candidate, all: readonly Candidate[], root: string): Reach {
  const { running, isIsolated = false } = member;
  const container = member.container?.record;
  if (container === undefined) return running && isIsolated ? reachOfProcess(running.source, root) : { isIsolated };
  if (isIsolated && container.network() !== undefined) return reachOfContainer(member, all, root);
  if (isUp(member)) return { isIsolated };
  // Another etcd may have taken the ports, and must not be taken for this member.
  const listeners = listenersOf(member, ['listen-client-urls', 'listen-peer-urls']);
  const places = listeners.flatMap((each) => (isOwnHost(each.host) ? onLoopback(each.port) : each));
  return { isIsolated, isDown: true, redirects: new Map(places.map((place) => [keyOf(place), undefined])) };
}

const isUp = ({ running, container }: Candidate): boolean =>
  running !== undefined || container?.record?.state === 'running';
const isOwnHost = (host: string): boolean => isWildcard(host) || isLoopback(host);
const keyOf = ({ host, port }: Place): string => `${host}:${port}`;

const onLoopback = (port: string): Place[] =>
  ['127.0.0.1', '::1', 'localhost', '0.0.0.0', '::'].map((host) => ({ host, port }));

/** An address counts only if the node has a direct route to it. Elsewhere, it may belong to another machine. */
function reachOfProcess(process: string, root: string): Reach {
  const self = join(below(root, '/proc'), 'self');
  const addresses = addressesOf(process);
  const own = (addresses ?? []).filter((each) => isNeighbour(self, each) && !addressesOf(self)?.includes(each));
  return {
    isIsolated: true,
    outside: ({ host, port }) => (isWildcard(host) ? own.map((address) => ({ host: address, port })) : []),
    // In a network without any address, a name can only be meant for programs in that network.
    mayLeadThere: ({ host }) => !isOwnHost(host) && (addresses?.length !== 0 || /^[\d.]+$|:/.test(host)),
  };
}

function reachOfContainer(member: Candidate, all: readonly Candidate[], root: string): Reach {
  const isOnNode = isInNodeNetwork(root);
  const networks = new Map(
    [member, ...all].flatMap((each) => {
      const network = each.container?.record?.network();
      return network === undefined ? [] : [[each, network] as const];
    }),
  );
  const own = networks.get(member);
  if (own === undefined) return { isIsolated: true };
  const redirects = new Map<string, Place | undefined>();
  // A stopped container may have the same alias as a running container, so the running containers come last.
  for (const [each, network] of [...networks].toSorted(([a], [b]) => Number(isUp(a)) - Number(isUp(b)))) {
    for (const listener of listenersOf(each, LISTEN_FLAGS)) {
      const places = network.placesOf(listener, isOnNode);
      const target = isUp(each) ? places[0] : undefined;
      for (const host of network.namesIn(own)) redirects.set(keyOf({ host, port: listener.port }), target);
    }
  }
  for (const listener of listenersOf(member, LISTEN_FLAGS)) {
    const places = own.placesOf(listener, isOnNode);
    const target = isUp(member) ? places[0] : undefined;
    for (const host of own.namesIn(own)) redirects.set(keyOf({ host, port: listener.port }), target);
    // On the node, the loopback address that the member advertises may be the published port of another container.
    const advertised = listenersOf(member, ['advertise-client-urls', 'initial-advertise-peer-urls']);
    const inside = advertised.filter(({ host, port }) => isOwnHost(host) && port === listener.port);
    for (const place of inside) redirects.set(keyOf(place), target);
    for (const place of places.flatMap(withAlias)) redirects.set(keyOf(place), target && withoutAlias(place));
  }
  return {
    isIsolated: true,
    isDown: !isUp(member),
    redirects,
    outside(listener) {
      const places = own.placesOf(listener, isOnNode).flatMap(withAlias);
      const [name] = own.namesIn(own);
      // A stopped container needs an address too, at which doctor finds that nothing answers.
      return places.length > 0 || isUp(member) || name === undefined ? places : [{ host: name, port: listener.port }];
    },
    mayLeadThere: (place) =>
      redirects.has(keyOf(place)) ? redirects.get(keyOf(place)) !== undefined : isUp(member) && !isOwnHost(place.host),
  };
}

/** A certificate may name only `localhost`. */
const withAlias = (place: Place): Place[] =>
  place.host === '127.0.0.1' ? [place, { ...place, host: 'localhost' }] : [place];
const withoutAlias = (place: Place): Place => (place.host === 'localhost' ? { ...place, host: '127.0.0.1' } : place);
