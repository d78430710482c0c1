/** An administrator's requests, which change users, roles, alarms and the stored history. */
import type { Member } from '../../../../src/server/member/index.ts';
import type { WatchEvent } from '../history/watch-record.ts';
import { extendChronicle } from './watchers.ts';
import type { World } from './world.ts';

/** A compaction keeps this many revisions of the chronicle. */
const KEPT_REVISIONS = 30n;
const NOSPACE = { memberID: 1n, alarm: 1 } as const;

/** Also extends the chronicle, because only the revisions that the chronicle already has may be compacted. */
export async function runChores(world: World, chronicle: WatchEvent[], isOver: () => boolean): Promise<void> {
  const name = (): string => world.pick(['x', 'y']);
  const chores: ((member: Member) => Promise<unknown>)[] = [
    ({ auth }) => auth.userAdd({ name: name(), password: '', hashedPassword: '', options: { no_password: true } }, {}),
    ({ auth }) => auth.userDelete({ name: name() }, {}),
    ({ auth }) => auth.roleAdd({ name: name() }, {}),
    ({ auth }) => auth.roleDelete({ role: name() }, {}),
    ({ auth }) => auth.userGrantRole({ user: name(), role: name() }, {}),
    async ({ maintenance }) => {
      if (world.random.int(4) === 0) await maintenance.alarm({ action: 1, ...NOSPACE }, {});
    },
    ({ maintenance }) => maintenance.defragment({}),
    async ({ kv }) => {
      const revision = (chronicle.at(-1)?.stored.mod ?? 0n) - KEPT_REVISIONS;
      if (revision > 0n) await kv.compact({ revision, physical: false }, {});
    },
  ];
  while (!isOver()) {
    await world.sleep(world.random.int(400));
    const { leader } = world;
    if (leader?.running && !leader.isPaused && !leader.isStopping)
      await extendChronicle(world, leader.running, chronicle);
    await world.attempt(world.anyMachine(), world.pick(chores));
    await world.attempt(world.anyMachine(), async (member) => {
      for (const alarm of member.alarms()) await member.maintenance.alarm({ action: 2, ...alarm }, {});
    });
  }
}
