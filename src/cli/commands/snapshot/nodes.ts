import type { CommandNode } from '../../program/command-node.ts';
import type { AnyCommand } from '../../program/command.ts';
import { leaf } from '../../program/nodes.ts';

/** Takes the `snapshot` command from the file of the command that reads a cluster. */
const twinOf = async (file: Promise<{ readonly snapshotCommand: AnyCommand }>): Promise<{ command: AnyCommand }> => ({
  command: (await file).snapshotCommand,
});

/** The snapshot subcommands that etcdctl and etcdutl share. */
export const offlineSnapshotNodes = (tool: string): readonly CommandNode[] => [
  leaf('browse', 'Browse a snapshot in the terminal', () => import('./browse.ts')),
  leaf('diff', 'Compare the keys of two snapshots', () => import('./diff.ts')),
  leaf('du', 'Show the number and size of keys by prefix', () => twinOf(import('../du/du.ts'))),
  leaf('get', 'Read keys from a snapshot', () => import('./get.ts')),
  leaf('history', 'Show the versions and deletions of keys in a snapshot', () => twinOf(import('../history.ts'))),
  leaf('list', 'List the snapshots in a directory, and check them', () => import('./list.ts')),
  leaf('ls', 'List the keys in a snapshot by prefix', () => twinOf(import('../ls/ls.ts'))),
  {
    name: 'restore',
    summary: 'Restore a snapshot to a data directory',
    load: async () => (await import('./restore.ts')).restoreCommand(tool),
  },
  leaf('status', 'Check a snapshot and show its hash, revision and size', () => import('./status.ts')),
  leaf('verify', 'Check a snapshot for damage', () => import('./verify.ts')),
];
