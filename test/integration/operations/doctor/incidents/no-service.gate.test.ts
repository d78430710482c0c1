/** Members that look healthy or merely stopped, although they cannot serve their clients. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { describeIncidents } from './incident.ts';
import { failsToStart, follow, onNode } from './on-node.ts';
import { endpointsOf, eventually } from './scene.ts';

describeIncidents('a member cannot serve its clients', [
  {
    cause: 'a member that advertises localhost to clients on other hosts',
    isNightly: true,
    code: 'client-url-local',
    build: async (scene) => {
      const host = scene.host(1);
      // No server of another test answers at this port.
      await scene.one({ 'advertise-client-urls': 'http://localhost:1' });
      return [endpointsOf(host)];
    },
    cure: async (scene, fix) => {
      const host = scene.host(1);
      await host.stop();
      host.start({ 'advertise-client-urls': /--advertise-client-urls=(\S+)/.exec(fix)?.[1] });
      await eventually(async () => expect(await host.go('member', 'list')).toContain(host.clientUrl));
    },
  },
  {
    cause: 'a database that a power failure has left older than the last snapshot',
    code: 'data-unreadable',
    build: async (scene) => {
      const [, , third] = await scene.three({ 'snapshot-count': '5' });
      const [database, old] = [join(third.dataDir, 'member/snap/db'), join(scene.directory, 'old.db')];
      await third.stop();
      copyFileSync(database, old);
      third.start();
      for (let count = 0; count < 15; count++) await third.go('put', 'key', String(count));
      await third.stop();
      copyFileSync(old, database);
      await failsToStart(third, {}, /snapshot file doesn't exist/);
      return onNode(scene, third);
    },
    cure: (scene, fix) => follow(scene, scene.host(3), fix),
  },
]);
