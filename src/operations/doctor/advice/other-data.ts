/** Names the data that lies elsewhere on this host, and says how to use it. */
import { join } from 'node:path';
import { chain } from '../../../base/advice/printed-chain.ts';
import { timeInName } from '../../../base/files/time-in-name.ts';
import { etcdctl, etcdctlAt, formatSize, printable, shell, systemCommand } from '../../../base/index.ts';
import { listSome } from '../../../base/text/list-some.ts';
import { plural } from '../../../base/text/plural.ts';
import { type LocalNode, type OtherStore, valueOf, wayToStore } from '../../../host/machine/facts/index.ts';
import { supports } from '../../../protocol/wire/releases.ts';
import type { Facts } from '../evidence/facts.ts';
import { servesApiServer } from '../evidence/node/other-data.ts';
import type { Situation } from '../evidence/node/situation.ts';
import { haveSameItems } from '../evidence/urls.ts';
import { bare, command, type Fix, inline, inTurn, phrase, withPlaceholder } from '../fix.ts';
import { newFileName, timeText } from '../times.ts';

const MAX_NAMED_STORES = 3;

export function storesText(stores: readonly OtherStore[]): string {
  const named = stores.map(
    ({ path, bytes, changedAt }) => `${printable(path)} (${formatSize(bytes)}, written ${timeText(changedAt)})`,
  );
  return `${listSome(named, MAX_NAMED_STORES)} ${plural(stores.length, 'has', 'have')} a member's data`;
}

export const mountStep = ({ container }: LocalNode, folder: string, path: string): string =>
  `mount the node's folder ${printable(folder)} at ${printable(path)} (${container?.howToMount ?? 'in a manifest: hostPath and mountPath'})`;

export const canSnapshot = ({ own }: Situation): boolean =>
  own !== undefined && supports(own.status.version, 'snapshotOfOpenFile');

/** Saves the data of a member whose open files are no longer in its data directory. */
export function saveFirst(situation: Situation, facts: Facts): Fix {
  const endpoint = situation.own?.endpoint;
  // Other members may have other data.
  const endpoints = haveSameItems(facts.endpoints, [endpoint ?? '']) ? undefined : endpoint;
  return canSnapshot(situation)
    ? phrase`while the member is still running, save its data with ${inline(etcdctl`snapshot save ${newFileName('running', facts.now)} ${{ endpoints }}`)}`
    : phrase`while the member is still running, save its keys with ${inline(shell`${etcdctl`export ${{ endpoints }}`} >running.jsonl`)}. Take no snapshot, which this release may read from the wrong file`;
}

export const RESTART_KUBERNETES =
  'restart kube-apiserver, kube-controller-manager and kube-scheduler on every control plane node, and then the kubelets';

/** After mkdir, the moves work whether or not etcd has created a store. */
function moveStep({ node: { user = 'root' }, now }: Situation, { memberDir }: OtherStore, target: string): Fix {
  const own = join(target, 'member');
  const moves = [systemCommand('mv', own, `${own}.old-${timeInName(now)}`), systemCommand('mv', memberDir, own)];
  const owner = ['root', '0'].includes(user) ? [] : [systemCommand('chown', '-R', user, target)];
  return phrase`move that data into place with ${command(chain(systemCommand('mkdir', '-p', own), ...moves, ...owner), 'data')}`;
}

/** The steps that give a stopped member another store, which is a database with its log. The present store is kept. */
export function useStore(situation: Situation, store: OtherStore): Fix {
  const [{ node }, { dataDir = '', walDir, accessCommand }] = [situation, store];
  const { way, log, target } = wayToStore(node, store);
  const logStep = {
    same: undefined,
    elsewhere: node.advice.change({ 'wal-dir': walDir }),
    lost: phrase`${withPlaceholder('LOG-FOLDER', node.advice.change({ 'wal-dir': 'LOG-FOLDER' }))}, with that database's log (if it is lost, restore the database instead)`,
  }[log];
  if (way === 'move') return inTurn(moveStep(situation, store, target), logStep);
  const mount =
    way === 'mount' ? mountStep(node, dataDir, valueOf(node.settings, 'data-dir') ?? 'its data directory') : '';
  const setting = way === 'setting' ? node.advice.change({ 'data-dir': dataDir }) : '';
  return inTurn(accessCommand && phrase`run ${command(accessCommand)}`, mount, setting, logStep);
}

export const restartOfClients = (situation: Situation) => (servesApiServer(situation) ? RESTART_KUBERNETES : undefined);

/** All steps for a member that may be running. Among several members, going back to other data is a choice of sides. */
export function switchToStore(situation: Situation, store: OtherStore): Fix {
  const { node, own, storedList } = situation;
  const steps = inTurn(node.advice.stop, useStore(situation, store), node.advice.start, restartOfClients(situation));
  const hasPeers = ((own?.cluster ?? storedList)?.members.length ?? 1) > 1;
  return hasPeers
    ? phrase`save both sides, and keep that side on all members: ${bare(etcdctlAt({})`help recovery`)}`
    : steps;
}
