/** Finds out from /proc which processes listen at the member's ports. It opens no connection. */
import { basename, join } from 'node:path';
import { attempt } from '../../../base/index.ts';
import type { PortHolder } from '../facts/index.ts';
import { below, linkTarget, namesIn } from '../files/node-root.ts';
import { cgroupsOf, processFolders, textIn } from '../files/proc.ts';
import { candidatesOf } from '../find/choose.ts';
import type { LocalMember } from '../member/local-member.ts';

/** The address, the port and the inode of a socket in the state LISTEN. */
const LISTENING = /^ *\d+: (\w{8}|\w{32}):(\w{4}) \w+:\w+ 0A (?:\S+ +){5}(\d+)/gm;

const MAPPED_IPV4 = '00000000000000000000ffff';

/** The table has an address as words of 32 bits in the machine's byte order. */
function hostOf(hex: string): string {
  const bytes = Buffer.from(Uint32Array.from(hex.match(/.{8}/g) ?? [], (word) => Number.parseInt(word, 16)).buffer);
  if (bytes.length === 4) return bytes.join('.');
  if (bytes.toString('hex').startsWith(MAPPED_IPV4)) return bytes.subarray(-4).join('.');
  // A URL has the shortest form of an address on every runtime, unlike SocketAddress.
  return new URL(`http://[${bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:')}]`).hostname.slice(1, -1);
}

/** Returns the folder of a process for each of the sockets, as far as this user may see it. */
function ownersOf(sockets: readonly string[], folders: readonly string[]): Map<string, string> {
  const owners = new Map<string, string>();
  for (const folder of folders) {
    // A server opens its listeners before its thousands of connections.
    const descriptors = (attempt(() => namesIn(join(folder, 'fd'))) ?? []).toSorted((a, b) => Number(a) - Number(b));
    for (const descriptor of descriptors) {
      if (owners.size === sockets.length) return owners;
      const target = linkTarget(join(folder, 'fd', descriptor)) ?? '';
      if (sockets.includes(target) && !owners.has(target)) owners.set(target, folder);
    }
  }
  return owners;
}

/**
 * Whether a process is no rival of the member. The supervisor may have started etcd since the member was found, so this
 * looks for the member again. Such a process may even have ended by now.
 */
export function isOwnOrGone({ pid: known, root, nextStart }: LocalMember, pid: string): boolean {
  if (pid === known) return true;
  const members = attempt(() => candidatesOf({ root, member: '' })) ?? [];
  const isOwn =
    nextStart !== undefined && members.some((each) => each.pid === pid && each.nextStart?.source === nextStart.source);
  return isOwn || textIn(below(root, `/proc/${pid}`), 'cmdline') === '';
}

function processOf(local: LocalMember, folder: string): PortHolder['process'] {
  const [pid, cgroups] = [basename(folder), cgroupsOf(folder)];
  const name = textIn(folder, 'comm').trim();
  const service = /\/([^/\n]+\.service)(?:\/|$)/m.exec(cgroups)?.[1];
  const isInUnit = service !== undefined && service === local.supervisor.service;
  const isMember = isInUnit || isOwnOrGone(local, pid);
  // A unit that runs a container leaves the process to the container's runtime.
  const isSupervised = isInUnit || (isMember && (cgroups === '' || /[\da-f]{64}/.test(cgroups)));
  return { pid: Number(pid), name, service, isMember, isSupervised };
}

/** Returns undefined if the member's network cannot be seen. */
export function portHolders(local: LocalMember, ports: readonly string[]): PortHolder[] | undefined {
  const { root, running, isIsolated } = local;
  const proc = below(root, '/proc');
  const views = [...(running ? [running.source] : []), ...(isIsolated ? [] : [join(proc, root === '' ? 'self' : '1')])];
  let table = '';
  for (const view of views) table ||= textIn(view, 'net/tcp') + textIn(view, 'net/tcp6');
  if (table === '') return undefined;
  const listeners = [...table.matchAll(LISTENING)]
    .map(([, host = '', port = '', inode]) => ({
      host: hostOf(host),
      port: String(Number.parseInt(port, 16)),
      socket: `socket:[${inode}]`,
    }))
    .filter(({ port }) => ports.includes(port));
  const owners = ownersOf(
    listeners.map(({ socket }) => socket),
    [...(running ? [running.source] : []), ...processFolders(proc)],
  );
  const processes = new Map([...new Set(owners.values())].map((folder) => [folder, processOf(local, folder)]));
  return listeners.map(({ host, port, socket }) => ({ host, port, process: processes.get(owners.get(socket) ?? '') }));
}
