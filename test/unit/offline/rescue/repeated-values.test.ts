import { describe, expect, it } from 'vitest';
import { DB, Log, put, type Request, run } from '../../../support/offline/rescue-fixture.ts';

const NOTHING: Request = { range: {} };
const ON = put('switch', 'on');
const OFF = put('switch', 'off');

/** Salvages a member whose database is at the last entry of the log, but was built from the requests `applied`. */
async function salvaged(log: Log, logged: Request[], applied: Request[]) {
  const files = log
    .add(...logged)
    .commit()
    .files();
  const padded = logged.map((_, i) => applied[i] ?? NOTHING);
  files.put(
    DB,
    await new Log()
      .add(...padded)
      .commit()
      .database(),
  );
  return run(files);
}

describe('a database whose newest record has a value that the log puts again later', () => {
  const start = [put('a'), ON];
  const logged = [...start, put('b'), OFF, put('c'), ON];

  it('salvage calls the replay of a whole log exact if the database has lost its newest records', async () => {
    expect(await salvaged(new Log(), logged, start)).toMatchObject({ verdict: 'exact', revision: 7n, keys: 4 });
  });

  it('salvage rebuilds and reports the newest revisions if the log lacks its start', async () => {
    const { revision, keys, doubts } = await salvaged(new Log().restored(), logged, start);
    expect({ keys, revision }).toEqual({ keys: 4, revision: 7n });
    expect(doubts[0]).toMatchObject({ kind: 'revisions', revisions: [{ to: 7n }] });
  });

  it('salvage doubts a replay that is ahead of the database if the log proves only the loss of an older record', async () => {
    // The last entry stands for a write that the replay accepts, although etcd rejected it.
    const rejected: Request = { put: { key: Buffer.from('switch'), ignore_value: true } };
    const common = [put('x', '1'), put('y'), put('z'), ON];
    const all = [...common, put('b'), OFF, ON, rejected];
    const result = await salvaged(new Log(), all, [...common, put('x', '1'), OFF, ON]);
    expect(result).toMatchObject({ verdict: 'doubtful', doubts: [{ kind: 'mismatch' }] });
  });
});
