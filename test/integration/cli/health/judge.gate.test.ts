/** Runs each form of the health check in each state of three hosts, and compares its exit code with the table. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, it } from 'vitest';
import { byDepth, SEED } from '../../../support/depth.ts';
import { whyNoNamespaces } from '../../../support/host/node-namespaces.ts';
import { builtFile, subject } from '../../../support/processes/subject.ts';
import { Random } from '../../../support/random.ts';
import { findRelease } from '../../../support/servers/binaries.ts';
import { endpointOf, Network } from './network.ts';
import { type Cell, cellsOf, COMBINATIONS, expectedCode, HOSTS, type State, withoutCell } from './table.ts';

const release = findRelease('3.3');
const obstacle = release === undefined ? 'needs etcd 3.3' : whyNoNamespaces();

/** Up to thirty checks run at once, which would take the Node build too long. */
const program = (): string => (process.env['ETCDCTL_UNDER_TEST'] ? subject('etcdctl') : builtFile());

/** A wiped master, three masters that were restored as three clusters, and one other combination. */
function sample(): (readonly State[])[] {
  const isFixed = (states: readonly State[]) => ['sound,sound,empty', 'empty,waiting,waiting'].includes(states.join());
  return [...COMBINATIONS.filter(isFixed), new Random(SEED).pick(COMBINATIONS.filter((states) => !isFixed(states)))];
}

async function mistakesIn(network: Network, states: readonly State[], cell: Cell): Promise<string[]> {
  const expected = expectedCode(states, cell);
  // A check that fails uses up its time. That time is enough for a whole round, in which a false "ok" would show.
  const flags = cell.form.replace('--wait', `--wait=${expected === 0 ? 60 : 14}s`).match(/\S+/g) ?? [];
  const endpoints = cell.given.map((host) => endpointOf(host, cell.names));
  const { code, text } = await network.etcdctl(
    cell.replaces ? ['env', `ETCDCTL_REPLACES=${cell.replaces}`, program()] : program(),
    endpoints,
    'endpoint',
    'health',
    '--command-timeout=8s',
    ...flags,
  );
  return code === expected ? [] : [`${JSON.stringify(cell)} exits with ${code}, not ${expected}:\n${text}`];
}

describe.concurrent('endpoint health on etcd 3.3', () => {
  for (const states of byDepth({ gate: sample(), full: COMBINATIONS })) {
    it(`each health check is right for hosts that are ${states.join(', ')}`, async ({ expect, skip }) => {
      skip(obstacle !== undefined, obstacle);
      const mistakes = await Network.with(release!, async (network) => {
        await network.enter(states);
        // The checks start in turn, because a burst of handshakes on a busy machine makes a sound host look silent.
        const check = (cell: Cell, at: number) => sleep(200 * at).then(() => mistakesIn(network, states, cell));
        const found = await Promise.all(cellsOf(states).map(check));
        // Real etcd confirms the table: after a check that had to pass, the cluster takes writes without that member.
        const spare = HOSTS.find((host) => expectedCode(states, withoutCell(host)) === 0);
        if (spare !== undefined && states[spare] !== 'down') await network.enter(states.with(spare, 'down'));
        return found;
      });
      expect(mistakes.flat()).toEqual([]);
    });
  }
});
