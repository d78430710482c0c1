import { afterEach, expect, it } from 'vitest';
import type { LogEvent } from '../../../../src/base/index.ts';
import { Updater } from '../../../../src/storage/bbolt/index.ts';
import type { Member } from '../../../../src/server/member/index.ts';
import { encodeMemberRecord } from '../../../../src/storage/schema/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { ANYONE, bytes, Lab, put, range, valueOf } from './support.ts';

let lab: Lab;
afterEach(() => lab.stop());

const OLD_IDS = [0x11n, 0x12n];
const DB = '/data/member/snap/db';

/** Changes a database as `etcdctl snapshot restore` of 3.4 leaves it: with the members of the original cluster. */
function addOldMembers(files: MemoryFiles, own: bigint, keepsOwn: boolean): void {
  const file = files.open(DB, 'update');
  Updater.open(file).update((root) => {
    const members = root.bucketOrCreate('members');
    if (!keepsOwn) members.delete(bytes(own.toString(16).padStart(16, '0')));
    for (const id of OLD_IDS) {
      const record = { id, name: 'old', peerUrls: [`http://old:${id}`], clientUrls: [], isLearner: false };
      members.put(bytes(id.toString(16).padStart(16, '0')), encodeMemberRecord(record));
    }
    // Releases before 3.5 do not store the term.
    root.bucketOrCreate('meta').delete(bytes('term'));
  });
  file.close();
}

it.each([true, false])(
  'a member discards stale members that an earlier snapshot restore left in its database (its own id among them: %s)',
  async (keepsOwn) => {
    const files = new MemoryFiles();
    const events: LogEvent[] = [];
    const storage = { dataDir: '/data', files, segmentBytes: 2000 };
    const options = { storage, snapshotCount: 5, log: (event: LogEvent) => void events.push(event) };
    lab = await Lab.start(1, options);
    const [first] = lab.members.splice(0);
    for (let i = 0; i < 12; i++) await lab.wait(first!.kv.put(put('key', `${i}`), ANYONE));
    await lab.wait(first!.stop());
    addOldMembers(files, first!.id, keepsOwn);

    const isAlone = async (member: Member): Promise<void> => {
      await lab.wait(member.whenReady);
      expect(valueOf(await lab.wait(member.kv.range(range('key'), ANYONE)))).toBe('11');
      const { members } = await lab.wait(member.cluster.list({ linearizable: true }, ANYONE));
      expect(members.map(({ ID, name }) => [ID, name])).toEqual([[first!.id, 'm0']]);
    };
    const again = await lab.add({ ...lab.options(0), ...options });
    await isAlone(again);
    const isReplacement = ({ message }: LogEvent): boolean => message.startsWith('replaced the members');
    expect(events.filter(isReplacement)).toHaveLength(1);
    lab.members.splice(0);
    await lab.wait(again.stop());
    await isAlone(await lab.add({ ...lab.options(0), ...options }));
    expect(events.filter(isReplacement)).toHaveLength(1);
  },
);
