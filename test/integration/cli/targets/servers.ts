/** Members without TLS whose flags are known, so that a node or a pod can be built around them. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findRelease } from '../../../support/servers/binaries.ts';
import { EtcdMember } from '../../../support/servers/etcd-member.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { shellQuote } from '../../../support/processes/run.ts';
import { serverSubject } from '../../../support/processes/subject.ts';
import { eventually } from '../../../support/until.ts';

export type Server = Awaited<ReturnType<typeof startServers>>[number];

const release = findRelease('3.3');

/** Starts one cluster: of etcd 3.3 if that is installed, and otherwise of our server. */
export async function startServers(size: number) {
  const urls = (await lastingPorts(2 * size)).map((port) => `http://127.0.0.1:${port}`);
  const peers = urls.splice(size);
  const start = async (url: string, n: number) => {
    const directory = mkdtempSync(join(tmpdir(), 'target-'));
    const flags = [
      `--name=m${n}`,
      `--data-dir=${directory}/data`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=${peers[n]}`,
      `--initial-advertise-peer-urls=${peers[n]}`,
      `--initial-cluster=${peers.map((peer, m) => `m${m}=${peer}`).join()}`,
    ];
    const member = new EtcdMember({ binary: release?.etcd ?? serverSubject(), name: `m${n}`, directory, flags });
    member.start();
    const has = async (key: string): Promise<boolean> => {
      const body = JSON.stringify({ key: btoa(key) });
      const response = await fetch(`${url}/${release ? 'v3beta' : 'v3'}/kv/range`, { method: 'POST', body });
      if (!response.ok) throw new Error(await response.text());
      return (await response.text()).includes('"kvs"');
    };
    await eventually(() => has('ready').then(() => true));
    const stop = () => member.kill().then(() => rmSync(directory, { recursive: true, force: true }));
    return { url, flags, directory, member, has, stop };
  };
  return Promise.all(urls.map(start));
}

/** Builds the files of the member's node, which last for one test. */
export function nodeOf({ flags, directory }: Server, { withData = false } = {}): NodeRoot {
  const root = new NodeRoot({
    '/etc/systemd/system/etcd.service': `[Service]\nExecStart=/usr/bin/etcd ${flags.map(shellQuote).join(' ')}\n`,
  });
  if (withData) cpSync(directory, root.at(directory), { recursive: true });
  return root;
}
