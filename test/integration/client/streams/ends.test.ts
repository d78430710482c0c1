// @also standalone
import { mkdir } from 'node:fs/promises';
import { beforeAll, describe, expect, it } from 'vitest';
import { type EtcdRelease, findReleases } from '../../../support/servers/binaries.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { serverSubject } from '../../../support/processes/subject.ts';
import { BEGINNING, GOES_ON, longCommands, type Outcome, Running, save } from './commands.ts';
import { type End, ends } from './ends.ts';
import { FaultyProxy } from './faulty-proxy.ts';
import { Scene } from './scene.ts';
import { needsWholeMachine } from '../../../support/budget/share.ts';

// Leases have to outlast the restarts of members, which take many times as long on a busy machine.
needsWholeMachine();

const OWN_ETCD = serverSubject();
const SNAPSHOT = 'snapshot save';
const commands = [...longCommands.map(({ name }) => name), SNAPSHOT];

const real = findReleases().find(({ series }) => series === '3.5');
const servers: readonly (readonly [name: string, release: EtcdRelease])[] = [
  ...(real === undefined ? [] : [[`etcd ${real.version}`, real] as const]),
  ['our server', { series: '3.7', version: 'ours', etcd: OWN_ETCD, etcdctl: '', etcdutl: undefined }],
];

async function setUp(release: EtcdRelease, where: End['where']): Promise<Scene> {
  const cluster = await startCluster({
    release,
    members: where === 'three members' ? 3 : 1,
    transport: where === 'over TLS' ? 'tls' : 'plain',
  });
  await mkdir(cluster.directory, { recursive: true });
  return new Scene(cluster, where === 'behind a proxy' ? await FaultyProxy.before(cluster.endpoints[0]!) : undefined);
}

/** Applies one disruption after another to the running commands. A command that does not survive is restarted. */
async function play(release: EtcdRelease, where: End['where'], report: Report): Promise<void> {
  const scene = await setUp(release, where);
  const running: Running[] = [];
  try {
    // The commands start in turn. On a busy machine, dozens that start at once can exceed their command timeout.
    for (const command of longCommands) {
      // A prepared lease could expire while the earlier commands start, so each command is prepared in its own turn.
      await command.prepare?.(scene);
      const started = new Running(command, scene);
      running.push(started);
      expect(await started.outcome(BEGINNING), command.name).toBe(GOES_ON);
      // A mirror exits if one of its writes is cut off. Once it has copied a later mark, it has nothing left to write.
      if (command.provoke) expect(await started.outcome('the start'), command.name).toBe(GOES_ON);
    }
    for (const end of ends.filter((one) => one.where === where)) {
      const saving = save(scene, end.name);
      const mark = `after ${end.name}`;
      for (const one of running) one.mark(mark);
      await end.befall(scene);
      report(end.name, SNAPSHOT, await saving);
      const outcomes = await Promise.all(running.map((one) => one.outcome(mark)));
      for (const [index, one] of running.entries()) {
        const outcome = outcomes[index] ?? '';
        report(end.name, one.command.name, outcome);
        if (outcome === GOES_ON) continue;
        one.stop();
        running[index] = new Running(one.command, scene);
        await running[index].outcome(BEGINNING);
      }
    }
  } finally {
    for (const one of running) one.stop();
    await scene.stop();
  }
}

type Report = (end: string, command: string, outcome: Outcome) => void;

const outcomes = new Map<string, Outcome>();

/** Run all servers and disruption sites concurrently, because they mostly wait. */
beforeAll(async () => {
  const places = [...new Set(ends.map(({ where }) => where))];
  const plays = servers.flatMap(([server, release]) =>
    places.map((where) =>
      play(release, where, (end, command, outcome) => outcomes.set(`${server}, ${end}: ${command}`, outcome)),
    ),
  );
  // Every play has to stop its processes, even if another play has failed.
  await Promise.allSettled(plays);
  await Promise.all(plays);
}, 300_000);

describe.each(servers)('on %s', (server) => {
  describe.each(ends)('$where, $name', ({ name }) => {
    it.each(commands)('%s keeps working after its connection or stream is broken', (command) => {
      expect(outcomes.get(`${server}, ${name}: ${command}`)).toBe(GOES_ON);
    });
  });
});
