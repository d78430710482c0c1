/** A member that runs, or would start, on another store than its owner thinks. */
import { timeInName } from '../../../base/files/time-in-name.ts';
import { advice, etcdctl, printable, systemCommand } from '../../../base/index.ts';
import { isSetAside } from '../../../host/machine/facts/index.ts';
import { mountStep, restartOfClients, saveFirst, storesText, switchToStore } from '../advice/other-data.ts';
import { failure, forEach, warning } from '../cause.ts';
import { diskFaults, lostFilesBefore, otherData, runElsewhere, servesApiServer } from '../evidence/node/other-data.ts';
import { situations } from '../evidence/node/situation.ts';
import { bare, inline, inTurn, phrase } from '../fix.ts';
import { isRecent, timeText } from '../times.ts';

const DELIBERATE = 'if the new start was deliberate, do nothing';
const WITH_PEERS =
  '. If all members have this fault, stop all of them first. If not, run doctor here again before the start';

export const dataOutsideVolumes = failure('data-outside-volumes', {
  summary:
    "The data directory is outside every volume of etcd's container, so the next restart erases it. The first fix saves the data.",
  explains: ['member-stopped'],
  // Many other fixes restart etcd.
  comesFirst: true,
  node: forEach(situations, async ({ node, own, now }, facts) => {
    const { unmountedData, data, settings, isGenerated, container } = node;
    if (unmountedData === undefined || (isGenerated && !unmountedData.isInUse)) return false;
    const { path, isInUse } = unmountedData;
    // A member that has joined its peers needs no old data.
    const hasJoined = isInUse && (own?.cluster.members.length ?? 1) > 1 && data?.createdAt?.() === undefined;
    const [found] = hasJoined ? [] : await otherData(facts);
    const mount = mountStep(node, found?.stores[0].dataDir ?? 'with the data that you want', path);
    const onNode = found ? `. On the node, ${storesText(found.stores)} already` : '';
    if (!isInUse) {
      const text = `${settings.source} has the data directory ${path}, which is outside every volume of the container, so etcd starts without data and loses its writes ${container ? 'when the container is replaced' : 'at each restart'}${onNode}`;
      return { text, fix: mount, values: { path } };
    }
    const copy = `in-container-${timeInName(now)}`;
    const copyFiles = container?.copyCommand(path, copy) ?? systemCommand('cp', '-a', data?.path ?? path, copy);
    const save = own ? etcdctl`snapshot save ${copy}.db` : copyFiles;
    // A member with peers must not be restored alone, because a restore starts a new cluster.
    const restore = own
      ? advice`. If the cluster has no other member, restore the snapshot into ${found ? 'the new folder first' : 'that folder first, unless it has data'} (${etcdctl`help recovery`})`
      : '';
    const instead = found?.hasKeys ? advice`. To keep the container's data instead, mount a new folder${restore}` : '';
    return {
      text: `its data directory ${path} is outside every volume of its container, so it is not the node's folder of that name, and a new container starts without this data${onNode}`,
      fix: phrase`before you restart etcd or edit its settings, save the data with ${inline(save)}; then ${mount}${found ? advice`, and restore nothing into that folder${instead}` : restore}`,
      values: { path },
    };
  }),
});

export const dataDiskMissing = failure('data-disk-missing', {
  summary: "The data's mount point in fstab is not mounted, or etcd has another database open than its directory has.",
  explains: ['member-stopped', 'data-not-writable', 'data-lost', 'data-left-behind', 'definition-differs'],
  comesFirst: true,
  node: forEach(diskFaults, async (found, facts) => {
    const { path, database, mountPoint, node, own, isRunning, now } = found;
    const hasWrites = own ? own.status.header?.revision !== 1n : !mountPoint || (await node.data?.hasKeys?.());
    const copy = inline(systemCommand('cp', database, `written-${timeInName(now)}.db`));
    const save = hasWrites ? phrase`${own ? saveFirst(found, facts) : phrase`save its keys with ${copy}`}. Then, ` : '';
    const mount = mountPoint && phrase`mount the disk with ${inline(systemCommand('mount', mountPoint))}`;
    const steps = inTurn(isRunning ? node.advice.stop : '', mount, node.advice.start, restartOfClients(found));
    const peers = (own?.cluster.members.length ?? 1) > 1 ? WITH_PEERS : '';
    return {
      text: mountPoint
        ? `its data lies on ${mountPoint} of /etc/fstab, which is not mounted, so etcd ${isRunning ? 'runs' : 'would start'} without that disk`
        : `it has another database open than ${path} has, as after a late mount, so a restart drops the keys that it serves now`,
      fix: phrase`${save}${mountPoint ? 'unless that line of fstab is obsolete' : 'if that directory has the data that you want'}, ${steps}${peers}`,
      values: { path },
    };
  }),
});

const newStore = forEach(situations, async (situation, facts) => {
  const { node, now } = situation;
  // The age comes first, because the search may read the logs of other stores.
  const createdAt = node.data?.createdAt?.();
  if (!isRecent(createdAt, now) || node.unmountedData) return false;
  const workedAt = servesApiServer(situation) ? node.kubernetesWorkedAt?.() : undefined;
  // An API server that is younger than the store shows a deliberate new start, as after `kubeadm reset`.
  const earlier = workedAt
    ? workedAt < createdAt && `this node's API server already worked at ${timeText(workedAt)}`
    : (await lostFilesBefore(facts, createdAt)) && 'etcd served before, and ended because its files were gone';
  const [found] = await otherData(facts);
  // A restore without --data-dir writes NAME.etcd, perhaps after etcd has already started without data.
  const isMissed = (path: string) => path.endsWith('.etcd') && (earlier || !found?.hasKeys);
  const stores = found?.stores.filter(({ changedAt, path }) => changedAt < createdAt || isMissed(path)) ?? [];
  const [first, ...more] = stores.filter((each) => !isSetAside(each));
  const created = `its store in ${node.data?.path} was created from nothing at ${timeText(createdAt)}`;
  if (found === undefined || first === undefined) {
    const fix = phrase`${DELIBERATE}. Otherwise give etcd its old data directory again, or restore a backup: ${bare(etcdctl`help recovery`)}`;
    return earlier
      ? { text: `${created}, but ${earlier}, so the ${workedAt ? 'objects' : 'keys'} of that time are missing`, fix }
      : false;
  }
  const text = `${created}${found.hasKeys ? '' : ' and has no keys'}, but ${earlier ? `${earlier}, and ` : ''}${storesText([first, ...more])}`;
  const fix = phrase`${DELIBERATE}. To go back to ${printable(first.path)}${found.hasKeys ? ', which lacks the later writes' : ''}, ${switchToStore(found, first)}`;
  return { text, fix, isAdvice: found.hasKeys && !earlier, values: { path: first.path, bytes: first.bytes } };
});

const olderStore = forEach(situations, async ({ node, now }, facts) => {
  const [found] = (await runElsewhere(facts)) && !node.unmountedData ? await otherData(facts) : [];
  const store = found?.stores.find(({ isNewer, changedAt }) => isNewer && isRecent(changedAt, now));
  if (found === undefined || store === undefined) return false;
  const text = `it is back on the older store in ${node.data?.path}, but etcd last used another directory: ${storesText([store])}`;
  const fix = phrase`if that return was deliberate, do nothing. To use ${printable(store.path)} again, which lacks the writes since then, ${switchToStore(found, store)}`;
  return { text, fix, values: { path: store.path, bytes: store.bytes } };
});

export const dataLeftBehind = warning('data-left-behind', {
  summary:
    'Within the last week, the member has returned to an older store, or started from nothing although the node has older data, its API server worked before, or etcd lost its files while it served.',
  comesFirst: true,
  node: [newStore, olderStore],
});
