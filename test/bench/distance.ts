import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { portOf } from '../support/servers/ports.ts';
import { at, fill, onServer } from './bulk.ts';
import { allTools } from './contenders.ts';
import { inTurn } from './measure.ts';
import type { Report } from './report.ts';
import { isOurs } from './results.ts';

const ROUND_TRIP_MS = 40;
const KEYS = 50_000;
const FOLDERS = 20;
const VALUE_BYTES = 1000;
const TURNS = 5;

/** Benchmarks commands against Go's through a relay that adds latency but does not limit bandwidth. */
export async function distanceBench(report: Report, release: EtcdRelease): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  const value = Buffer.alloc(VALUE_BYTES, 'v');
  // The folder names share a prefix, so that `ls` cannot read the folders concurrently.
  const keyOf = (index: number): string => `/data/folder-${10 + (index % FOLDERS)}/key-${index}`;
  const tools = allTools(release);
  const save = `snapshot save ${join(directory, 'snapshot.db')}`;
  try {
    await onServer(release, async (endpoint, client) => {
      await fill(client, KEYS, (index) => ({ key: Buffer.from(keyOf(index)), value }));
      const relay = await startRelay(Number(endpoint.split(':').at(-1)));
      const running = (line: string) => tools(at(`127.0.0.1:${portOf(relay)}`, ...line.split(' ')), { quiet: true });
      const compare = async (title: string, ours: string, theirs = ours): Promise<void> => {
        report.section(`${title} with a round trip of ${ROUND_TRIP_MS} ms`, {
          goal: "at most 1.1 of the time of Go's",
        });
        report.note(
          `${KEYS} keys of ${VALUE_BYTES} bytes in ${FOLDERS} folders. Go's command is \`${theirs.split(' /')[0]}\`.`,
        );
        const peers = running(theirs).filter(({ name }) => !isOurs(name));
        report.compare(await inTurn([...peers, ...running(ours).filter(({ name }) => isOurs(name))], TURNS));
      };
      try {
        await compare('export', 'export /data/', 'get --prefix /data/');
        await compare('du', 'du /data/', 'get --prefix /data/');
        await compare('ls', 'ls /data/', 'get --prefix --keys-only /data/');
        await compare('snapshot save', save);
        await compare('lock', 'lock name true');
        await compare('defrag', 'defrag');
      } finally {
        relay.close();
      }
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function startRelay(port: number) {
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (inbound) => {
    const outbound = connect({ port, host: '127.0.0.1', noDelay: true, allowHalfOpen: true });
    delay(inbound, outbound);
    delay(outbound, inbound);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}

/** Timers with the same delay fire in the order in which they were set. */
function delay(from: Socket, to: Socket): void {
  const later = (action: () => void): void => void setTimeout(action, ROUND_TRIP_MS / 2);
  from.on('data', (chunk) => later(() => to.write(chunk)));
  from.on('end', () => later(() => to.end()));
  from.on('error', () => later(() => to.destroy()));
}
