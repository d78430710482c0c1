/** Says where etcd's own log is, to a user who has given the log of another program. */
import { type Distribution, type LogPlace, recordOf } from '../../../ecosystem/distributions/index.ts';
import { type Fix, inline, phrase } from '../fix.ts';

function placeText(place: LogPlace): Fix {
  if (place.kind === 'pod') return `/var/log/pods/${place.namespace}_etcd-*/${place.container}/*.log`;
  if (place.kind === 'file') return place.path;
  return phrase`the output of ${inline(place.kind === 'journal' ? `journalctl -u ${place.unit}` : place.command)}`;
}

export function ownLogAdvice(distribution: Distribution | undefined): Fix {
  const { title, log = [], serviceLog = [] } = distribution === undefined ? {} : recordOf(distribution);
  const [own] = log;
  if (own === undefined)
    return "give etcd's own log. etcd writes it to stderr, so add 2>&1 to a command such as `docker logs`. If that log is empty, etcd was probably never started";
  const [service] = serviceLog;
  const lead =
    service === undefined ? 'search for its last error' : phrase`look for the reason in ${placeText(service)}`;
  return phrase`the input seems to come from ${title}, where etcd's own lines are in ${placeText(own)}. Give that log, if you have not. If it has no line of etcd, the start probably fails before etcd runs: ${lead}`;
}
