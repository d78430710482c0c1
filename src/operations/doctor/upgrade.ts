/**
 * Reads the facts that an upgrade depends on from a running cluster. It never requests /health, which can write to the
 * log.
 */
import type { JsonValue } from '../../base/text/parse-json.ts';
import { messageOf } from '../../base/index.ts';
import { ClientError, failedWith } from '../../client/index.ts';
import { objectsAt, valueAt } from '../../ecosystem/kubernetes/fields.ts';
import { DowngradeRequest_DowngradeAction } from '../../protocol/wire/index.ts';
import { supports } from '../../protocol/wire/releases.ts';
import {
  assessUpgrade,
  type Definition,
  hasPassed,
  type MemberFacts,
  type Obstacle,
  type StoredState,
  type Unread,
  type UpgradeReport,
  type V2Api,
} from '../../ecosystem/upgrade/index.ts';
import { auth } from '../../protocol/wire/services/auth.ts';
import { maintenance } from '../../protocol/wire/services/maintenance.ts';
import { type AnsweringMember, isAnswering, requestFailure } from '../cluster/index.ts';
import { examine } from './engine.ts';
import { certificateFacts } from '../../host/machine/facts/index.ts';
import { isAutoTls } from './evidence/certificates/chains.ts';
import { chainOf, shownCertificates } from './evidence/certificates/served.ts';
import type { DoctorDependencies, Facts } from './evidence/facts.ts';
import type { MemberMetrics } from './evidence/metrics.ts';
import { type Page, readPage } from './evidence/pages.ts';
import { memberName } from './evidence/subject.ts';
import type { DoctorReport } from './report.ts';
import { withoutPasswords } from '../../base/text/passwords.ts';

/** The member on this host. */
interface LocalMember extends Pick<MemberFacts, 'running' | 'advice' | 'obstacles' | 'certificates'> {
  readonly name: string | undefined;
  readonly definition: Definition;
  readonly stored: StoredState | Unread;
}

export interface UpgradeRequest {
  readonly target: string;
  readonly isStrict?: boolean | undefined;
  readonly local: LocalMember | undefined;
  /** Parses the command line of a process. Returns undefined if it is not etcd's own command line, as with k3s. */
  readonly readCommandLine: (words: readonly string[]) => Pick<MemberFacts, 'definition' | 'advice'> | undefined;
}

/**
 * These checks must pass, because each member is stopped for its upgrade and the other members must keep the quorum.
 */
const HEALTH_CHECKS = ['members', 'leader', 'alarms', 'versions', 'lag'] as const;

/** The members that answer, and the means to ask them more. */
type Cluster = DoctorDependencies & { readonly facts: Facts; readonly members: readonly MemberMetrics[] };

/** Assesses the upgrade of a cluster that `doctor` has examined. The returned report is ok only if both pass. */
export async function checkUpgrade(
  deps: DoctorDependencies,
  facts: Facts,
  report: DoctorReport,
  request: UpgradeRequest,
): Promise<{ readonly report: DoctorReport; readonly upgrade: UpgradeReport }> {
  if (facts.listError !== undefined)
    return { report, upgrade: upgradeWithoutAnswer('a login needs a leader', request.target) };
  const members = await facts.metrics();
  const cluster = { ...deps, facts, members };
  const [clusterVersion, isAuthEnabled, obstacles, live] = await Promise.all([
    readClusterVersion(cluster),
    readAuth(cluster),
    healthObstacles(facts, report),
    Promise.all(members.map((member) => readMember(cluster, member, request))),
  ]);
  const size = facts.members.length + ((await facts.hiddenPeers())?.length ?? 1);
  const all = withLocal(cluster, live, request.local);
  const upgrade = assessUpgrade({ clusterVersion, isAuthEnabled, size, members: all, obstacles }, request.target);
  return {
    report: { ...report, isOk: report.isOk && hasPassed(upgrade, request.isStrict) },
    upgrade: withoutPasswords(upgrade),
  };
}

export const upgradeWithoutAnswer = (error: string, target: string): UpgradeReport =>
  assessUpgrade({ clusterVersion: { error }, isAuthEnabled: { error }, size: 0, members: [], obstacles: [] }, target);

const notChecked = (why: string): Obstacle => ({ level: 'unknown', code: 'not-checked', text: `not checked: ${why}` });

/**
 * Every finding of the report affects the upgrade verdict. So do the health checks, and the check of the node on which etcd
 * will be restarted, even if `--only` or `--skip` has left them out of the report.
 */
async function healthObstacles(facts: Facts, report: DoctorReport): Promise<Obstacle[]> {
  const health = await examine(facts, facts.node ? [...HEALTH_CHECKS, 'node'] : HEALTH_CHECKS);
  const findings = [...health.findings, ...report.findings];
  const failure = findings.find(({ level, code }) => level === 'fail' || code === 'downgrade-in-progress');
  const unasked = (await facts.states()).filter((state) => !isAnswering(state)).map(({ member }) => memberName(member));
  const withoutVersion = notChecked('its etcd version is unknown, because it could not be queried');
  const obstacles: Obstacle[] = unasked.map((member) => ({ ...withoutVersion, member }));
  if (facts.isBehindProxy && (await facts.hiddenPeers())?.length !== 0) {
    const fix = "give the members' own addresses as --only-endpoints=URLS";
    obstacles.push({ ...notChecked('the members behind the proxy'), fix });
  }
  const { member, text, fix } = failure ?? findings.find(({ level }) => level === 'unknown') ?? {};
  if (text === undefined || (failure === undefined && obstacles.length > 0)) return obstacles;
  const first: Obstacle = {
    level: failure === undefined ? 'unknown' : 'fail',
    code: 'unhealthy',
    text: `the cluster must be healthy first: ${member === undefined ? '' : `${member}: `}${text}`,
    ...(fix !== undefined && { fix }),
  };
  return [first, ...obstacles];
}

const isText = (json: JsonValue | undefined): json is string => typeof json === 'string';

/** Returns the lowest cluster version that any member reports. */
async function readClusterVersion(cluster: Cluster): Promise<string | Unread> {
  const read = async (member: MemberMetrics): Promise<JsonValue | undefined> =>
    valueAt((await readPage(cluster, member, '/version'))?.json, 'etcdcluster') ??
    member.metrics.samples
      ?.find(({ name, value }) => name === 'etcd_cluster_version' && value === 1)
      ?.labels.get('cluster_version');
  const versions = (await Promise.all(cluster.members.map(read)))
    .filter(isText)
    .filter((text) => /^\d+\.\d+/.test(text));
  const [lowest] = versions.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const error = "no member reports it; add --metrics-urls=URL with a member's --listen-metrics-urls";
  return lowest ?? (await askClusterVersion(cluster)) ?? { error };
}

/**
 * If HTTP is unavailable, find the cluster version by asking etcd to validate downgrades. Validation changes nothing,
 * and succeeds for exactly one target version.
 */
async function askClusterVersion({ access, members }: Cluster): Promise<string | undefined> {
  const state = members.find((member) => supports(member.state.status.version, 'downgrade'))?.state;
  if (state === undefined) return undefined;
  const [major, minor] = state.status.version.split('.');
  // The cluster version is the member's own minor version, or the previous minor version during an upgrade.
  for (const below of [1, 2]) {
    const request = { action: DowngradeRequest_DowngradeAction.VALIDATE, version: `${major}.${Number(minor) - below}` };
    const answer = await state.client.unary(maintenance.downgrade, request, access.freshBounds()).catch(requestFailure);
    if (!(answer instanceof ClientError) && answer.version !== '') return answer.version;
  }
  return undefined;
}

/**
 * etcd 3.4 has no AuthStatus request. Instead, log in without a name: the error shows whether authentication is
 * enabled.
 */
async function readAuth({ access, members }: Cluster): Promise<boolean | Unread> {
  const old = members.find(({ state }) => !supports(state.status.version, 'authStatus'));
  if (old === undefined) return false;
  const answer = await old.state.client
    .unary(auth.authenticate, { name: '', password: '' }, access.freshBounds())
    .catch(requestFailure);
  if (!(answer instanceof ClientError) || failedWith(answer, 'wrong-password')) return true;
  return failedWith(answer, 'auth-disabled') ? false : { error: messageOf(answer) };
}

/** The certificates that a member serves, and the certificate of this client. */
async function seenCertificates(facts: Facts, { member }: AnsweringMember) {
  const shown = (await shownCertificates(facts)).filter((each) => each.state?.member.ID === member.ID);
  const files = await facts.files();
  const given = (wanted: string) => files.flatMap(({ flag, certificate }) => (flag === wanted ? certificate : []));
  return shown
    .filter(({ certificate }) => !isAutoTls(certificate))
    .flatMap((each) => certificateFacts(each.use === 'peer' ? 'peer' : 'server', chainOf(each), given('--cacert')))
    .concat(certificateFacts('client', given('--cert'), given('--cacert')));
}

async function readMember(cluster: Cluster, member: MemberMetrics, request: UpgradeRequest): Promise<MemberFacts> {
  const { state } = member;
  const certificates = await seenCertificates(cluster.facts, state);
  const known = { name: memberName(state.member), version: state.status.version, certificates };
  if (await isShared(cluster.facts, state)) return known;
  const [v2, vars] = await Promise.all(['/v2/keys/', '/debug/vars'].map((path) => readPage(cluster, member, path)));
  const words = valueAt(vars?.json, 'cmdline');
  return {
    ...known,
    v2Api: v2 && v2ApiOf(v2),
    ...(Array.isArray(words) && request.readCommandLine(words.filter(isText))),
  };
}

/**
 * Whether several members share this endpoint, as behind a balancer. An HTTP answer could then come from any of them.
 */
const isShared = async (facts: Facts, own: AnsweringMember): Promise<boolean> =>
  facts.isBehindProxy ||
  (await facts.states()).some((other) => other.member.ID !== own.member.ID && other.endpoint === own.endpoint);

function v2ApiOf({ url, status, json }: Page): V2Api | undefined {
  if (status === 404) return { isOn: false };
  if (status === 401) return { isOn: true, url, keys: undefined };
  if (status !== 200) return undefined;
  const keys = objectsAt(json, 'node', 'nodes').flatMap(({ key }) => (isText(key) ? key : []));
  return { isOn: true, url, keys: keys.toSorted() };
}

/** Adds the facts that were read from this host's files to the member that runs on this host. */
function withLocal({ members }: Cluster, live: MemberFacts[], local: LocalMember | undefined): MemberFacts[] {
  if (local === undefined) return live;
  const { name, stored, ...ofNode } = local;
  const at = members.findIndex(({ state: { member, status } }) =>
    'error' in stored
      ? member.name === name
      : member.ID === stored.memberId && status.header?.cluster_id === stored.clusterId,
  );
  // The next start uses the files, and not the certificates that are served now.
  const inFiles = ofNode.certificates ?? [];
  const served = live[at]?.certificates?.filter((each) => !inFiles.some(({ role }) => role === each.role)) ?? [];
  const certificates = [...inFiles, ...served];
  if (at >= 0) return live.map((each, index) => (index === at ? { ...each, ...ofNode, certificates, stored } : each));
  const unread =
    'error' in stored ? stored : { error: 'its data directory does not belong to any member that answers' };
  return [...live, { name: name ?? 'this host', ...ofNode, stored: unread }];
}
