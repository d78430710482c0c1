/**
 * No fix starts a member whose history the serving cluster lacks. And no fix starts an empty cluster, or restores over a
 * folder, without naming the data that lies elsewhere on this host.
 */
import { etcdctl, printable } from '../../base/index.ts';
import { isSetAside } from '../../host/machine/facts/index.ts';
import { decideStart } from '../history/index.ts';
import { undecidedOnNode } from './advice/give-up.ts';
import { storesText, switchToStore, useStore } from './advice/other-data.ts';
import type { Facts } from './evidence/facts.ts';
import { diskFaults, otherData } from './evidence/node/other-data.ts';
import { localSituation } from './evidence/node/situation.ts';
import { riskOfFiles } from './evidence/risk.ts';
import { type Fix, inline, orRecover, phrase, type Step, stepsOf } from './fix.ts';
import type { Found } from './ranking.ts';

/** These fixes ask the evidence themselves, because an edit before their first step would lose the running store. */
const EXEMPT_CODES: readonly Found['code'][] = ['data-outside-volumes', 'data-lost', 'data-left-behind'];

async function guardedStart(facts: Facts, fix: Fix): Promise<Fix> {
  const situation = await localSituation(facts);
  if (situation === undefined) return fix;
  // A member that runs and has not joined can still win an election. Other running members may only refuse this client.
  const { isRunning, node } = situation;
  const mayJoin = !isRunning || (node.clientUrl !== undefined && (await facts.peer(node.clientUrl)).kind === 'hangs');
  const risk = mayJoin ? await riskOfFiles(facts, situation, decideStart) : undefined;
  return risk && 'sides' in risk ? undecidedOnNode(situation, risk, () => fix) : fix;
}

const has = (fix: Fix, ...kinds: Step['kind'][]): boolean => stepsOf(fix).some(({ kind }) => kinds.includes(kind));

/** The kubelet restarts etcd after each edit, and a supervisor starts etcd by itself once a failure is cured. */
const starts = (fix: Fix): boolean => has(fix, 'start', 'restart', 'edit');

export async function withOtherData(facts: Facts, found: Found): Promise<Found> {
  const { fix, code, level, isLocal, subject, risk } = found;
  if (fix === undefined || code === 'data-disk-missing' || (subject !== undefined && !isLocal)) return found;
  if (found.retiresHost) return found;
  if (!starts(fix) && !has(fix, 'restore') && !(isLocal && level === 'fail')) return found;
  if ((await diskFaults(facts)).length > 0)
    return { ...found, fix: phrase`first put etcd's disk in place, as the check node says. If this remains, ${fix}` };
  if (risk === 'choice') return found;
  const named = EXEMPT_CODES.includes(code) ? fix : await namingOtherData(facts, fix);
  return { ...found, fix: isLocal && risk === undefined ? await guardedStart(facts, named) : named };
}

async function namingOtherData(facts: Facts, fix: Fix): Promise<Fix> {
  const [data] = await otherData(facts);
  const [kept, ...more] = data?.stores.filter((store) => !isSetAside(store)) ?? [];
  if (has(fix, 'restore') && data && kept) {
    const use = phrase`If you want the data in ${printable(kept.path)}, ${switchToStore(data, kept)}`;
    return phrase`${storesText([kept, ...more])} too. ${use}. Otherwise ${fix}`;
  }
  if (!data?.startsEmpty || (data.isRunning && !starts(fix)) || data.node.unmountedData !== undefined) return fix;
  const { stores, node, isRunning } = data;
  const which = stores.length > 1 ? `choose a folder. For ${printable(stores[0].path)}, ` : '';
  const stop = isRunning && (node.isGenerated || !stores[0].dataDir) ? phrase`${node.advice.stop}, and ` : '';
  // The latest data may be on a missing disk, or with peers that the definition does not name, as on kubeadm's first node.
  const doubt = isRunning
    ? ''
    : phrase` It may be an old copy, so check that etcd's disk is mounted. If the cluster has other members, run ${inline(etcdctl`doctor --only-endpoints=${'URL'}`)} with another member's URL.`;
  const condition = isRunning
    ? 'Unless you want an empty cluster'
    : 'If there is no newer data, and you do not want an empty cluster';
  const lead = phrase`${storesText(stores)}, but etcd would start without that data.${doubt} ${condition}, first`;
  const steps = phrase`${lead} ${which}${stop}${useStore(data, stores[0])}; then ${fix}`;
  return stores[0].isLogLost ? orRecover(steps) : steps;
}
