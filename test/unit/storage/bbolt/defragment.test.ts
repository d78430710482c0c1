import { describe, expect, it } from 'vitest';
import { copyCompacted, openDatabase, runSteps, updateFile } from '../../../../src/storage/bbolt/index.ts';
import type { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { databaseOf, fileWith, PATH, problemsOf, readTree, type Tree } from '../../../support/bbolt/trees.ts';

const tree: Tree = {
  '6b6579': Object.fromEntries(
    Array.from({ length: 500 }, (_, i) => [i.toString(16).padStart(4, '0'), 'ab'.repeat(90)]),
  ),
  '6d657461': { '01': 'aa', '02': { '03': { '04': 'bb' } } },
};

/** A file of which most pages are free. */
function fragmented(): MemoryFiles {
  const files = fileWith(tree);
  updateFile(
    PATH,
    (root) => {
      for (let i = 0; i < 500; i++)
        if (i % 10 !== 0) root.bucket('key')!.delete(Buffer.from(i.toString(16).padStart(4, '0'), 'hex'));
    },
    files,
  );
  return files;
}

async function compactedCopy(files: MemoryFiles) {
  await runSteps(copyCompacted(databaseOf(files), files.open('/copy', 'create')));
  return openDatabase('/copy', files);
}

describe('a compacted copy of a file', () => {
  it('a compacted copy keeps every key, bucket and sequence, and is smaller', async () => {
    const files = fragmented();
    const before = databaseOf(files);
    const after = await compactedCopy(files);
    expect(readTree(after.root)).toEqual(readTree(before.root));
    expect(problemsOf(after)).toEqual([]);
    expect(after.size).toBeLessThan(before.size / 3);
    const nested = (database: typeof after) => database.bucket('meta')?.bucket(Buffer.of(2))?.header.sequence;
    expect(nested(after)).toBe(nested(before));
  });

  it('a compacted copy keeps the page size', async () => {
    expect((await compactedCopy(fileWith(tree, { pageSize: 16384 }))).meta.pageSize).toBe(16384);
  });
});

describe('runSteps', () => {
  it("runSteps returns the generator's result and lets other tasks run", async () => {
    let turns = 0;
    let hasTimerFired = false;
    setTimeout(() => (hasTimerFired = true), 1);
    const steps = busyUntil(() => hasTimerFired);
    await expect(runSteps(steps, { onTurn: () => turns++ })).resolves.toBe('done');
    expect(turns).toBeGreaterThan(0);
  });

  it("an aborted runSteps stops between steps and runs the generator's cleanup", async () => {
    const controller = new AbortController();
    let cleaned = false;
    function* endless(): Generator<void, never> {
      try {
        for (;;) yield;
      } finally {
        cleaned = true;
      }
    }
    const run = runSteps(endless(), { signal: controller.signal, onTurn: () => controller.abort(new Error('enough')) });
    await expect(run).rejects.toThrow('enough');
    expect(cleaned).toBe(true);
  });

  it('runSteps rethrows the error of a step', async () => {
    await expect(runSteps(failing())).rejects.toThrow('broken');
  });
});

/** Gives up after 30 seconds, because the test's own timeout cannot fire while the event loop is blocked. */
function* busyUntil(isDone: () => boolean): Generator<void, string> {
  for (const until = performance.now() + 30_000; !isDone() && performance.now() < until;) yield;
  return isDone() ? 'done' : 'gave up';
}

function* failing(): Generator<void, never> {
  yield;
  throw new Error('broken');
}
