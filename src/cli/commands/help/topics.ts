import { join } from 'node:path';
import { mapAdvice, stepByStep } from '../../../base/advice/advice.ts';
import { chain } from '../../../base/advice/printed-chain.ts';
import { timeInName } from '../../../base/files/time-in-name.ts';
import {
  advice,
  type Advice,
  type Detail,
  etcdctlAt,
  etcdutl,
  inline,
  joinAdvice,
  printable,
  systemCommand,
  warning,
  withPrefix,
} from '../../../base/index.ts';
import {
  BEST_MEMBER,
  BRING_BACK,
  bringBackCommand,
  ENSURE_OFF,
  HARMLESS_DOUBT,
  IF_LOST,
  LAST_RESORT,
  START_FIRST,
} from '../../../base/advice/recovery-plan.ts';
import { ownRestoreHelp, wayBack } from '../../../ecosystem/distributions/index.ts';
import { differenceText, findInstallation, type Installation, supervisionOf } from '../../../host/machine/index.ts';
import { localDistribution } from '../../connection/local/index.ts';
import type { Run } from '../../io/run.ts';
import { wrapAdvice, wrapWords } from '../../printers/wrap-advice.ts';

export type Topic = (tool: string, run: Run) => string;

/** Help topics that describe a task instead of a command. Each takes the name of the running tool. */
export const helpTopics: Readonly<Record<string, Topic>> = { recovery };

const block = (commands: readonly Advice[]): Advice =>
  commands.length === 0
    ? ''
    : advice`\n\n${joinAdvice(
        commands.map((command) => advice`     ${command}`),
        '\n',
      )}`;

const PAGE_WIDTH = 105;

/** Makes a sentence of words from the plan, and wraps it below its number or dash. */
function paragraph(lead: string, text: string): string {
  const lines = wrapWords(text.charAt(0).toUpperCase() + text.slice(1), PAGE_WIDTH - lead.length);
  return lead + lines.join(`\n${''.padEnd(lead.length)}`);
}

/** On a node, the commands have the name, directories and supervisor of its member. Elsewhere they have placeholders. */
function recovery(tool: string, run: Run): string {
  const { env, nodeRoot, userId } = run.io;
  const root = env['ETCDCTL_LOCAL_ROOT'] || nodeRoot;
  const installation = root === undefined ? undefined : findInstallation({ root, member: '' });
  const member = installation?.main;
  const needsSudo = userId && (member ?? installation?.unknown);
  const adviser = needsSudo ? run.adviser.with({ launcher: ['sudo'] }) : run.adviser;
  const { name = 'NAME', dataDir = 'DATA-DIR', definition, connection = { local: true } } = member ?? {};
  const walDir = definition?.walDir;
  const etcdctl = etcdctlAt(connection);
  const supervision = member && supervisionOf(member, 'before-stop');
  const directories = ['--data-dir', dataDir, ...(walDir === undefined ? [] : ['--wal-dir', walDir])];
  const controlPlane = supervision?.startControlPlane ?? [];
  // A node whose supervisor is known has no use for the list of other distributions' commands.
  const ownRestore = supervision ? '' : `${ownRestoreHelp(root === undefined ? undefined : localDistribution(root))}\n`;
  // The restore has dropped the members that were left out.
  const { steps } = wayBack({ entry: undefined, distribution: member?.distribution }, 'new', etcdctl);
  // Within their sentences, the commands are not run by a user who pastes whole lines.
  const inSentences = mapAdvice(stepByStep(steps), (part) =>
    typeof part === 'object' && part.kind === 'command' ? inline(part) : part,
  );
  const newHost = advice`If a host was installed again, and lacks etcd's settings: ${inSentences}.`;
  const time = timeInName(new Date());
  const page = advice`Recover a cluster that has lost its quorum, or keep one of two sides

${paragraph('', `while half or more of the voting members are down, the others accept no writes and no linearizable reads. First ${START_FIRST}. On each host, this says why its member is down:`)}

     ${etcdctl`doctor`}

${paragraph('', `follow the steps below only ${IF_LOST}. To return to a backup, follow them too, but use the backup as now.db in place of step 3. If doctor has told you to choose a side, begin at "Keep one of two sides" below.`)}

${withPrefix(origin(tool, installation))}

${paragraph('1. ', `${ENSURE_OFF}. A timeout proves nothing, so look at their hosts' consoles, or power those hosts off.`)}

2. Stop etcd on every host that is left. A member that still answers will serve no requests after a restart,
   so first save its data as a precaution. That works without a quorum, unless it needs a password.
   Go on even if this line fails: it may keep a file that it cannot prove to have all writes, and a member
   that was restarted without a quorum answers nobody.

     ${chain(etcdctl`member list --consistency=s --command-timeout=5s`, etcdctl`snapshot save running-${time}.db`)}

   On Kubernetes, move the files of kube-apiserver, kube-controller-manager, kube-scheduler and etcd out of
   the kubelet's folder of manifests.${block(supervision?.stop ?? [])}

3. Find the best data. Run this on every host that is left:

     ${etcdutl`inspect ${dataDir} ${{ walDir }}`}

${paragraph('   ', `choose ${BEST_MEMBER}. Pass over a member that was wiped and has started again, which has a far lower revision. On the chosen host, make the snapshot. Do not copy member/snap/db: the last writes are only in the log.`)}

     ${etcdutl`salvage ${dataDir} ${{ walDir }} --all-entries --output now.db`}

   The verdicts "exact" and "unverified" (exit code 6) both mean that nothing is known to be missing.
${paragraph('   ', `${HARMLESS_DOUBT}.`)}
${paragraph('   - ', 'if a damaged member has later entries, salvage it too, with that snapshot as --base and another --output. Take the new result as now.db, unless it has other doubts.')}
${paragraph('   - ', `if no member is intact, salvage each member, and take the latest result without other doubts. If there is none, choose: ${LAST_RESORT}.`)}

${ownRestore}4. Copy now.db to every host that is left, because all need the same file. On each, restore its member:

     ${systemCommand(tool, 'snapshot', 'restore', 'now.db', '--as', name, ...directories, '--replace')}

   If etcd runs with --wal-dir, the restore needs that flag too: the old log would undo the restore. Begin
   on a host that still has its data, and run the commands that it prints on the others.

   Names and peer URLs come from the snapshot. If they have changed, give the changes on every host:

     --peer m2=https://10.0.0.9:2380     m2 has another peer URL now, or is a new member
     --peer m3=                          m3 is gone

   Leave out every member whose host is gone, or the new cluster may lack its quorum too.

5. Start etcd on every host, with the flags that it had, and look at the result:${block([...(supervision?.start ?? []), etcdctl`endpoint health --cluster --wait=2m`])}

   On Kubernetes, then move the other manifests back, and restart the kubelets.${block(controlPlane)}

${paragraph('6. ', `if you have left members out, ${BRING_BACK}:`)}

     ${bringBackCommand()}

   The restore has begun another history, so doctor first lets you save the host's old data, and choose.
   To keep the restored cluster, follow steps a to c below.

   ${wrapAdvice(adviser.spans(newHost), PAGE_WIDTH - 3).join('\n   ')}

Writes that the chosen member had not received are lost. The revision is raised by 1000000000 or more, and all
history before it is compacted, so that watching clients, such as Kubernetes controllers, read everything again.
The restore prints where it keeps the old data: delete that data when the cluster works, unless the restore has
warned about keys of the v2 API. No snapshot has these keys, so the old data is their only copy.

${keepOneSide(member, etcdctl, supervision?.stop ?? [], time)}`;
  return adviser.text(page);
}

/** @param stop the commands that stop this node's member */
function keepOneSide(
  member: Installation['main'],
  etcdctl: typeof etcdutl,
  stop: readonly Advice[],
  time: string,
): Advice {
  const [dataDir, walDir] = [member?.dataDir ?? 'DATA-DIR', member?.definition.walDir];
  const memberDir = join(dataDir, 'member');
  const folders = [memberDir, ...(walDir === undefined || walDir.startsWith(`${memberDir}/`) ? [] : [walDir])];
  const setAside = chain(...folders.map((folder) => systemCommand('mv', folder, `${folder}.old-${time}`)));
  return advice`Keep one of two sides

After a restore, a new start or --force-new-cluster, hosts can have different histories, which nothing can
merge. Stop the clients, and save each side with the commands that doctor has printed. A higher revision
does not prove that a side has the other side's writes. This shows the keys in which two sides differ:

     ${etcdutl`snapshot diff SIDE1.db SIDE2.db`}

To keep the side of a stopped member, or of a cluster without a quorum, or if each host runs alone, take
that side's file as now.db. Follow steps 2, 4 and 5 on the hosts of all sides. If the file does not list
exactly your hosts, correct that with --peer in step 4.

To keep a cluster that serves, leave its members running:

a. Stop etcd on all other hosts first, because together they could revive their own cluster. On Kubernetes,
   move the manifests of the control plane too, as in step 2.${block(stop)}

b. On each of these hosts, set the member's data aside, with its --wal-dir if it has one. Keep these files
   until you are sure. The data directory itself stays, because etcd's user may be unable to create it.

     ${setAside}

c. On one host at a time, follow the steps that this prints. URL is a client URL of the cluster that stays.

     ${etcdctl`doctor --only-endpoints=URL`}

   On Kubernetes, then move the other manifests back, and restart the kubelet, as in step 5.
`;
}

/** Says whose name and directories the commands have. */
function origin(tool: string, installation: Installation | undefined): Detail {
  if (installation?.main?.runsElsewhere !== undefined)
    return warning`${differenceText(installation.main.runsElsewhere)}.\nThe commands below have the directory of the next start. Check it before you stop etcd.`;
  const [unmounted] = installation?.main?.definition.containerOnlyDirectories ?? [];
  if (unmounted !== undefined)
    return warning`no volume covers etcd's directory ${unmounted}, so a restore on this host cannot reach it.\nAfter step 1, give etcd a volume there, and run this help again.`;
  const doubt =
    installation?.main?.definition.dataDirDoubt ?? installation?.obscure?.find(({ isMain }) => isMain)?.reason;
  if (doubt !== undefined)
    return warning`cannot tell which directory etcd will read: ${printable(doubt)}.\netcd logs its data directory at each start. Check it, and use that directory's folder on the host below.`;
  if (installation?.main !== undefined)
    return "The commands below are for this node's member. Run this help on each host to get its commands.";
  const placeholders = "Replace NAME and DATA-DIR with the member's --name and with its data directory on the host.";
  if (installation?.unknown?.needsRoot)
    return advice`${placeholders}\nOnly root can read the settings of this node's member. To get its commands, run:${block([systemCommand(tool, 'help', 'recovery')])}`;
  return `${placeholders}\nOn a host with etcd's unit, manifest or container, this help fills them in, and shows how to stop and start etcd.`;
}
