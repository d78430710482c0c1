/** Runs each of the main commands as a script does, on a cluster in this process that demands client certificates. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Client, type ClientConfig, openClient } from '../../../src/client/index.ts';
import { type Cluster, startCluster } from '../../../src/embed/index.ts';
import { runOffline, runPatiently } from '../../support/cli.ts';
import { fakeIo } from '../../support/fakes/fake-io.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

let cluster: Cluster;
const folder = temporaryFolder('core-');
let settings: Record<'endpoints' | 'cacert' | 'cert' | 'key', string>;

function save(name: 'ca' | 'cert' | 'key'): string {
  const path = join(folder, `${name}.pem`);
  writeFileSync(path, cluster.tls![name], { mode: 0o600 });
  return path;
}

beforeAll(async () => {
  cluster = await startCluster({ size: 3, tls: true });
  settings = { endpoints: cluster.endpoints.join(), cacert: save('ca'), cert: save('cert'), key: save('key') };
});
afterAll(() => cluster?.stop());

const asFlags = (given: object) => ({
  flags: Object.entries(given).map(([name, value]) => `--${name}=${value}`),
  env: {},
});
const asVariables = (given: object) => ({
  flags: [],
  env: Object.fromEntries(Object.entries(given).map(([name, value]) => [`ETCDCTL_${name.toUpperCase()}`, value])),
});

describe.each([
  ['flags', asFlags],
  ['variables', asVariables],
])('mutual TLS, set with %s', (way, connectionOf) => {
  function start(argv: string[], given: object = settings) {
    const { flags, env } = connectionOf(given);
    const io = fakeIo({ env });
    const clients: Promise<Client>[] = [];
    const open = (config: ClientConfig) => {
      const client = openClient(config);
      clients.push(client);
      return client;
    };
    return { io, clients, ended: runPatiently([...flags, ...argv], open, { io }) };
  }
  async function outputOf(...argv: string[]): Promise<string> {
    const { code, out, err } = await start(argv).ended;
    expect({ code, err }).toMatchObject({ code: 0 });
    return out;
  }

  it('get reads the value that put has written, until del deletes the key', async () => {
    expect(await outputOf('put', way, 'value')).toBe('OK\n');
    expect(await outputOf('get', way)).toBe(`${way}\nvalue\n`);
    expect(await outputOf('del', way)).toBe('1\n');
    expect(await outputOf('get', way)).toBe('');
  });

  it('watch prints a put and a deletion', async () => {
    const key = `watched/${way}`;
    const { revision } = JSON.parse(await outputOf('put', key, 'value', '-w', 'json')).header;
    const { io, clients, ended } = start(['watch', key, `--rev=${revision}`]);
    await outputOf('del', key);
    await expect.poll(io.out).toBe(`PUT\n${key}\nvalue\nDELETE\n${key}\n\n`);
    // Like Go's watch, this command has no signal handler through which a test could end it.
    for (const client of clients) (await client).close();
    await ended;
  });

  it('member list prints the name and the client URL of each member', async () => {
    const rows = (await outputOf('member', 'list')).trim().split('\n');
    const members = rows.map((row) => row.split(', ')).map(([, status, name, , url]) => `${name} ${status} ${url}`);
    expect(members.sort()).toEqual(cluster.endpoints.map((url, at) => `m${at + 1} started ${url}`));
  });

  it('endpoint health reports each endpoint as healthy', async () => {
    const healthy = (await outputOf('endpoint', 'health')).match(/^\S+(?= is healthy: )/gm) ?? [];
    expect(healthy.toSorted()).toEqual(cluster.endpoints.toSorted());
  });

  it('snapshot save writes a file that has the last write', async () => {
    const file = join(folder, `${way}.db`);
    const first = { ...settings, endpoints: cluster.endpoints[0] };
    await start(['put', 'saved', way], first).ended;
    expect(await start(['snapshot', 'save', file], first).ended).toMatchObject({ code: 0 });
    expect(await runOffline('etcdutl', ['snapshot', 'get', file, 'saved'])).toMatchObject({ out: `saved\n${way}\n` });
  });

  it('put fails without the client certificate, and writes nothing', async () => {
    const { endpoints, cacert } = settings;
    const refused = await start(['put', 'refused', 'value', '--command-timeout=300ms'], { endpoints, cacert }).ended;
    expect(refused).toMatchObject({ code: 1, out: '' });
    expect(await outputOf('get', 'refused')).toBe('');
  });
});
