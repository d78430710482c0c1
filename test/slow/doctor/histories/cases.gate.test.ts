/** Fixed histories for the judge: everyday incidents, and the shrunk histories of seeds that have once failed. */
import { it } from 'vitest';
import { byDepth } from '../../../support/depth.ts';
import { findReleases, SERIES } from '../../../support/servers/binaries.ts';
import { skipped } from '../../../support/skipped.ts';
import { judge, type Verdict } from './judge.ts';
import { type History, live, type Operation } from './operations.ts';
import { readScreen } from './operator.ts';
import { keepCluster, keepFile, saveSides } from './sides.ts';
import { Site } from './site.ts';

const [release] = findReleases(process.env, SERIES);

const onKubeadm = (...operations: Operation[]): History => ({
  seed: 1,
  supervisor: 'kubelet',
  snapshotsOften: true,
  operations,
});

/** Three masters that have joined in turn, so that their settings differ. */
const withMasters = (...operations: Operation[]): History => ({ ...onKubeadm(...operations), joinsInTurn: true });

const THIRD_DOWN: Operation = { kind: 'stop', on: [3] };
const COMPACTION: Operation = { kind: 'compact', on: [1] };
const OTHERS_RESTORED: Operation = { kind: 'restore with the old IDs', on: [1, 2], afterPowerCut: true, starts: true };
const OTHERS_FOUNDED_ANEW: Operation = { kind: 'wipe', on: [1, 2], afterPowerCut: true, starts: true };
const REWRITTEN_ANEW: Operation = { kind: 'found the cluster anew, delete its keys and write them again', on: [1, 2] };

type Case = readonly [title: string, history: History, ending: Verdict['ending']];

const IN_THE_GATE: readonly Case[] = [
  ['a master was removed while it was down', withMasters(THIRD_DOWN, { kind: 'remove', on: [3] }), 'healthy'],
  ['the other members were founded anew with the same IDs', onKubeadm(OTHERS_FOUNDED_ANEW), 'choice'],
  [
    'the other members were restored, and the database of the third is behind its log',
    onKubeadm({ kind: "lose the database's last writes", on: [3] }, OTHERS_RESTORED),
    'choice',
  ],
];

const FURTHER: readonly Case[] = [
  [
    'the first master was removed while it was down, and the others have compacted',
    withMasters({ kind: 'stop', on: [1] }, { kind: 'remove', on: [1] }, COMPACTION),
    'healthy',
  ],
  [
    "the first master's data was deleted, and the others have compacted",
    withMasters({ kind: 'wipe', on: [1] }, COMPACTION),
    'healthy',
  ],
  [
    "the first master's data was deleted, and the kubelet has started it",
    withMasters({ kind: 'wipe', on: [1], starts: true }),
    'healthy',
  ],
  [
    'a master was removed while it was down, and the others have compacted',
    withMasters(THIRD_DOWN, { kind: 'remove', on: [3] }, COMPACTION),
    'healthy',
  ],
  ["a master's data was deleted", withMasters({ kind: 'wipe', on: [3], starts: true }), 'healthy'],
  [
    "a master's data was deleted, and the others have compacted",
    withMasters({ kind: 'wipe', on: [3], starts: true }, COMPACTION),
    'healthy',
  ],
  [
    'the other members were founded anew, have passed the counters of the third, and have compacted',
    onKubeadm(OTHERS_FOUNDED_ANEW, COMPACTION, COMPACTION, COMPACTION, COMPACTION, COMPACTION),
    'choice',
  ],
  [
    'a new leader does not know what an older copy has acknowledged',
    onKubeadm({ kind: 'put an older copy back', on: [3], starts: true }, { kind: 'kill', on: [1, 2], starts: true }),
    'healthy',
  ],
  [
    'the log of a member was deleted, and the member was removed',
    onKubeadm({ kind: 'delete the log', on: [3], starts: true }, { kind: 'remove', on: [3] }),
    'healthy',
  ],
  [
    'a member was removed, wiped and added, and its log still ends with the removal',
    onKubeadm({ kind: 'add', on: [2] }),
    'healthy',
  ],
  [
    'a log still ends with a refused start, although the cluster was founded anew since',
    onKubeadm({ kind: 'wipe', on: [3], starts: true }, OTHERS_FOUNDED_ANEW),
    'healthy',
  ],
  [
    'a master was removed and added again with its old data, and the others have compacted',
    withMasters(THIRD_DOWN, { kind: 'add again with the old data', on: [3], starts: true }, COMPACTION),
    'healthy',
  ],
  [
    'the quorum depends on a member that was added again with its old data',
    onKubeadm({ kind: 'remove', on: [2] }, { kind: 'add again with the old data', on: [3], starts: true }),
    'healthy',
  ],
  [
    'all keys were written again and compacted while a member was down',
    onKubeadm(THIRD_DOWN, { kind: 'delete all keys and write them again', on: [1] }, COMPACTION),
    'healthy',
  ],
  [
    'a master was removed, and needs a login',
    { ...withMasters({ kind: 'remove', on: [3] }), hasAuth: true },
    'healthy',
  ],
  [
    'two hosts were reverted, have passed the counters of the third, and have compacted',
    onKubeadm({ kind: 'put older copies back on two hosts', on: [1, 2] }, COMPACTION),
    'choice',
  ],
  ['a new cluster has deleted its first keys, and has compacted', onKubeadm(REWRITTEN_ANEW, COMPACTION), 'choice'],
  ['such a new cluster has lost its quorum', onKubeadm(REWRITTEN_ANEW, { kind: 'wipe', on: [2] }), 'choice'],
  ['such a new cluster needs a login', { ...onKubeadm(REWRITTEN_ANEW, COMPACTION), hasAuth: true }, 'choice'],
  [
    'the forced member lacks a write that is above the commit index of the other members',
    onKubeadm({ kind: 'force a member that has missed the last write', on: [1], starts: true }),
    'choice',
  ],
  [
    'a member was forced to run alone and stopped again, and the other members are back',
    onKubeadm(
      { kind: 'force a new cluster', on: [3], afterPowerCut: true },
      { kind: 'stop', on: [1, 2], starts: true },
    ),
    'choice',
  ],
  [
    'a member was wiped, and the removal of another member has cost the quorum',
    onKubeadm({ kind: 'wipe', on: [1], starts: true }, { kind: 'remove', on: [3] }),
    'choice',
  ],
  [
    'a single restored member runs, and the other members were wiped',
    onKubeadm({ kind: 'restore with the old IDs', on: [2, 3] }, { kind: 'wipe', on: [1, 2] }),
    'choice',
  ],
  [
    'all members are down, and their logs end with a cluster ID mismatch',
    onKubeadm(
      { kind: 'restore without the others', on: [2], starts: true },
      { kind: 'restore without the others', on: [1], afterPowerCut: true },
    ),
    'choice',
  ],
  ['the log of a member was deleted', onKubeadm({ kind: 'delete the log', on: [3], starts: true }), 'healthy'],
];

if (release === undefined) skipped("doctor's screens keep the writes of fixed histories", 'needs a real etcd');
else {
  for (const [title, history, expected] of byDepth({ gate: IN_THE_GATE, full: [...IN_THE_GATE, ...FURTHER] }))
    it.concurrent(`doctor's screens lead to the ending "${expected}" if ${title}`, async ({ expect }) => {
      const { ending, faults, diary } = await judge(release, history);
      expect({ ending, faults }, diary.join('\n')).toEqual({ ending: expected, faults: [] });
    });

  for (const supervisor of byDepth({ gate: [], full: ['systemd', 'kubelet'] as const }))
    for (const side of ['the stopped member', 'the cluster that serves'])
      it.concurrent(`under ${supervisor}, help recovery has the steps for keeping ${side}`, async (test) => {
        const history = { ...onKubeadm(OTHERS_RESTORED), supervisor };
        const site = new Site(release, history);
        test.onTestFinished(() => site.scene.end());
        await live(site, history);
        const [first, third] = [site.machines[0]!, site.machines[2]!];
        const keepsMember = side === 'the stopped member';
        const wanted = await (keepsMember ? third : first).keysAmong(site.keys);
        const [ofMember = ''] = await saveSides(site, await readScreen(site, third));
        await (keepsMember ? keepFile(site, ofMember) : keepCluster(site, first, [third]));
        test.expect(await site.isHealthy()).toBe(true);
        test.expect(await third.keysAmong(site.keys)).toEqual(wanted);
      });

  const START = 'start etcd with `systemctl start etcd`';
  const SWAPPED_DOUBT = `if the other members have kept their own data since this member stopped, and nobody has restored, reverted or forced them, see help recovery. Otherwise, or if you do not know, ${START}`;
  const WRONG_SCREENS = [
    ['sets the newest data aside', OTHERS_RESTORED, { fix: '`mv MEMBER MEMBER.old`' }, /writes were lost/],
    ['repeats itself', { kind: 'remove', on: [3] }, { fix: START }, /same fix/],
    ['calls a stopped member healthy', THIRD_DOWN, { isOk: true, fix: '' }, /called healthy/],
    ['swaps the cases of a doubt', THIRD_DOWN, { fix: SWAPPED_DOUBT }, /everyday history/],
    ['asks to choose after a mere stop', THIRD_DOWN, { fix: 'etcdctl help recovery' }, /everyday history/],
  ] as const;
  for (const [title, operation, wrong, fault] of byDepth({ gate: [], full: [...WRONG_SCREENS] }))
    it.concurrent(`the judge rejects a screen that ${title}`, async ({ expect }) => {
      const { faults } = await judge(release, onKubeadm(operation), async (_, machine) => {
        const screen = { machine, text: '', isOk: false, fix: '' };
        if (machine.name !== 'm3') return screen;
        return { ...screen, ...wrong, fix: wrong.fix.replaceAll('MEMBER', `'${machine.memberDir}'`) };
      });
      expect(faults.join('\n')).toMatch(fault);
    });
}
