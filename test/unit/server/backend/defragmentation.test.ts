import { expect, it } from 'vitest';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { DiskBackend } from '../../../../src/server/backend/index.ts';
import { utf8 } from '../../../support/bytes.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';

it('a defragmentation reads only a small part of the database in each turn of the event loop', async () => {
  const [files, clock] = [new MemoryFiles(), new VirtualClock()];
  DiskBackend.create(files, '/db');
  const state = { bytesInTurn: 0, isOver: false };
  const openFile = files.open.bind(files);
  files.open = (path, mode) => {
    const file = openFile(path, mode);
    const read = file.readAt.bind(file);
    file.readAt = (into, position) => ((state.bytesInTurn += into.length), read(into, position));
    return file;
  };
  const options = { files, clock, lock: () => () => undefined, positionRecords: () => [], failed: () => undefined };
  const backend = new DiskBackend('/db', () => ({ index: 0n, term: 0n }), options);
  for (let i = 0; i < 3000; i++) backend.put('key', utf8(`k${i}`), new Uint8Array(1000));
  await backend.commit();
  // Each step seems to take long, so that the work pauses wherever it can.
  let nowMs = 0;
  clock.nowMs = () => (nowMs += 1000);
  let mostBytes = (state.bytesInTurn = 0);
  let allBytes = 0;
  const done = backend.defragment().finally(() => (state.isOver = true));
  while (!state.isOver || state.bytesInTurn > 0) {
    mostBytes = Math.max(mostBytes, state.bytesInTurn);
    allBytes += state.bytesInTurn;
    state.bytesInTurn = 0;
    await new Promise((resolve) => setImmediate(resolve));
  }
  await done;
  // Every value has to be read through the counted file.
  expect(allBytes).toBeGreaterThanOrEqual(3000 * 1000);
  expect(mostBytes).toBeLessThan(backend.sizes().sizeBytes / 2);
});
