/** Runs the manual's line for a reboot of m1 on three real members, under an alias with a semicolon. */
import { readFileSync } from 'node:fs';
import { describe, it } from 'vitest';
import { whyNoNamespaces } from '../../../support/host/node-namespaces.ts';
import { subject } from '../../../support/processes/subject.ts';
import { findRelease } from '../../../support/servers/binaries.ts';
import { eventually } from '../../../support/until.ts';
import { endpointOf, Network } from './network.ts';
import { HOSTS } from './table.ts';

const release = findRelease('3.3');
const obstacle = release === undefined ? 'needs etcd 3.3' : whyNoNamespaces();
const ENDPOINTS = HOSTS.map((host) => endpointOf(host));
const [, LINE] = /## Reboot a member's host[^]*?```sh\n(.*)/.exec(readFileSync('docs/guides/members.md', 'utf8')) ?? [];

/** `Network.etcdctl` appends the flags of the connection, which the alias takes from the script's arguments. */
function paste(network: Network) {
  const script = `shopt -s expand_aliases\nalias etcdctl='export ETCDCTL_API=3; "$0" "$@"'\n${LINE}`;
  return network.etcdctl(['bash', '-c', script, subject('etcdctl')], ENDPOINTS, '--command-timeout=10s');
}

/** Go's etcdctl makes a member the leader, and waits until all members serve. */
async function elect(network: Network, name: string): Promise<void> {
  const go = (...words: string[]) => network.etcdctl(release!.etcdctl, ENDPOINTS, ...words);
  await eventually(async () => {
    const id = new RegExp(`^(\\w+), started, ${name},`, 'm').exec((await go('member', 'list')).text)?.[1];
    await go('move-leader', id ?? '');
    const leads = new RegExp(`, ${id}, .*, true,`).test((await go('endpoint', 'status')).text);
    return leads && (await go('endpoint', 'health')).code === 0;
  });
}

describe.concurrent("the manual's line for a reboot, on etcd 3.3", () => {
  for (const [role, leader, firstLine] of [
    ['the leader', 'm1', 'Leadership transferred'],
    ['a follower', 'm0', 'm1 is not the leader'],
  ] as const) {
    it(`the line passes for ${role}, and fails if the two other members cannot reach each other`, async ({
      expect,
      skip,
    }) => {
      skip(obstacle !== undefined, obstacle);
      await Network.with(release!, async (network) => {
        await elect(network, leader);
        const healthy = await paste(network);
        expect(healthy).toEqual({ code: 0, text: expect.stringMatching(/m1 may stop: .*\n$/) });
        expect(healthy.text).toContain(firstLine);

        await elect(network, leader);
        await Promise.all([network.cut(0, [2]), network.cut(2, [0])]);
        const cut = await paste(network);
        // The first command already fails if it asks the member that has lost its leader through the cut.
        const refusal = new RegExp(`${firstLine}[^]*m1 must not stop\n$|^Error: the cluster has no leader`);
        expect(cut).toEqual({ code: 1, text: expect.stringMatching(refusal) });
      });
    });
  }
});
