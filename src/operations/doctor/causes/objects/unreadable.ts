/** Findings about values that the API server cannot read. One such value makes every list of its resource fail. */
import { timeInName } from '../../../../base/files/time-in-name.ts';
import { groupBy } from '../../../../base/collections/group-by.ts';
import { etcdctl, kubectl, rawText } from '../../../../base/index.ts';
import { counted } from '../../../../base/text/plural.ts';
import { commandLine } from './namespaces.ts';
import { isCompacted } from '../../../../client/pages/pages.ts';
import type { Detection } from '../../cause.ts';
import type { Survey, Suspect } from '../../evidence/objects.ts';
import { listSome, MAX_NAMED } from '../../../../base/text/list-some.ts';
import type { Values } from '../../report.ts';
import { bare, type Fix, inline, phrase } from '../../fix.ts';

/** How many earlier versions of a key are searched for a readable version. */
const MAX_VERSIONS = 20;

type Suspects = readonly [Suspect, ...Suspect[]];

const byProvider = (suspects: readonly Suspect[]): Suspects[] => [...groupBy(suspects, providerName).values()];

const inState = ({ suspects }: Survey, ...states: string[]): Suspect[] =>
  suspects.filter(({ readability }) => states.includes(readability.state));

export const missingKeys = (survey: Survey): Detection[] =>
  byProvider(inState(survey, 'no-provider')).map((group) => missingProvider(group));

/** If the same encryption key decrypts an earlier version, the configuration is right and only this value is damaged. */
const undecrypted = (survey: Survey) =>
  Promise.all(
    byProvider(inState(survey, 'wrong-key')).map(async (group) => ({
      group,
      readableAt: group.length === 1 ? await readableRevision(survey, group[0]) : undefined,
    })),
  );

export const wrongKeys = async (survey: Survey): Promise<Detection[]> =>
  (await undecrypted(survey)).flatMap(({ group, readableAt }) => (readableAt === undefined ? wrongKey(group) : []));

export async function damagedObjects(survey: Survey, now: Date): Promise<Detection[]> {
  const found = (await undecrypted(survey)).flatMap(({ group, readableAt }) =>
    readableAt === undefined ? [] : damaged(group[0], readableAt, now),
  );
  const broken = inState(survey, 'damaged', 'foreign');
  for (const suspect of broken.slice(0, MAX_NAMED))
    found.push(damaged(suspect, await readableRevision(survey, suspect), now));
  const further = broken.slice(MAX_NAMED);
  if (further.length === 0) return found;
  const fix = 'repair the objects that cannot be read, and run doctor again';
  return [...found, { text: `more objects are damaged: ${namesOf(further)}`, fix, values: valuesOf(further) }];
}

export const undecodedObjects = (survey: Survey): Detection[] =>
  [...groupBy(inState(survey, 'not-decoded'), ({ resource }) => resource).values()].map((group) =>
    notDecoded(survey, group),
  );

const namesOf = (suspects: readonly Suspect[]): string => listSome(suspects.map(({ key }) => rawText(key)));

const valuesOf = (suspects: readonly Suspect[]): Values => ({
  objects: suspects.length,
  keys: suspects.map(({ key }) => rawText(key)).join('\n'),
});

function providerName({ readability: { encryptedBy } }: Suspect): string {
  if (encryptedBy === undefined) return 'the provider identity';
  const { provider, key } = encryptedBy;
  return provider === 'kms' ? `the KMS plugin "${key}"` : `the ${provider} key "${key}"`;
}

const resourcesOf = (group: Suspects): string => listSome([...new Set(group.map(({ resource }) => resource))]);

function missingProvider(group: Suspects): Detection {
  const [provider, resources] = [providerName(group[0]), resourcesOf(group)];
  const isPlain = group[0].readability.encryptedBy === undefined;
  const stored = `${counted(group.length, 'object')} ${isPlain ? 'without encryption' : `encrypted with ${provider}`}`;
  const text = `etcd has ${stored}, but the encryption configuration lacks ${provider} for ${resources}: ${namesOf(group)}`;
  const add = `add ${provider} as the last provider of ${resources} in the encryption configuration of every API server, and restart the API servers`;
  const fix = isPlain ? add : phrase`${add}. ${ifKeyIsLost(group)}`;
  return { text, fix, values: valuesOf(group) };
}

function wrongKey(group: Suspects): Detection {
  const provider = providerName(group[0]);
  return {
    text: `${provider} does not decrypt ${counted(group.length, 'object')} stored under that key name, so its secret was replaced or the values are damaged: ${namesOf(group)}`,
    fix: phrase`add the earlier secret under the same name as the last provider of ${resourcesOf(group)} in the encryption configuration of every API server, and restart the API servers. ${ifKeyIsLost(group)}`,
    values: valuesOf(group),
  };
}

/**
 * The objects may be intact, because the given file may not be the one that the API servers use, or the key may still
 * exist elsewhere. So no command that deletes them is printed.
 */
const ifKeyIsLost = (group: Suspects): Fix =>
  phrase`If ${inline(kubectl`get ${group[0].resource} --all-namespaces --output=name`)} succeeds, that API server has the key, and uses another file than --encryption-config. Otherwise look for the key on the other control plane nodes and in backups. Only if it is lost for good, save a snapshot, and delete the keys that --write-out=json lists (${lossesOf(group)})`;

/**
 * The extra risks of deleting certain kinds of object from etcd. Deleting any object also loses the objects that it
 * owns.
 */
const dangersOfDeletion: ReadonlyMap<string, string> = new Map(
  Object.entries({
    persistentvolumeclaims:
      "Kubernetes erases the data of a deleted claim's volume unless you first set the volume's reclaim policy to Retain",
    namespaces: 'the objects of a namespace stay behind until you create the namespace again',
    'customresourcedefinitions.apiextensions.k8s.io':
      'custom resources are inaccessible until you create their definition again',
  }),
);

const lossesOf = (group: Suspects): string =>
  [
    'you have to create the deleted objects again',
    'Kubernetes deletes the objects that they own',
    ...new Set(group.flatMap(({ resource }) => dangersOfDeletion.get(resource) ?? [])),
  ].join('; ');

/** Returns the command that deletes a damaged key. It saves a snapshot first, so that the value is not lost. */
function deletion(suspect: Suspect, now: Date): Fix {
  const command = etcdctl`del ${suspect.key} --save-first=before-deletion-${timeInName(now)}.db`;
  return phrase`save a snapshot and delete the key (${lossesOf([suspect])}): ${bare(command)}`;
}

function reasonOf(suspect: Suspect): string {
  const { readability } = suspect;
  if ('reason' in readability) return readability.reason;
  return readability.state === 'foreign'
    ? 'the value is not a Kubernetes object'
    : `${providerName(suspect)} does not decrypt it`;
}

function damaged(suspect: Suspect, readableAt: bigint | undefined, now: Date): Detection {
  const { key, resource, modRevision } = suspect;
  return {
    text: `${rawText(key)} is damaged (${reasonOf(suspect)}), so the API server cannot list ${resource}; it was written at revision ${modRevision}`,
    fix: repair(suspect, readableAt, now),
    values: { ...valuesOf([suspect]), revision: String(modRevision) },
  };
}

function repair(suspect: Suspect, readableAt: bigint | undefined, now: Date): Fix {
  const { key, resource } = suspect;
  if (readableAt !== undefined)
    return phrase`write back its last intact version before the API server compacts the history, which happens within minutes: ${bare(etcdctl`rollback --to-rev=${readableAt} ${key}`)}`;
  const fromBackup = phrase`${inline(etcdctl`rollback --from=BACKUP ${key}`)}`;
  const problem = 'the history has no intact version';
  if (dangersOfDeletion.has(resource))
    return phrase`${problem}, so take the object from a backup with ${fromBackup}. Without a backup, ${deletion(suspect, now)}`;
  return phrase`${problem}. Unless a backup has the object (rollback --from restores it), ${deletion(suspect, now)}`;
}

/** Returns the last revision at which the key had a value without visible damage, as far as the history reaches. */
async function readableRevision({ store, check }: Survey, suspect: Suspect): Promise<bigint | undefined> {
  const { key, resource } = suspect;
  let revision = suspect.modRevision - 1n;
  try {
    for (let versions = 0; versions < MAX_VERSIONS && revision > 0n; versions++) {
      const earlier = (await store.range({ key, revision })).kvs.at(0);
      if (earlier === undefined) return undefined;
      const { state } = check(key, earlier.value, resource);
      if (state === 'readable' || state === 'not-decrypted') return revision;
      revision = earlier.mod_revision - 1n;
    }
  } catch (error) {
    if (!isCompacted(error)) throw error;
  }
  return undefined;
}

function notDecoded(survey: Survey, group: Suspects): Detection {
  const [first] = group;
  return {
    text: `etcdctl cannot decode ${counted(group.length, 'object')} (${reasonOf(first)}), but the API server may be able to: ${namesOf(group)}`,
    fix: phrase`the objects are intact if kubectl can list them${commandLine(survey, [kubectl`get ${first.resource} --all-namespaces --output=name`])}`,
    values: valuesOf(group),
  };
}
