/** How to make a member's name and peer URL agree with its `--initial-cluster`, without losing another member's entry. */
import { type Edits, initialCluster, listOf, type MemberSettings } from '../../../host/machine/facts/index.ts';
import type { OwnEntry } from '../evidence/node/membership.ts';

export const SAME_LIST = 'give the other members the same --initial-cluster';

type Entries = ReturnType<typeof initialCluster>;

export interface Repair {
  readonly text: string;
  /** Undefined if nothing shows which of the settings is wrong. */
  readonly edits: Edits | undefined;
  /** The step on the other members, if they need one. */
  readonly elsewhere?: string | undefined;
}

const written = (entries: Entries): string => entries.map(({ name, url }) => `${name}=${url}`).join(',');

export function ownEntryRepair(settings: MemberSettings, { name, ownUrls, confirmed }: OwnEntry): Repair {
  const entries = initialCluster(settings);
  const advertised = listOf(settings, 'initial-advertise-peer-urls');
  const isOwn = ({ url }: Entries[number]): boolean => advertised.includes(url);
  const listedAs = entries.find(isOwn)?.name;
  const text =
    ownUrls.length === 0
      ? `its --initial-cluster lacks its name ${name}`
      : `its --initial-cluster has ${ownUrls.join(',')} for this member, but its --initial-advertise-peer-urls is ${advertised.join(',')}`;
  if (listedAs !== name && confirmed === 'initial-cluster')
    return { text, edits: { 'initial-advertise-peer-urls': ownUrls.join(',') } };
  // An entry with the advertised URL confirms that URL, unless the member's name leads to another entry.
  const isUndisputed = listedAs === name || (listedAs !== undefined && ownUrls.length === 0);
  if (confirmed === undefined && !isUndisputed) return { text, edits: undefined };
  // The name was copied from another member, whose entry has to stay.
  if (ownUrls.length > 0 && listedAs !== undefined && listedAs !== name) return { text, edits: { name: listedAs } };
  const further = listedAs === name ? ownUrls.filter((url) => !advertised.includes(url)) : [];
  if (further.length > 0 && further.every((url) => listOf(settings, 'listen-peer-urls').includes(url)))
    return { text, edits: { 'initial-advertise-peer-urls': [...new Set([...advertised, ...ownUrls])].join(',') } };
  if (further.length > 0) return withDistinctNames(entries, name, advertised, further);
  const others = entries.filter((each) => each.name !== name && !isOwn(each));
  const edits = { 'initial-cluster': written([...others, ...advertised.map((url) => ({ name, url }))]) };
  // The cluster ID comes from the peer URLs in the list, and not from the names.
  return { text, edits, elsewhere: others.length > 0 && listedAs === undefined ? SAME_LIST : undefined };
}

/** The names follow from the sorted URLs, so doctor suggests the same list on each of the machines. */
function withDistinctNames(
  entries: Entries,
  name: string,
  advertised: readonly string[],
  further: readonly string[],
): Repair {
  const [own = ''] = advertised.toSorted();
  const members = [own, ...further].toSorted();
  const nameOf = (url: string): string => `${name}-${members.indexOf(advertised.includes(url) ? own : url) + 1}`;
  const renamed = entries.map((each) => (each.name === name ? { ...each, name: nameOf(each.url) } : each));
  return {
    text: `its --initial-cluster has its name ${name} for ${further.join(', ')} too. These are probably other members, and each member needs a name of its own`,
    edits: { name: nameOf(own), 'initial-cluster': written(renamed) },
    elsewhere: `${SAME_LIST}, and each the name that it has there`,
  };
}
