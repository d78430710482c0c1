/** Finds the stopped members that cannot start, because another member of the node listens at their ports. */
import { isWildcard } from '../../../base/etcd/member-urls.ts';
import { isComplete } from '../facts/index.ts';
import type { Candidate, Place } from '../supervisors/supervisor.ts';
import { listenersOf } from './candidate.ts';

export interface TakenPort {
  readonly stopped: Candidate;
  readonly holder: Candidate;
  readonly port: string;
}

function placesOnNode(member: Candidate): Place[] {
  const definition = member.running ?? member.nextStart;
  if (definition === undefined || !isComplete(definition)) return [];
  const listeners = listenersOf(member, ['listen-client-urls', 'listen-peer-urls']);
  if (!member.isIsolated) return listeners;
  const network = member.container?.record?.network();
  return listeners.flatMap(({ port }) => network?.published(port) ?? []);
}

const boundHost = (host: string): string => (host === 'localhost' ? '127.0.0.1' : host);

const overlap = (a: Place, b: Place): boolean =>
  a.port === b.port && (isWildcard(a.host) || isWildcard(b.host) || boundHost(a.host) === boundHost(b.host));

export function takenPorts(members: readonly Candidate[]): TakenPort[] {
  const holders = members.filter(({ running }) => running !== undefined);
  return members
    .filter((each) => !holders.includes(each))
    .flatMap((stopped) =>
      holders.flatMap((holder) => {
        const held = placesOnNode(holder);
        const place = placesOnNode(stopped).find((wanted) => held.some((each) => overlap(wanted, each)));
        return place === undefined ? [] : { stopped, holder, port: place.port };
      }),
    );
}
