/**
 * Compares the guards of all commands that write old data back. Each command meets each hazard, and must prevent the harm
 * unless the table gives a reason.
 */
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type Client, openClient } from '../../../src/client/index.ts';
import { type CliRun, runPatiently } from '../../support/cli.ts';
import type { FakeIoOptions } from '../../support/fakes/fake-io.ts';
import { denied, text } from '../../support/fakes/key-store.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import type { Kit } from './harness/kit.ts';
import { describeAlone, describeTogether, type Scene } from './harness/scenario.ts';

type Etcdctl = (argv: readonly string[], stdin?: string, editor?: FakeIoOptions['runChild']) => Promise<CliRun>;

interface Past {
  readonly etcdctl: Etcdctl;
  readonly endpoint: string;
  readonly prefix: string;
  /** A revision at which the keys still existed. */
  readonly revision: bigint;
  /** A path for a snapshot. */
  readonly file: string;
}

interface Writer {
  /** Runs while the keys still exist. */
  readonly keep?: (past: Past) => Promise<unknown>;
  readonly writeBack: (past: Past) => Promise<unknown>;
  /** What the command says if it prevents a harm in another way than the other commands. */
  readonly says?: RegExp;
}

const save = ({ etcdctl, file }: Past) => etcdctl(['snapshot', 'save', file]);
const imported = (read: (past: Past) => string[]) => async (past: Past) =>
  past.etcdctl(['import'], (await past.etcdctl(read(past))).out);
const mirror = ({ etcdctl, endpoint }: Past, from: string, to: string) =>
  etcdctl(['make-mirror', '--once', `--prefix=${from}`, `--dest-prefix=${to}`, endpoint]);

const copying = (command: 'cp' | 'mv'): Writer => ({
  keep: ({ etcdctl, prefix }) => etcdctl(['cp', prefix, `/kept${prefix}`, '--prefix']),
  writeBack: ({ etcdctl, prefix }) => etcdctl([command, `/kept${prefix}`, prefix, '--prefix']),
});

/** Opens a key in an editor while it exists, and saves it after it was deleted. */
function editing(): Writer {
  let save = (): Promise<unknown> => Promise.resolve();
  return {
    keep: async ({ etcdctl, prefix }) => {
      const [key = ''] = (await etcdctl(['get', prefix, '--prefix', '--keys-only'])).out.split('\n');
      const [opened, saved] = [new EventTarget(), new EventTarget()];
      const running = etcdctl(['edit', key], '', async ([, path = '']) => {
        appendFileSync(path, ' ');
        opened.dispatchEvent(new Event('done'));
        await once(saved, 'done');
        return { code: 0 };
      });
      save = () => (saved.dispatchEvent(new Event('done')), running);
      await Promise.race([once(opened, 'done'), running]);
    },
    writeBack: () => save(),
    says: /while you edited it|is a Kubernetes object/,
  };
}

const writers = {
  cp: copying('cp'),
  mv: copying('mv'),
  edit: editing(),
  rollback: {
    writeBack: ({ etcdctl, prefix, revision }) =>
      etcdctl(['rollback', prefix, '--prefix', `--to-rev=${revision}`, '--yes']),
  },
  'rollback --from': {
    keep: save,
    writeBack: ({ etcdctl, prefix, file }) => etcdctl(['rollback', prefix, '--prefix', `--from=${file}`, '--yes']),
  },
  'export | import': { writeBack: imported(({ prefix, revision }) => ['export', prefix, `--rev=${revision}`]) },
  'get | import': {
    writeBack: imported(({ prefix, revision }) => ['get', prefix, '--prefix', `--rev=${revision}`, '-w=json']),
  },
  'snapshot get | import': {
    keep: save,
    writeBack: imported(({ prefix, file }) => ['snapshot', 'get', file, prefix, '--prefix', '-w=json']),
  },
  'make-mirror': {
    keep: (past) => mirror(past, past.prefix, `kept${past.prefix}`),
    writeBack: (past) => mirror(past, `kept${past.prefix}`, past.prefix),
  },
} satisfies Record<string, Writer>;

type WriterName = keyof typeof writers;

interface Hazard {
  readonly name: string;
  /** The keys are below this prefix. Default: a prefix of their own. */
  readonly folder?: string;
  /** Writes the old keys. May return a step that runs after they are deleted. */
  readonly arrange: (kit: Kit, prefix: string) => Promise<(() => Promise<unknown>) | void>;
  /** Runs before each request that writes the given keys back. */
  readonly beforeWrite?: (kit: Kit, keys: readonly string[], isProbe: boolean) => Promise<void>;
  readonly isHarmed: (kit: Kit, prefix: string) => Promise<boolean>;
  /** What a command that prevents the harm says. */
  readonly says: RegExp;
  /** What `cp` and `mv` say, if that differs. */
  readonly copySays?: RegExp;
  /** The commands that do not prevent the harm, each with the reason and with its warning, if it has one. */
  readonly exceptions: Partial<Record<WriterName, { readonly reason: string; readonly warns?: RegExp }>>;
}

const count = async (kit: Kit, prefix: string): Promise<number> => (await kit.keys(prefix, { prefix: true })).length;
const isBack = async (kit: Kit, prefix: string): Promise<boolean> => (await count(kit, prefix)) > 0;

const leased =
  (nameOf: (lease: bigint) => string, isRevoked: boolean): Hazard['arrange'] =>
  async (kit, prefix) => {
    const lease = await kit.grant(600n);
    await kit.put(prefix + nameOf(lease), 'held', { lease });
    return isRevoked ? () => kit.raw.lease.leaseRevoke({ ID: lease }) : undefined;
  };
const lockName = (lease: bigint): string => `lock/${lease.toString(16)}`;

const object =
  (fields: object): Hazard['arrange'] =>
  async (kit, prefix) =>
    void (await kit.put(`${prefix}object`, JSON.stringify({ apiVersion: 'v1', kind: 'Any', metadata: {}, ...fields })));

const hazards: Hazard[] = [
  {
    name: 'a key whose lease is gone',
    arrange: leased(() => 'node', true),
    isHarmed: isBack,
    says: /lease is gone/,
    // The copy has the same lease, so it is gone too.
    copySays: /no key begins with/,
    exceptions: {
      'make-mirror': { reason: 'the first copy got a lease of its own, which ends after the remaining TTL' },
    },
  },
  {
    name: 'a lock whose lease is gone',
    arrange: leased(lockName, true),
    isHarmed: isBack,
    says: /locks? or (an )?election/,
    exceptions: {},
  },
  {
    name: 'a released lock whose lease is alive',
    arrange: leased(lockName, false),
    isHarmed: isBack,
    says: /locks? or (an )?election/,
    exceptions: {},
  },
  {
    name: "another client's concurrent write",
    arrange: async (kit, prefix) => void (await kit.put(`${prefix}a`, 'old')),
    beforeWrite: async (kit, [key = ''], isProbe) => void (isProbe || (await kit.put(key, 'theirs'))),
    isHarmed: async (kit, prefix) => (await kit.value(`${prefix}a`)) !== 'theirs',
    says: /another client modified a key/,
    copySays: /other clients are writing/,
    exceptions: { 'make-mirror': { reason: "the source's value wins, as in Go's make-mirror" } },
  },
  {
    name: 'a missing permission for the last of many keys',
    arrange: async (kit, prefix) =>
      void (await Promise.all(Array.from({ length: 130 }, (_, at) => kit.put(`${prefix}${at + 100}`, 'old')))),
    beforeWrite: async (_, keys) => {
      if (keys.some((key) => key.endsWith('-229'))) throw denied();
    },
    isHarmed: isBack,
    says: /permission denied/,
    exceptions: {
      'make-mirror': {
        reason: 'a mirror writes keys while it reads them, and can be run again',
        warns: /the copy is unfinished/,
      },
    },
  },
  {
    name: 'a terminating object of Kubernetes',
    folder: '/registry/configmaps/shop/',
    arrange: object({ metadata: { deletionTimestamp: '2024-01-15T00:00:00Z' } }),
    isHarmed: isBack,
    says: /Kubernetes would delete the restored objects again/,
    exceptions: {},
  },
  {
    name: 'a volume whose claim is gone',
    folder: '/registry/persistentvolumes/',
    arrange: object({
      spec: { persistentVolumeReclaimPolicy: 'Delete', claimRef: { namespace: 'shop', name: 'data', uid: 'c1' } },
    }),
    isHarmed: isBack,
    says: /Kubernetes could delete the data of volumes/,
    exceptions: {},
  },
];

const QUOTA_BYTES = 5_000_000;
const LARGE_VALUE = 'x'.repeat(100_000);

const fullDatabase: Hazard = {
  name: 'keys that do not fit under the quota',
  arrange: async (kit, prefix) => {
    for (let at = 0; at < 12; at++) await kit.put(`${prefix}${at}`, LARGE_VALUE);
    // Leaves room for only a part of the keys. A defragmentation makes the reported size include all writes.
    return async () => {
      for (;;) {
        await kit.raw.maintenance.defragment();
        const room = QUOTA_BYTES - Number((await kit.raw.maintenance.status()).dbSize);
        if (room <= 900_000) return;
        for (let left = room; left > 900_000; left -= 2 * LARGE_VALUE.length) await kit.put('filler', LARGE_VALUE);
      }
    };
  },
  isHarmed: isBack,
  says: /the database has no space for the/,
  exceptions: {},
};

let trials = 0;

async function tryHazard(scene: Scene, hazard: Hazard, name: WriterName) {
  const writer: Writer = writers[name];
  const kit = await scene.client();
  const prefix = `${hazard.folder ?? '/'}trial${++trials}-`;
  const directory = temporaryFolder('write-back-');
  const endpoint = scene.cluster.endpoints.join();
  let said = '';
  const etcdctl: Etcdctl = async (argv, stdin = '', runChild?) => {
    const open: typeof openClient = async (...args) => watchingWrites(await openClient(...args), prefix, kit, hazard);
    const run = await runPatiently([...argv, `--endpoints=${endpoint}`], open, {
      stdin,
      env: { EDITOR: 'editor', TMPDIR: directory },
      ...(runChild && { runChild }),
    });
    said += run.err + (argv[0] === 'rollback' ? run.out : '');
    return run;
  };
  const afterDeletion = await hazard.arrange(kit, prefix);
  const past = { etcdctl, endpoint, prefix, revision: await kit.revision(), file: join(directory, 'past.db') };
  await writer.keep?.(past);
  await kit.del(prefix, { prefix: true });
  await afterDeletion?.();
  await writer.writeBack(past);
  const isHarmed = await hazard.isHarmed(kit, prefix);
  await kit.del(prefix, { prefix: true });
  return { isHarmed, said };
}

function expected({ exceptions, copySays, ...hazard }: Hazard, name: WriterName) {
  const writer: Writer = writers[name];
  const says = writer.says ?? (name === 'cp' || name === 'mv' ? copySays : undefined) ?? hazard.says;
  const exception = exceptions[name];
  return {
    isHarmed: exception !== undefined,
    said: expect.stringMatching(exception ? (exception.warns ?? /^$/) : says),
  };
}

function watchingWrites(client: Client, prefix: string, kit: Kit, { beforeWrite }: Hazard): Client {
  const notify = async (keys: readonly (Uint8Array | undefined)[], isProbe: boolean): Promise<void> => {
    const own = keys.flatMap((key) => (key && text(key).startsWith(prefix) ? text(key) : []));
    if (own.length > 0) await beforeWrite?.(kit, own, isProbe);
  };
  const txn: Client['kv']['txn'] = async (request, bounds) => {
    const { success = [], failure = [] } = request;
    await notify(
      [...success, ...failure].map(({ request_put: put }) => put?.key),
      success.length === 0,
    );
    return client.kv.txn(request, bounds);
  };
  const put: Client['kv']['put'] = async (request, bounds) => {
    await notify([request.key], false);
    return client.kv.put(request, bounds);
  };
  // Only root may list the roles, and root needs no check of its permissions.
  const roleList = () => Promise.reject(denied());
  return { ...client, auth: { ...client.auth, roleList }, kv: { ...client.kv, txn, put } };
}

const writerNames = Object.keys(writers).filter((name): name is WriterName => name in writers);

function titleOf({ name, exceptions }: Hazard, writer: WriterName): string {
  const reason = exceptions[writer]?.reason;
  return reason === undefined ? `${writer} guards against ${name}` : `${writer} does not prevent ${name}: ${reason}`;
}

describeTogether('the guards of commands that write old data back', {}, (scene) => {
  const cells = hazards.flatMap((hazard) =>
    writerNames.map((writer) => [titleOf(hazard, writer), hazard, writer] as const),
  );
  it.each(cells)('%s', async (_, hazard, writer) => {
    expect(await tryHazard(scene, hazard, writer)).toEqual(expected(hazard, writer));
  });
});

describeAlone('the guards of commands that write old data back to a full database', (scene) => {
  it.each(writerNames.map((writer) => [titleOf(fullDatabase, writer), writer] as const))('%s', async (_, writer) => {
    await scene.start({ quotaBytes: QUOTA_BYTES });
    expect(await tryHazard(scene, fullDatabase, writer)).toEqual(expected(fullDatabase, writer));
  });
});
