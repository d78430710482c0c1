/** Builds the files of a node that has logs and records of etcd, and reads them as `doctor --local` does. */
import { utimesSync } from 'node:fs';
import { nodeRecords } from '../../../../src/host/machine/examine/records.ts';
import type { SystemTools } from '../../../../src/host/machine/logs/system-tools.ts';
import { findLocalMember } from '../../../../src/host/machine/member/local-member.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { edit, type Layout, MANIFEST, node } from '../../../support/host/local-node.ts';

export const START_MS = Date.UTC(2026, 0, 1);
export const UID = 'a'.repeat(32);
export const CONTAINER = 'c'.repeat(64);
export const GUEST = 64321;

export const timeAt = (seconds: number): string => new Date(START_MS + seconds * 1000).toISOString();
export const etcdLine = (version: string, seconds = 0): string =>
  `${timeAt(seconds).replace('T', ' ').replace('Z', '000')} I | etcdmain: etcd Version: ${version}\n`;
export const podLog = (uid: string, number: number, pod = 'etcd-node1'): string =>
  `/var/log/pods/kube-system_${pod}_${uid}/etcd/${number}.log`;
export const touch = (path: string, seconds: number): void =>
  utimesSync(path, new Date(timeAt(seconds)), new Date(timeAt(seconds)));
export const journalOf = (...messages: string[]): string =>
  messages
    .map((MESSAGE) => `${JSON.stringify({ MESSAGE, __REALTIME_TIMESTAMP: `${Date.now() + 1000}000` })}\n`)
    .join('');

/** @param answers the output of journalctl, by one of its arguments */
export async function recordsOf(root: NodeRoot, answers: Record<string, string> = {}) {
  const calls: string[][] = [];
  const tools: SystemTools = async (tool, args) => {
    calls.push([tool, ...args]);
    return Buffer.from(args.map((arg) => answers[arg]).find(Boolean) ?? '');
  };
  const records = await nodeRecords(findLocalMember({ env: {}, userId: 0 }, { root: root.path, member: '' }), tools);
  return {
    ...records,
    calls,
    versions: records.log?.members.flatMap(({ runs }) => runs.map(({ version }) => version)),
  };
}

export async function nodeOf(layout: Layout): Promise<NodeRoot> {
  const root = await node(layout);
  root.put('/var/log/journal/system.journal');
  if (layout === 'kubeadm') edit(root, MANIFEST, 'metadata:', 'metadata:\n  namespace: kube-system');
  return root;
}
