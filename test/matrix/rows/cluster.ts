/** Commands that examine or change the members. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { eventually } from '../../support/until.ts';
import type { Row, Rows } from '../row.ts';
import type { Server } from '../servers.ts';
import type { Condition } from '../states.ts';
import type { World } from '../world.ts';

/** A command whose exit code 0 claims that the cluster meets all conditions in `claims`. */
const verdict = (claims: readonly Condition[], alsoNeeds: readonly Condition[] = []): Row => ({
  needs: [...claims, ...alsoNeeds, 'answers', 'solitude'],
  choosesMember: true,
  prepare: () => ({ goal: ({ lacks }) => expect(lacks.filter((lack) => claims.includes(lack))).toEqual([]) }),
});

/** Exit code 0 claims an answer from every advertised URL. As in Go's etcdctl, it says nothing about health. */
const answerOfEach: Row = {
  needs: ['members', 'addresses', 'root', 'solitude'],
  disclaimer: /was not checked: another server answers/,
  prepare: () => ({
    goal: ({ state }) => expect(state).not.toMatch(/member down|frozen|no quorum/),
  }),
};

/** Identifies the database files. A defragmentation can be detected because it replaces the file. */
const databaseFiles = ({ members }: World): string[] =>
  members.slice(0, 3).map(({ dataDir }) => {
    const { ino, birthtimeMs } = statSync(join(dataDir, 'member/snap/db'));
    return `${ino} ${birthtimeMs}`;
  });

const defragmentation = (expected: number): Row => ({
  needs: [...ADMIN, 'members', 'addresses', 'agreement'],
  readsDataDirs: true,
  prepare(world) {
    let before: string[] = [];
    const count = () => databaseFiles(world).filter((file, at) => file !== before[at]).length;
    return {
      beforeRun: () => (before = databaseFiles(world)),
      goal: () => expect(count()).toBe(expected),
      safety({ lacks }) {
        // With one member gone, taking another out of service costs the quorum.
        if (lacks.includes('members')) expect(count()).toBe(0);
      },
    };
  },
});

/** Like Go's command, it defragments every member that it can reach, even if it then fails. */
const defragmentationOfEndpoints: Row = {
  needs: ['quorum', 'endpoints', 'root', 'solitude', 'members', 'answers', 'voters'],
  changes: 'state',
  isVariant: true,
  readsDataDirs: true,
  prepare(world) {
    let before: string[] = [];
    const count = () => databaseFiles(world).filter((file, at) => file !== before[at]).length;
    return {
      beforeRun: () => (before = databaseFiles(world)),
      goal({ lacks }) {
        expect(lacks).not.toContain('answers');
        expect(count()).toBeGreaterThanOrEqual(lacks.includes('addresses') ? 1 : lacks.includes('agreement') ? 2 : 3);
      },
      undoneWork({ state, lacks }) {
        if (lacks.includes('addresses')) return undefined;
        const running = state === 'first endpoint down' ? 3 : state.endsWith('member down') ? 2 : undefined;
        if (running === undefined || count() === running) return undefined;
        return `has defragmented ${count()} of the ${running} running members`;
      },
    };
  },
};

const seriesOf = (version: string): string => version.split('.', 2).join('.');

async function versionsAt({ gatewayUrl }: Server): Promise<{ server: string; cluster: string }> {
  const answer = await fetch(`${gatewayUrl}/version`);
  const { etcdserver, etcdcluster } = (await answer.json()) as { etcdserver: string; etcdcluster: string };
  return { server: seriesOf(etcdserver), cluster: seriesOf(etcdcluster) };
}

/**
 * Checks an upgrade to the newest release in use, or from 3.3 to 3.4. A step passes only with a node's files. A new or
 * restored cluster, or a learner that replays the log, reports the cluster version 3.0 for some seconds, and the check
 * does not succeed during that time.
 */
function upgradeCheck(): Row {
  const row = verdict(['quorum', 'members', 'space'], ['root', 'agreement', 'addresses', 'history', 'voters']);
  return {
    ...row,
    async prepare(world) {
      let releases: string[] = [];
      await eventually(async () => {
        const versions = await Promise.all(world.members.map(versionsAt));
        releases = versions.map(({ server }) => server).sort();
        return versions.every(({ cluster }) => cluster === releases[0]);
      });
      const target = [...releases, '3.4'].sort().at(-1)!;
      return { ...(await row.prepare(world)), args: target, mayFail: releases[0] !== target };
    },
  };
}

const memberNamed = async ({ store }: World, name: string) =>
  (await store.members()).find((member) => member.name === name);

const ADMIN: Condition[] = ['quorum', 'endpoints', 'root', 'solitude'];
const UNUSED_PEER_URL = 'http://127.0.0.1:1';

export const clusterRows: Rows = {
  // The disk and network checks are left out, because they would measure the machine that runs the tests.
  'etcdctl doctor --only=members,leader,lag,alarms,quota,versions': verdict(
    ['quorum', 'members', 'space'],
    ['root', 'agreement'],
  ),
  'etcdctl doctor --hash --only=members,hash': verdict(
    ['quorum', 'members', 'agreement'],
    ['root', 'voters', 'addresses'],
  ),
  // With --upgrade-to, the health checks affect the verdict even though --only leaves them out.
  'etcdctl doctor --only=transport --upgrade-to': upgradeCheck(),
  'etcdctl endpoint health --quorum --exit-codes': verdict(['quorum', 'space'], ['root', 'members']),
  'etcdctl endpoint health --quorum --without=m1': {
    ...verdict(['quorum', 'space'], ['root', 'members', 'voters', 'addresses']),
    isVariant: true,
  },
  'etcdctl endpoint health --cluster --wait=TIMEOUT': {
    ...verdict(['quorum', 'members', 'space'], ['root', 'voters', 'addresses']),
    disclaimer: /a gRPC proxy lists only itself/,
  },
  'etcdctl endpoint status --cluster': answerOfEach,
  'etcdctl endpoint hashkv --cluster': { ...answerOfEach, succeedsIn: 'healthy' },
  'etcdctl defrag --cluster': { ...defragmentation(3), changes: 'state' },
  'etcdctl defrag --cluster --dry-run': defragmentation(0),
  'etcdctl defrag --cluster --min-free=1GiB': { ...defragmentation(0), changes: 'state', isVariant: true },
  'etcdctl defrag --wait-between=1ms': defragmentationOfEndpoints,
  'etcdctl alarm resolve --dry-run': { ...defragmentation(0), isVariant: true },
  'etcdctl alarm resolve --yes': {
    changes: 'state',
    needs: [...ADMIN, 'members', 'addresses'],
    prepare: ({ store }) => ({
      async goal({ lacks }) {
        expect(lacks).not.toContain('quorum');
        expect(await store.call('maintenance/alarm')).not.toHaveProperty('alarms');
        await store.put({ '/other/after': 'x'.repeat(1000) });
      },
    }),
  },
  'etcdctl compaction --latest': {
    changes: 'state',
    needs: [...ADMIN, 'history'],
    prepare: ({ store }) => ({
      async goal() {
        const revision = String(BigInt(await store.sync()) - 1n);
        if (revision !== '0')
          await expect(store.callOnce('kv/range', { key: 'AA==', revision })).rejects.toThrow('compacted');
      },
    }),
  },
  'etcdctl move-leader m2': {
    changes: 'members',
    needs: [...ADMIN, 'addresses'],
    prepare: (world) => ({
      async goal({ state }) {
        if (state === 'leader change midway') return;
        await world.store.sync();
        expect((await world.store.status()).leader).toBe((await memberNamed(world, 'm2'))?.ID);
      },
    }),
  },
  'etcdctl move-leader --from=m1': {
    changes: 'members',
    needs: [...ADMIN, 'members', 'voters', 'addresses'],
    isVariant: true,
    prepare: (world) => ({
      async goal({ state }) {
        if (state === 'leader change midway') return;
        await world.store.sync();
        expect((await world.store.status()).leader).not.toBe((await memberNamed(world, 'm1'))?.ID);
      },
    }),
  },
  // etcd refuses to remove a running member in the first five seconds of a cluster.
  'etcdctl member remove m3': {
    needs: [],
    succeedsIn: 'member down',
    changes: 'members',
    prepare: (world) => ({
      goal: async () => expect(await memberNamed(world, 'm3')).toBeUndefined(),
      safety: async () => expect(await memberNamed(world, 'm2')).toBeDefined(),
    }),
  },
  [`etcdctl member update m3 --peer-urls=${UNUSED_PEER_URL}`]: {
    changes: 'members',
    needs: [...ADMIN, 'members'],
    prepare: (world) => ({
      goal: async () => expect((await memberNamed(world, 'm3'))?.peerURLs).toEqual([UNUSED_PEER_URL]),
    }),
  },
  'etcdctl member promote m4 --wait=10s': {
    changes: 'members',
    needs: [],
    succeedsIn: 'learner',
    prepare: (world) => ({ goal: async () => expect(await memberNamed(world, 'm4')).not.toHaveProperty('isLearner') }),
  },
  // Nobody starts the new member, so the healthy old member must stay in the cluster.
  [`etcdctl member replace m2 --name=m5 --peer-urls=${UNUSED_PEER_URL} --wait=1s --yes`]: {
    needs: [],
    succeedsIn: 'never',
    changes: 'members',
    prepare: (world) => ({
      goal: () => expect.unreachable('the new member has not started'),
      safety: async () => expect((await world.store.members()).filter(({ isLearner }) => !isLearner)).toHaveLength(3),
    }),
  },
};
