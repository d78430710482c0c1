import { describe, expect, it } from 'vitest';
import { inspectDataDirs } from '../../../../src/offline/rescue/index.ts';
import { Compare_CompareTarget } from '../../../../src/protocol/wire/index.ts';
import { corrupt, DB, dependenciesOf, Log, put, type Request } from '../../../support/offline/rescue-fixture.ts';

/** A write as Kubernetes sends it, which succeeds only if the key has this revision. */
const write = (key: string, revision: number, value: string): Request => ({
  txn: {
    compare: [{ key: Buffer.from(key), target: Compare_CompareTarget.MOD, mod_revision: BigInt(revision) }],
    success: [{ request_put: put(key, value).put }],
    failure: [{ request_range: { key: Buffer.from(key) } }],
  },
});

/** @param restored the writes from before a restore, which the log lacks */
async function findingsOf(restored: Request[], logged: Request[], damaged?: string): Promise<string[]> {
  const log = restored.length > 0 ? new Log().restored() : new Log();
  // These entries advance the log to the database's index without creating a revision.
  const files = log
    .add(...restored.map(() => ({ range: {} })), ...logged)
    .commit()
    .files();
  files.put(
    DB,
    await new Log()
      .add(...restored, ...logged)
      .commit()
      .database(),
  );
  if (damaged) corrupt(files, DB, damaged);
  const { members } = await inspectDataDirs(dependenciesOf(files), [{ dataDir: '/data' }], 0);
  return members.flatMap(({ findings }) =>
    findings.flatMap(({ part, severity, message }) => (part === 'database' ? `${severity}: ${message}` : [])),
  );
}

const FAILS = write('missing', 1, 'x');
const CERTAIN = 'unsafe: keys that differ from the log: 1, such as a';
const PROBABLE = 'notice: values that differ from a request in the log (that request may have failed): 1, such as a';

describe('inspect finds a changed value that a transaction wrote', () => {
  it.each<[string, Request[], Request[], string]>([
    ['as the only write', [], [write('a', 0, 'three')], CERTAIN],
    ['as the first write', [], [write('a', 0, 'three'), FAILS, put('b')], CERTAIN],
    ['as an update', [], [write('a', 0, 'first'), write('a', 2, 'three'), FAILS], CERTAIN],
    ['after another write since a restore', [put('z')], [put('b'), write('a', 0, 'three'), FAILS], CERTAIN],
    ['as the first write since a restore', [put('z')], [write('a', 0, 'three'), put('b')], PROBABLE],
    ['as the first update since a restore', [put('a')], [write('a', 2, 'three'), FAILS, put('b')], PROBABLE],
  ])('inspect finds a corrupted value that a transaction wrote %s', async (_, restored, logged, finding) => {
    expect(await findingsOf(restored, logged)).toEqual([]);
    expect(await findingsOf(restored, logged, 'three')).toEqual([finding]);
  });

  it('inspect does not mistake a failed creation of a key for a corrupted value', async () => {
    const failed = [write('a', 0, 'seven'), put('b')];
    expect(await findingsOf([put('a', 'three'), put('z')], failed)).toEqual([]);
    expect(await findingsOf([], [write('a', 0, 'three'), ...failed])).toEqual([]);
  });
});
