/** Fails each request of the commands that write, in each way, and judges the keys and the members afterwards. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expect, it } from 'vitest';
import { openClient } from '../../../src/client/index.ts';
import { runCli } from '../../support/cli.ts';
import { FailingRequests, REQUEST_FAULTS, type RequestFault } from '../../support/fakes/failing-requests.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { setUp } from '../../support/library.ts';

type Keys = Readonly<Record<string, string>>;

const FAULTS = Object.keys(REQUEST_FAULTS) as RequestFault[];
const BEFORE: Keys = { 'a/1': 'old', 'a/2': 'old', 'a/3': 'old' };

/** The command line, and what a second run needs in addition. REV is a revision at which a/1 had another value. */
const LINES = [
  ['put a/1 new', ''],
  ['put a/1 new --ttl=600', ''],
  ['put a/1 new --if-value=old', ''],
  ['put a/1 new --if-value=old --ttl=600', ''],
  ['put b new --if-absent --ttl=600', ''],
  ['del a/ --prefix', ''],
  ['del a/1 --if-value=old', ''],
  ['del a/* --glob', ''],
  ['del a/ --prefix --save-first=FOLDER/first.db', ''],
  ['cp a/ b/ --prefix', ' --if-exists=skip'],
  ['mv a/ b/ --prefix', ''],
  ['import FOLDER/in.yaml --if-exists=replace', ''],
  ['rollback a/ --prefix --to-rev=REV --yes', ''],
  ['make-mirror --once --prefix=a/ --dest-prefix=b/ ENDPOINT', ''],
  ['make-mirror --once --prefix=a/ --dest-prefix=b/ --checkpoint=FOLDER/point ENDPOINT', ''],
  ['defrag --cluster', ''],
] as const;

/** Each request of a clean run, with each fault that etcd can answer it with. */
const plansFor = (methods: readonly string[]) =>
  methods.flatMap((method, at) =>
    FAULTS.filter((fault) => !fault.includes('NOSPACE') || /^(put|txn|leaseGrant)$/.test(method)).map((fault) => ({
      method,
      nth: methods.slice(0, at + 1).filter((each) => each === method).length,
      fault,
    })),
  );

it.each(LINES)(
  'no failed request makes `%s` lose a key or claim a false success, and a second run finishes it',
  async (line, resume) => {
    const { cluster, etcd } = await setUp();
    const endpoint = cluster.endpoints.join();
    async function prepare() {
      await etcd.rpc.kv.deleteRange({ key: Uint8Array.of(0), range_end: Uint8Array.of(0) });
      // The lock of a defrag that could not release it would delay the next run.
      for (const { ID } of (await etcd.rpc.lease.leaseLeases({})).leases) await etcd.rpc.lease.leaseRevoke({ ID });
      const { header } = await etcd.rpc.kv.put({ key: Buffer.from('a/1'), value: Buffer.from('older') });
      for (const [key, value] of Object.entries(BEFORE)) await etcd.put(key, value);
      const folder = temporaryFolder('each-request-');
      writeFileSync(join(folder, 'in.yaml'), 'a/1: new\nb: new\n');
      const fill = (word: string) =>
        word.replace('FOLDER', folder).replace('ENDPOINT', endpoint).replace('REV', String(header?.revision));
      return (words: string, requests = new FailingRequests()) =>
        runCli(
          [`--endpoints=${endpoint}`, '--dial-timeout=60s', '--command-timeout=60s', ...words.split(' ').map(fill)],
          async (config) => requests.wrap(await openClient(config)),
        );
    }
    const clean = new FailingRequests();
    expect(await (await prepare())(line, clean)).toMatchObject({ code: 0 });
    const goal: Keys = await cluster.dump();
    for (const plan of plansFor(clean.methods)) {
      const run = await prepare();
      const { code, out, err } = await run(line, new FailingRequests(plan));
      const after: Keys = await cluster.dump();
      const cell = `${JSON.stringify(plan)}: ${err}`;
      expect(err, cell).not.toContain('is a bug');
      for (const key of Object.keys({ ...BEFORE, ...after }))
        expect([BEFORE[key], goal[key]], cell).toContain(after[key]);
      if (code === 8 || /nothing was (changed|written|deleted|done)/.test(out + err))
        expect(after, cell).toEqual(BEFORE);
      if (code !== 0 && !isDeepStrictEqual(after, goal))
        expect(await run(line + resume), cell).toMatchObject({ code: 0 });
      expect(await cluster.dump(), cell).toEqual(goal);
    }
  },
);
