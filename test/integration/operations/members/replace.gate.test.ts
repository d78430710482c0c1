import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { main } from '../../../../src/cli/main.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { type Client, openClient } from '../../../../src/client/index.ts';
import { findReleases } from '../../../support/servers/binaries.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { OwnCluster } from '../../../support/servers/own-cluster.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { printedArguments } from '../../../support/printed-commands.ts';
import { until } from '../../../support/until.ts';

const real = findReleases().find(({ series }) => series === '3.5');
const key = (number: number): Uint8Array => Buffer.from(`key-${String(number).padStart(6, '0')}`);

/** Writes one key after the other until it is stopped. */
class Writer {
  readonly #client: Client;
  readonly #done: Promise<void>;
  #isStopped = false;
  acknowledged = 0;

  constructor(client: Client) {
    this.#client = client;
    this.#done = this.#write();
  }

  async #write(): Promise<void> {
    while (!this.#isStopped) {
      // A write that failed, for example during an election, is repeated instead of counted.
      const put = this.#client.kv.put({ key: key(this.acknowledged) }, { deadline: Deadline.after(5000) });
      if (await put.then(() => true).catch(() => false)) this.acknowledged += 1;
    }
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#done;
  }
}

/** A new member that etcdctl waits for. */
class Replacement {
  readonly #cluster: OwnCluster;
  readonly #command: readonly [string, ...string[]] | undefined;

  constructor(cluster: OwnCluster, command: readonly [string, ...string[]] | undefined) {
    this.#cluster = cluster;
    this.#command = command;
  }

  /** Runs the command, starts the new member with the settings that it prints, and returns its steps. */
  async run(member: string, name: string, ...flags: string[]): Promise<string> {
    const [client = 0, peer = 0] = await lastingPorts(2);
    const io = fakeIo();
    const argv = ['member', 'replace', member, `--peer-urls=http://127.0.0.1:${peer}`, '--wait=2m', ...flags];
    const ended = main(etcdctlTree, [...argv, `--endpoints=${this.#cluster.endpoints.join(',')}`], io);
    const hasEnded = ended.then(() => true);
    const isWaiting = (): Promise<boolean> => Promise.race([hasEnded, sleep(20, false)]).then((isOver) => !isOver);
    while ((await isWaiting()) && !io.out().includes('ETCD_INITIAL_CLUSTER_STATE'));
    const settings = [...io.out().matchAll(/^(ETCD_\w+)="(.*)"$/gm)].map(([, key = '', value = '']) => [key, value]);
    // With real etcd, start one new member from the printed flags and the other from the printed variables.
    if (this.#command !== undefined && member !== name) {
      await until(() => io.err().includes('--initial-cluster-state'));
      const printed = printedArguments(
        `etcdctl ${io
          .err()
          .match(/^'?--.*/gm)
          ?.join(' ')}`,
      );
      this.#cluster.join({ name, client, peer }, {}, [...this.#command, ...printed]);
    } else this.#cluster.join({ name, client, peer }, Object.fromEntries(settings), this.#command);
    expect(await ended, io.err()).toBe(0);
    return (
      io
        .err()
        .match(/^\d\/\d .*/gm)
        ?.join('\n') ?? ''
    );
  }
}

type Server = readonly [name: string, command: readonly [string, ...string[]] | undefined, flags: readonly string[]];

const servers: readonly Server[] = [
  // Without this flag, our server refuses membership changes for five seconds after each change, as real etcd does.
  ['our server', undefined, ['--strict-reconfig-check=false']],
  ...(real ? [[`etcd ${real.version}`, [real.etcd], []] as const] : []),
];

describe('member replace', () => {
  it.concurrent.each(servers)('no write is lost while members of %s are replaced', async (_name, command, flags) => {
    const cluster = await OwnCluster.plan({ size: 3, flags });
    for (const place of cluster.places) cluster.start(place, {}, command);
    await cluster.ready();
    const client = await openClient({ ...defaultSettings.client, endpoints: cluster.endpoints });
    const writer = new Writer(client);
    try {
      const replacement = new Replacement(cluster, command);
      const down = cluster.places[1]!;
      await cluster.kill(down);
      expect(await replacement.run(down.name, down.name)).toMatch(
        /^1\/3 remove m1\n2\/3 add m1 as a learner, .*\n3\/3 wait until m1 has started/,
      );

      const { leader } = await client.maintenance.status();
      const { members: before } = await client.cluster.memberList({ linearizable: true });
      const old = before.find(({ ID }) => ID === leader)!.name;
      expect(await replacement.run(old, 'm9', '--name=m9')).toMatch(
        /^1\/4 add m9 as a learner, .*\n2\/4 wait .*\n3\/4 move leadership from .*\n4\/4 remove /,
      );

      await writer.stop();
      const { members } = await client.cluster.memberList({ linearizable: true });
      const names = ['m0', 'm1', 'm2', 'm9'].filter((name) => name !== old);
      expect(members.map(({ name }) => name).sort()).toEqual(names);
      expect(members.some(({ isLearner }) => isLearner)).toBe(false);
      expect(writer.acknowledged).toBeGreaterThan(0);
      const range = { key: key(0), range_end: key(writer.acknowledged), count_only: true };
      expect((await client.kv.range(range)).count).toBe(BigInt(writer.acknowledged));
    } finally {
      await writer.stop();
      client.close();
      await cluster.end();
    }
  });
});
