import { etcdctl, etcdutl } from '../../../base/index.ts';
import { formatId } from '../../../base/member-ids.ts';
import { withMetrics } from '../../cluster/index.ts';
import { timeText } from '../certificates/dates.ts';
import { ownServers } from '../certificates/roles.ts';
import type { Check } from '../checks/check.ts';
import type { Facts } from '../facts.ts';
import { measured, type Observation } from '../finding.ts';
import type { Finding } from '../report.ts';
import { addressFindings, nameFindings } from './addresses.ts';
import { lockFindings, memoryFindings, proxyFindings } from './environment.ts';
import { spaceFindings } from './free-space.ts';
import { gatewayFindings } from './gateway.ts';
import { localName } from './identity.ts';
import { membershipFindings } from './membership.ts';
import { nextStartFindings } from './next-start.ts';
import { addressOf } from './settings.ts';
import { type Situation, surveyNode } from './situation.ts';
import { startFix, stoppedFindings } from './stopped.ts';

/**
 * Compares this node's member with the cluster's member list. It examines the member's process, its data directory, and
 * its manifest, unit or configuration file.
 */
export const checkNode: Check = async (facts) => {
  const { node } = facts;
  if (node === undefined)
    return [
      {
        level: 'unknown',
        code: 'not-checked',
        text: 'not checked: it needs the definition or the process of a member',
        fix: "run doctor --local on a member's node",
      },
    ];
  const situation = await surveyNode(facts, node);
  const [membership, addresses, names, inUseBytes] = await Promise.all([
    membershipFindings(situation),
    addressFindings(situation),
    situation.isRunning ? nameFindings(situation) : [],
    sizeInUse(facts, situation),
  ]);
  const volumes = node.data?.volumes() ?? [];
  const causes = [
    ...volumes.flatMap((volume) => spaceFindings(situation, volume, inUseBytes)),
    ...membership,
    ...addresses,
    ...names,
    ...openFileFindings(situation),
    ...lockFindings(situation),
    ...nextStartFindings(situation),
    ...stoppedFindings(situation),
    ...proxyFindings(situation),
    ...volumes.flatMap((volume) => memoryFindings(situation, volume)),
    ...apiServerFindings(situation),
    ...gatewayFindings(situation),
  ];
  const isExplained = causes.some(({ level }) => level === 'fail');
  const all = [...causes, ...(isExplained ? [] : symptoms(situation)), ...identity(situation)];
  return all.map((each) => ({ ...each, member: localName(node) }));
};

async function sizeInUse(facts: Facts, { own }: Situation): Promise<number | undefined> {
  if (own === undefined) return undefined;
  const metrics = (await facts.metrics()).find(({ state }) => state.member.ID === own.member.ID)?.metrics;
  const { dbSizeInUse } =
    metrics?.error === undefined && metrics ? withMetrics(own.status, metrics.samples) : own.status;
  return dbSizeInUse ? Number(dbSizeInUse) : undefined;
}

/**
 * The number of file descriptors that etcd reserves for its own use. Once clients have used up all other descriptors,
 * new connections wait in the kernel's queue.
 */
const RESERVED_FILES = 150;

/**
 * Detects from the node that a member has run out of file descriptors. Such a member cannot serve its metrics, so the
 * `files` check, which reads the metrics, misses the problem.
 */
function openFileFindings({ node, own }: Situation): Finding[] {
  const files = own === undefined ? node.openFiles() : undefined;
  if (files === undefined || files.open < files.limit - RESERVED_FILES) return [];
  const port = addressOf(node.clientUrl ?? '')?.port ?? '2379';
  return [
    {
      level: 'fail',
      code: 'many-open-files',
      text: `it has ${files.open} files and connections open, and its limit is ${files.limit}, so it accepts no more clients`,
      fix: `raise its limit (LimitNOFILE, ulimit -n), and ${node.advice.restart}; then look for a client that leaks connections with \`ss -tn sport = :${port}\``,
      values: { open: files.open, most: files.limit },
    },
  ];
}

/**
 * Warns if the API server has not been restarted since etcd's data was restored. Its caches then hold revisions that
 * are newer than the restored data.
 */
function apiServerFindings({ node: { apiServer }, settings, stored }: Situation): Finding[] {
  const restoredAt = stored?.kind === 'member' ? stored.restoredAt : undefined;
  if (apiServer?.startedAt === undefined || restoredAt === undefined || apiServer.startedAt >= restoredAt) return [];
  if (ownServers(apiServer, settings).length === 0) return [];
  return [
    {
      level: 'warn',
      code: 'api-server-not-restarted',
      text: `its data was restored at ${timeText(restoredAt)}, but the API server has run since ${timeText(apiServer.startedAt)}, so it may serve objects from before the restore`,
      fix: 'restart kube-apiserver, kube-controller-manager and kube-scheduler on every control plane node, and then the kubelets',
    },
  ];
}

/** Describes the symptoms of a member that serves no clients. Used only if no cause was found. */
function symptoms(situation: Situation): Finding[] {
  const { node, own, other, asked, stored, isRunning } = situation;
  if (own !== undefined) return [];
  const isAlone = other === undefined && asked.length > 0;
  if (
    isAlone &&
    (isRunning || (stored?.kind === 'empty' && node.settings.flags.get('initial-cluster-state') === 'existing'))
  ) {
    return [{ level: 'fail', code: 'peers-unreachable', ...describeSilentPeers(situation) }];
  }
  if (isRunning) return [];
  const text = node.isStopped ? 'etcd does not run on this node' : 'etcd does not answer on this node';
  if (stored?.kind === 'empty' && other === undefined) {
    const fix = `if it has had data, check that its disk is mounted, and run \`${etcdctl`doctor --endpoints=${'URL'}`}\` with another member's URL; otherwise ${startFix(situation)}`;
    return [{ level: 'fail', code: 'member-stopped', text: `${text}, and ${node.data?.path} has no data`, fix }];
  }
  const { path, walDir } = stored?.kind === 'member' ? (node.data ?? {}) : {};
  const inspect = path === undefined ? '' : `; if it exits again: ${etcdutl`inspect ${path} ${{ walDir }}`}`;
  return [{ level: 'fail', code: 'member-stopped', text, fix: `${startFix(situation)}${inspect}` }];
}

/** Peers that listen are not down, so the advice must not lead to a recovery of the cluster. */
function describeSilentPeers({ asked, locked }: Situation): Pick<Finding, 'text' | 'fix'> {
  if (locked.length > 0) {
    return {
      text: `other members listen at ${locked.join(', ')}, but requests with this member's peer certificate fail there`,
      fix: 'run doctor as root, and correct what the check "certificates" finds; if it finds nothing, the logs of the other members say why they reject the connection',
    };
  }
  return {
    text: `no other member answers at its peer URL: ${asked.join(', ')}`,
    fix: `start the other members, and make these URLs reachable; if their data is lost: ${etcdctl`help recovery`}`,
  };
}

const identity = ({ stored }: Situation): Observation[] =>
  stored?.kind === 'member'
    ? [measured({ member_id: formatId(stored.memberId), cluster_id: formatId(stored.clusterId) })]
    : [];
