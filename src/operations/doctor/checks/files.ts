/** The figures and gaps of the checks that read certificates, the node's files, and Kubernetes' objects. */
import { formatId } from '../../../base/etcd/member-ids.ts';
import { counted } from '../../../base/text/plural.ts';
import { ClientError } from '../../../client/index.ts';
import { registryRoots } from '../../../ecosystem/kubernetes/index.ts';
import { folderDoubt } from '../../../host/machine/facts/index.ts';
import { onItsHost } from '../advice/reach.ts';
import { unloadedTitle } from '../causes/certificates/titles.ts';
import { terminatingNamespaces } from '../causes/objects/namespaces.ts';
import { lifetimes } from '../evidence/certificates/lifetimes.ts';
import { certificateFiles } from '../evidence/certificates/local.ts';
import { type MemberReadings, servedReadings } from '../evidence/certificates/served.ts';
import { isDataHidden, type Situation, situations } from '../evidence/node/situation.ts';
import { volumes } from '../evidence/node/volumes.ts';
import { measured, notChecked, type Observation, type Observer, skipped, unknown } from './observation.ts';
import { isRecent, timeText } from '../times.ts';
import { phrase } from '../fix.ts';

const AS_ROOT = 'run doctor as root';
const MAY_FINISH = 'the deletion may still finish by itself. If it does not';

export const certificates: Observer = async (facts) => [
  ...(await lifetimes(facts)).flatMap(({ kind, subject, values, daysLeft }) =>
    kind === 'valid' ? measured(values, subject, -daysLeft) : [],
  ),
  ...(await certificateFiles(facts)).flatMap((file) =>
    file.kind === 'denied'
      ? skipped('out-of-reach', `${unloadedTitle(file)} cannot be read: ${file.error}`, file.subject, AS_ROOT)
      : [],
  ),
  ...(await servedReadings(facts)).flatMap(unreadCertificates),
];

function unreadCertificates({ state, isReached, unread }: MemberReadings): Observation[] {
  const { member, problem, endpoint } = state;
  if (problem === 'unreachable' || problem === 'not-started') return unread.length === 0 ? [] : notChecked(state);
  if (!isReached) {
    const hasTls = [...member.clientURLs, ...unread.map(({ url }) => url)].some((url) => /^(https|unixs):/.test(url));
    return hasTls ? notChecked(state) : [];
  }
  // The member is running, so a certificate that cannot be read at another of its URLs is only skipped. For example, a
  // connection through kubectl reaches only the member's loopback address.
  return unread
    .filter(({ url }) => url !== endpoint)
    .map(({ use }) =>
      skipped('out-of-reach', `the certificate at its ${use} URL cannot be read from here`, member, onItsHost()),
    );
}

export const node: Observer = async (facts) => {
  const [situation] = await situations(facts);
  if (situation === undefined) {
    const text = 'not checked: it needs the manifest, the unit file or the process of a member';
    return [unknown('not-checked', text, undefined, facts.host ? undefined : "run doctor --local on a member's node")];
  }
  const { subject, stored } = situation;
  const createdAt = situation.node.data?.createdAt?.();
  const origin = isRecent(createdAt, facts.now) && { created_at: timeText(createdAt) };
  const roomy = (await volumes(facts)).filter(({ kind }) => kind === 'enough');
  return [
    ...roomy.map(({ volume, values }) => measured(values, subject, 1 - volume.freeBytes / volume.totalBytes)),
    ...unreadData(situation),
    ...(stored?.kind === 'member'
      ? [measured({ member_id: formatId(stored.memberId), cluster_id: formatId(stored.clusterId), ...origin }, subject)]
      : []),
  ];
};

function unreadData(situation: Situation): Observation[] {
  const { subject, node, unread } = situation;
  const { data, settings } = node;
  const skip = (text: string, fix: string): Observation[] => [skipped('out-of-reach', text, subject, fix)];
  if (data === undefined)
    return skip(`${settings.source} does not show where the data directory is`, 'run doctor while etcd is running');
  const doubt = folderDoubt(settings);
  if (doubt !== undefined) return skip(doubt, 'check that value before you restart etcd');
  if (isDataHidden(situation))
    return skip(`its data cannot be seen in ${data.path}`, "run doctor where the node's data directory is mounted");
  return unread?.kind === 'denied' ? skip(`its data cannot be read: ${unread.error}`, AS_ROOT) : [];
}

export const objects: Observer = async (facts) => {
  const survey = await facts.objects();
  if (survey instanceof ClientError) {
    const fix = "run doctor as a user who may read all of Kubernetes' keys";
    return [unknown('permission-denied', `not checked: ${survey.message}`, undefined, fix)];
  }
  if (survey === undefined) {
    return [skipped('no-objects', `there are no Kubernetes objects under ${registryRoots.join(', ')}`)];
  }
  const observed = terminatingNamespaces(survey, facts.now)
    .filter(({ isStuck }) => !isStuck)
    .map(({ text, fix }) => skipped('deletion-in-progress', text, undefined, phrase`${MAY_FINISH}, ${fix}`));
  const { kms, ofOtherServers, others } = survey.notDecrypted;
  const skip = (count: number, noun: string, why: string, fix: string): void => {
    if (count > 0)
      observed.push(skipped('not-decrypted', `${counted(count, noun)} could not be checked${why}`, undefined, fix));
  };
  const withKubectl = 'list these objects with kubectl, which makes the API server decrypt them';
  skip(
    others,
    'encrypted object',
    ' without the keys',
    "add --encryption-config=FILE with the API server's --encryption-provider-config file",
  );
  skip(kms, 'object', ', because only a KMS plugin has the key', withKubectl);
  skip(
    ofOtherServers,
    'encrypted object',
    ': the configuration does not list their resources, which may belong to another API server',
    `run doctor again with that API server's configuration, or ${withKubectl}`,
  );
  const byProvider = [...survey.secrets].map(([provider, count]) => [`secrets:${provider}`, count] as const);
  const secrets = byProvider.reduce((sum, [, count]) => sum + count, 0);
  return [...observed, measured({ objects: survey.objects, secrets, ...Object.fromEntries(byProvider) })];
};
