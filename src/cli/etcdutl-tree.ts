import type { CommandNode } from './program/command-node.ts';
import { byName, leaf, parent } from './program/nodes.ts';
import { offlineSnapshotNodes } from './commands/snapshot/nodes.ts';
import { utlFlags } from './commands/utl/flags.ts';
import { snapshotTwins } from './twins-tree.ts';

/** The commands of etcdutl. They work on files and need no server. */
export const etcdutlTree: CommandNode = {
  name: 'etcdutl',
  summary: "A command line tool for etcd's data files, for Node.js.",
  persistentFlags: utlFlags,
  children: [
    leaf('backup', 'Copy a data directory with its keys of the v2 API', () => import('./commands/utl/backup.ts')),
    parent('check', 'Check a data directory before an upgrade', [
      leaf('v2store', 'Check for content of the v2 API', () => import('./commands/utl/check-v2store.ts')),
    ]),
    leaf('compact', 'Free the space of a stopped member that is full', () => import('./commands/utl/compact.ts')),
    {
      name: 'completion',
      summary: 'Print a completion script for a shell',
      load: async () => (await import('./commands/completion/completion.ts')).completionCommand('etcdutl'),
    },
    leaf('defrag', 'Defragment the database of a stopped member', () => import('./commands/utl/defrag.ts')),
    leaf('hashkv', 'Print the hash of the key-value history in a file', () => import('./commands/utl/hashkv.ts')),
    {
      name: 'help',
      summary: 'Show help for a command',
      load: async () => (await import('./commands/help/help.ts')).helpCommand(etcdutlTree),
    },
    leaf('inspect', 'Check whether etcd will start on a data directory', () => import('./commands/utl/inspect.ts')),
    leaf('migrate', 'Migrate a data directory to another version of etcd', () => import('./commands/utl/migrate.ts')),
    leaf('salvage', 'Recover a snapshot from damaged files', () => import('./commands/utl/salvage.ts')),
    parent('snapshot', 'Restore and inspect snapshots', byName([...offlineSnapshotNodes('etcdutl'), ...snapshotTwins])),
    {
      name: 'version',
      summary: 'Print the version of etcdutl',
      load: async () => (await import('./commands/version.ts')).versionCommand('etcdutl'),
    },
    leaf('wal', 'List the entries of a write-ahead log', () => import('./commands/utl/wal.ts')),
  ],
};
