/** A check is a group of detectors that users select by name. This file says what each check measures and needs. */
import type { Facts } from '../evidence/facts.ts';
import type { CheckName } from '../report.ts';
import { alarms, hash, lag, leader, learners, members, transport, versions } from './cluster.ts';
import { certificates, node, objects } from './files.ts';
import { log } from './log.ts';
import { behindProxy, notChecked, type Observation, type Observer, withoutMemberList } from './observation.ts';
import { disk, files, growth, leases, load, network, quota, space, watchers } from './resources.ts';

interface Check {
  readonly observe: Observer;
  /** Whether the check runs unless the user selects checks. Without this field, it does. */
  readonly isDefault?: (facts: Facts | undefined) => boolean;
  /** If set, each member that could not be queried is reported as not checked. */
  readonly needsEveryMember?: true;
  /** Whether the check reads URLs or roles from the member list, which a gRPC proxy hides. */
  readonly needsList?: true;
  /** Whether a finding of the check is a complete result even if no endpoint has returned the member list. */
  readonly decidesWithoutList?: true;
  /** Whether the check is complete without any answer from the cluster. */
  readonly needsNoCluster?: true;
  /** Unless this is set, the figures of a subject are left out if the check has a finding about that subject. */
  readonly keepsFigures?: true;
}

export const checks: Readonly<Record<CheckName, Check>> = {
  members: { observe: members, keepsFigures: true },
  leader: { observe: leader, keepsFigures: true, decidesWithoutList: true },
  certificates: { observe: certificates, keepsFigures: true, needsList: true },
  node: {
    observe: node,
    keepsFigures: true,
    decidesWithoutList: true,
    isDefault: (facts) => facts?.node !== undefined,
  },
  log: { observe: log, needsNoCluster: true, isDefault: (facts) => facts?.hasRecords === true },
  alarms: { observe: alarms },
  quota: { observe: quota, needsEveryMember: true },
  space: { observe: space, needsEveryMember: true },
  growth: { observe: growth },
  versions: { observe: versions, needsEveryMember: true },
  learners: { observe: learners, needsList: true },
  lag: { observe: lag, needsEveryMember: true },
  disk: { observe: disk, needsEveryMember: true },
  load: { observe: load, needsEveryMember: true },
  network: { observe: network, keepsFigures: true, needsEveryMember: true },
  leases: { observe: leases },
  watchers: { observe: watchers, needsEveryMember: true },
  files: { observe: files, needsEveryMember: true },
  transport: { observe: transport, needsList: true },
  hash: {
    observe: hash,
    isDefault: (facts) => facts !== undefined && (facts.members.length > 1 || facts.isBehindProxy),
  },
  objects: { observe: objects, keepsFigures: true, isDefault: () => false },
};

export async function observe(facts: Facts, name: CheckName, hasFindings: Promise<boolean>): Promise<Observation[]> {
  const { needsEveryMember, needsList, decidesWithoutList, needsNoCluster } = checks[name];
  if (facts.listError !== undefined && !needsNoCluster)
    return decidesWithoutList && (await hasFindings) ? [] : [withoutMemberList(facts.listError, name)];
  const observed = [...(await checks[name].observe(facts))];
  if (needsEveryMember) observed.push(...(await facts.states()).flatMap(notChecked));
  if (!facts.isBehindProxy) return observed;
  if (needsList) return [...observed.filter(({ level }) => level !== 'ok'), behindProxy];
  return needsEveryMember && (await facts.hiddenPeers())?.length !== 0 ? [...observed, behindProxy] : observed;
}
