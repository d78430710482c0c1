/**
 * Judges cp, mv, edit, import, del --glob and the conditions on three real members. Other clients write, delete,
 * and renew and revoke leases meanwhile, and a model then checks each revision and each exit code.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Client } from '../../../src/client/index.ts';
import { findReleases, lastOrEach } from '../../support/servers/binaries.ts';
import { runCli } from '../../support/cli.ts';
import { byDepth, DEPTH, seeds } from '../../support/depth.ts';
import { type Job, NEW_TEXT, type Observed, saysUnknown, violationsOf } from '../../support/edit-judge/model.ts';
import { LinkedCluster, ourEtcdctl, type Subject } from '../../support/edit-judge/trial.ts';
import { bytes } from '../../support/fakes/key-store.ts';
import { skipped } from '../../support/skipped.ts';

const SEEDS = seeds(byDepth({ gate: 1, full: 20, soak: 100 }));
const releases = [...findReleases(process.env, ['3.3']), ...lastOrEach(findReleases())];

const problemsIn = (observed: readonly Observed[]) =>
  observed.flatMap((seen) => {
    const { job, fault, code, err } = seen;
    return violationsOf(seen).map((violation) => ({ violation, job, fault, code, err }));
  });

/** A subject that is written with our client, and exits with 1 if a request fails. */
const scripted =
  (script: (kv: Client['kv'], job: Job, root: string) => Promise<void>): Subject =>
  async ({ job, root, argv, open }) => {
    const { configs } = await runCli(
      ['get', 'any', ...argv.filter((word) => word.startsWith('--endpoints'))],
      undefined,
    );
    const client = await open(configs[0]!);
    const code = await script(client.kv, job, root).then(
      () => 0,
      () => 1,
    );
    client.close();
    return { code, out: '{}', err: '' };
  };

const copyThenDelete = scripted(async (kv, job, root) => {
  if (job.command !== 'mv') return;
  const range = { key: bytes(root + job.source), range_end: bytes(`${root}${job.source}${job.isPrefix ? '~' : '\0'}`) };
  for (const { key, value, lease } of (await kv.range(range)).kvs) {
    const target = Buffer.concat([bytes(root + job.target), key.subarray(range.key.length)]);
    await kv.txn({ success: [{ request_put: { key: target, value, lease } }] });
  }
  await kv.txn({ success: [{ request_delete_range: range }] });
});

const editWithoutGuards = scripted(async (kv, job, root) => {
  if (job.command !== 'edit') return;
  const key = bytes(root + job.key);
  const value = Buffer.concat([(await kv.range({ key })).kvs[0]?.value ?? bytes(''), bytes(NEW_TEXT)]);
  await kv.txn({ success: [{ request_put: { key, value } }] });
});

/** Our etcdctl, but it turns an unknown outcome into this exit code. */
const guessing =
  (guess: number): Subject =>
  async (invocation) => {
    const run = await ourEtcdctl(invocation);
    return run.err.includes('it is unknown') ? { ...run, code: guess, err: '' } : run;
  };

const WRONG: readonly (readonly [string, Job['command'], Subject, RegExp])[] = [
  ['a mv that copies and then deletes has a key in two places', 'mv', copyThenDelete, /is in two places/],
  ['a mv that copies and then deletes loses a key', 'mv', copyThenDelete, /left without reaching its target/],
  ['an edit without a comparison loses a write', 'edit', editWithoutGuards, /acknowledged write .* is lost/],
  ['an edit drops the lease', 'edit', editWithoutGuards, /lacks its value or its lease/],
  ['an import does not count a transaction whose answer was lost', 'import', guessing(1), /it reports \d+ of/],
  ['a put calls a lost answer a false condition', 'put', guessing(8), /calls its own write a false condition/],
  ['a put calls a lost answer a success', 'put', guessing(0), /exit code 0 without a write/],
];

if (releases.length === 0) skipped('the judge of changes', 'there is no real etcd');

describe.each(releases)('changes of keys on etcd $version', (release) => {
  let linked: LinkedCluster;
  const outcomes = new Map<string, number>();
  beforeAll(async () => void (linked = await LinkedCluster.open(release)));
  afterAll(async () => {
    await linked.close();
    if (SEEDS.length >= 100)
      console.log(release.version, Object.fromEntries([...outcomes].toSorted(([a], [b]) => a.localeCompare(b))));
  });

  it.each(SEEDS)('no write is lost, each key keeps its lease, and each exit code is true (seed %i)', async (seed) => {
    const observed = await linked.run(seed);
    for (const seen of observed) {
      const ending = `${seen.job.command}: ${saysUnknown(seen) ? 'unknown' : (seen.code ?? 'killed')}`;
      for (const name of [ending, seen.fault ?? 'no fault']) outcomes.set(name, (outcomes.get(name) ?? 0) + 1);
    }
    expect(problemsIn(observed)).toEqual([]);
  });

  // These tests are about the judge itself, which a change of the product does not affect.
  if (release !== releases[0] || DEPTH === 'gate') return;

  it.each(WRONG)('the judge notices if %s', async (_, command, subject, violation) => {
    const found: string[] = [];
    for (let seed = 1; seed <= 100 && !found.some((text) => violation.test(text)); seed++)
      found.push(...(await linked.run(seed, subject, [command])).flatMap(violationsOf));
    expect(found).toContainEqual(expect.stringMatching(violation));
  });
});
