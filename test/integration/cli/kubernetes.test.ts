import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Deadline } from '../../../src/base/index.ts';
import { defaultSettings } from '../../../src/cli/connection/settings.ts';
import { type Client, openClient } from '../../../src/client/index.ts';
import { startCluster as startOwnCluster } from '../../../src/embed/index.ts';
import { type CliRun, runCli } from '../../support/cli.ts';
import { describeEtcd } from '../../support/servers/describe-etcd.ts';
import { startCluster } from '../../support/servers/etcd-server.ts';
import { fakeIo } from '../../support/fakes/fake-io.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { until } from '../../support/until.ts';

interface StoredObject {
  readonly key: string;
  readonly value: Buffer;
  /** The object as Kubernetes prints it in JSON. */
  readonly json: unknown;
}

const lines = readFileSync('test/unit/ecosystem/kubernetes/testdata/objects.jsonl', 'utf8').trim().split('\n');
/** One object of each kind, including a custom resource, in key order. */
const objects: readonly StoredObject[] = lines.map((line, index) => {
  const { value, json }: { value: string; json: unknown } = JSON.parse(line);
  return { key: `/registry/${String(index).padStart(3, '0')}`, value: Buffer.from(value, 'base64'), json };
});

/** Null fields are removed, because our decoder leaves them out. */
const expected = objects.map(({ key, json }) => [key, withoutNull(json)]);

function withoutNull(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNull);
  if (typeof value !== 'object' || value === null) return value;
  const members = Object.entries(value).filter(([, member]) => member !== null);
  return Object.fromEntries(members.map(([name, member]) => [name, withoutNull(member)]));
}

interface Listing {
  readonly kvs?: readonly { key: string; value: unknown }[];
  readonly events?: readonly { key: string; value: unknown }[];
}

const listed = ({ out }: Pick<CliRun, 'out'>): unknown[] => {
  const { kvs, events }: Listing = JSON.parse(out);
  return (kvs ?? events ?? []).map(({ key, value }) => [key, withoutNull(value)]);
};

describeEtcd('Kubernetes objects in etcd', (release) => {
  readsObjects(async () => {
    const cluster = await startCluster({ release });
    return { endpoint: cluster.endpoints[0] ?? '', stop: () => cluster.stop() };
  });
});

describe('Kubernetes objects in our server', () => {
  readsObjects(async () => {
    const cluster = await startOwnCluster();
    return { endpoint: cluster.endpoints[0] ?? '', stop: () => cluster.stop() };
  });
});

function readsObjects(start: () => Promise<{ endpoint: string; stop: () => Promise<void> }>): void {
  const directory = temporaryFolder('kubernetes-');
  const snapshot = join(directory, 'monday.db');
  let endpoint = '';
  let stop = (): Promise<void> => Promise.resolve();

  beforeAll(async () => {
    ({ endpoint, stop } = await start());
    const client = await connect();
    const puts = objects.map(({ key, value }) => ({ request_put: { key: Buffer.from(key), value } }));
    for (let from = 0; from < puts.length; from += 100) {
      await client.kv.txn({ success: puts.slice(from, from + 100) }, { deadline: Deadline.after(10_000) });
    }
    client.close();
    await etcdctl('snapshot', 'save', snapshot);
  });
  afterAll(() => stop());

  const connect = (): Promise<Client> =>
    openClient({ ...defaultSettings.client, endpoints: [endpoint] }, { warn: () => {} });
  const etcdctl = (...words: string[]): Promise<CliRun> => runCli([...words, '--endpoints', endpoint], openClient);

  it('get and snapshot get decode Kubernetes objects as Kubernetes prints them', async () => {
    expect(listed(await etcdctl('get', '/registry/', '--prefix', '--decode', '-w', 'json'))).toEqual(expected);
    const offline = await runCli(
      ['snapshot', 'get', snapshot, '/registry/', '--prefix', '--decode', '-w', 'json'],
      undefined,
    );
    expect(listed(offline)).toEqual(expected);
  });

  it('watch decodes Kubernetes objects as Kubernetes prints them', async () => {
    const io = fakeIo();
    const client = await connect();
    const watching = runCli(['watch', '/registry/', '--prefix', '--rev=1', '--decode', '-w', 'json'], client, { io });
    // The last line is dropped, because it may still be incomplete.
    const updates = (): string[] => io.out().split('\n').slice(0, -1);
    const events = (): unknown[] => updates().flatMap((out) => listed({ out }));
    await until(() => events().length >= objects.length);
    client.close();
    await watching;
    expect(events()).toEqual(expected);
  });

  it('deleted Kubernetes objects are restored from a snapshot byte for byte', async () => {
    for (const { key, value } of objects.filter(({ json }) =>
      /"kind":"(Deployment|Secret|Widget)"/.test(JSON.stringify(json)),
    )) {
      await etcdctl('del', key);
      const { io } = await runCli(['snapshot', 'get', snapshot, key, '--raw'], undefined);
      expect(await runCli(['put', key, '--endpoints', endpoint], openClient, { stdin: io.outBytes() })).toMatchObject({
        code: 0,
      });
      expect((await etcdctl('get', key, '--raw')).io.outBytes()).toEqual(value);
    }
  });
}
