/**
 * No fix starts a member whose history the serving cluster lacks. And no fix starts an empty cluster, or restores over a
 * folder, without naming the data that lies elsewhere on this host.
 */
import { etcdctl, printable } from '../../base/index.ts';
import { isSetAside } from '../../host/machine/facts/index.ts';
import { choiceOnNode } from './advice/give-up.ts';
import { storesText, switchToStore, useStore } from './advice/other-data.ts';
import type { Facts } from './evidence/facts.ts';
import { localHistory } from './evidence/node/history.ts';
import { diskFaults, otherData } from './evidence/node/other-data.ts';
import { localSituation } from './evidence/node/situation.ts';
import { riskOfFiles } from './evidence/risk.ts';
import { inline, orRecover, phrase, stepsOf } from './fix.ts';
import type { Found } from './ranking.ts';

/** These fixes ask the evidence themselves, because an edit before their first step would lose the running store. */
const EXEMPT_CODES: readonly Found['code'][] = ['data-outside-volumes', 'data-lost', 'data-left-behind'];

/** An old member that joins a cluster which was founded anew can erase that cluster's writes. */
async function withheldStart(facts: Facts) {
  const situation = await localSituation(facts);
  if (situation === undefined) return undefined;
  // A member that runs and has not joined can still win an election. Other running members may only refuse this client.
  const { isRunning, node } = situation;
  const mayJoin = !isRunning || (node.clientUrl !== undefined && (await facts.peer(node.clientUrl)).kind === 'hangs');
  if (!mayJoin || (await localHistory(facts)).answer !== 'lacks') return undefined;
  const risk = await riskOfFiles(facts, situation);
  return risk.kind === 'choice' ? choiceOnNode(situation, risk) : undefined;
}

export async function withOtherData(facts: Facts, found: Found): Promise<Found> {
  const { fix, code, level, isLocal, subject } = found;
  if (fix === undefined || code === 'data-disk-missing' || (subject !== undefined && !isLocal)) return found;
  if (found.retiresHost) return found;
  const has = (...kinds: string[]): boolean => stepsOf(fix).some(({ kind }) => kinds.includes(kind));
  // The kubelet restarts etcd after each edit, and a supervisor starts etcd by itself once a failure is cured.
  const [starts, restores] = [has('start', 'restart', 'edit'), has('restore')];
  if (!starts && !restores && !(isLocal && level === 'fail')) return found;
  if ((await diskFaults(facts)).length > 0)
    return { ...found, fix: phrase`first put etcd's disk in place, as the check node says. If this remains, ${fix}` };
  if (has('rows')) return found;
  const choice = isLocal ? await withheldStart(facts) : undefined;
  if (choice !== undefined) return { ...found, fix: choice };
  const [data] = EXEMPT_CODES.includes(code) ? [] : await otherData(facts);
  const [kept, ...more] = data?.stores.filter((store) => !isSetAside(store)) ?? [];
  if (restores && data && kept) {
    const use = phrase`If you want the data in ${printable(kept.path)}, ${switchToStore(data, kept)}`;
    return { ...found, fix: phrase`${storesText([kept, ...more])} too. ${use}. Otherwise ${fix}` };
  }
  if (!data?.startsEmpty || (data.isRunning && !starts) || data.node.unmountedData !== undefined) return found;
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
  return { ...found, fix: stores[0].walDir === 'LOG-FOLDER' ? orRecover(steps) : steps };
}
