import type { CommandNode, Group } from '../command-node.ts';
import { clusterFlag, globalFlags } from '../globals.ts';
import { leaf, parent } from './nodes.ts';
import { offlineSnapshotNodes } from './snapshot/nodes.ts';

const inGroup = (group: Group, nodes: readonly CommandNode[]): CommandNode[] =>
  nodes.map((node) => ({ ...node, group }));

const kv = inGroup('kv', [
  leaf('browse', 'Browse keys, history and members in the terminal', () => import('./browse.ts')),
  leaf('compaction', 'Compact the history up to a revision', () => import('./compaction.ts')),
  leaf('del', 'Delete a key or a range of keys [key, range_end)', () => import('./del.ts')),
  leaf('du', 'Show the number and size of keys by prefix, namespace or kind', () => import('./du.ts')),
  leaf('export', 'Write keys to a file that import reads', () => import('./export.ts')),
  leaf('get', 'Read a key or a range of keys', () => import('./get.ts')),
  leaf('history', 'Show the versions and deletions of keys', () => import('./history.ts')),
  leaf('import', 'Write the keys of an export', () => import('./import.ts')),
  parent('lease', 'Manage leases, which delete their keys when they expire', [
    leaf('grant', 'Create a lease', () => import('./lease/grant.ts')),
    leaf('keep-alive', 'Renew a lease until interrupted', () => import('./lease/keep-alive.ts')),
    leaf('list', 'List all active leases', () => import('./lease/list.ts')),
    leaf('revoke', 'Revoke a lease and delete its keys', () => import('./lease/revoke.ts')),
    leaf('timetolive', "Show a lease's remaining time and keys", () => import('./lease/timetolive.ts')),
  ]),
  leaf('put', 'Write a key', () => import('./put.ts')),
  leaf('rollback', 'Bring keys back to an earlier revision or to a snapshot', () => import('./rollback.ts')),
  leaf('top', 'Show the largest or most often changed keys', () => import('./top.ts')),
  leaf('txn', 'Run several requests as one transaction', () => import('./txn.ts')),
  leaf('watch', 'Print changes to keys or prefixes as they happen', () => import('./watch.ts')),
]);

const cluster = inGroup('cluster', [
  parent('alarm', 'List, resolve and disarm alarms', [
    leaf('disarm', 'Disarm all alarms', () => import('./alarm/disarm.ts')),
    leaf('list', 'List all alarms', () => import('./alarm/list.ts')),
    leaf('resolve', 'Free space, and disarm NOSPACE alarms', () => import('./alarm/resolve.ts')),
  ]),
  leaf('defrag', 'Defragment member databases to free disk space', () => import('./defrag.ts')),
  leaf('doctor', 'Check all members, and suggest a fix for each finding', () => import('./doctor.ts')),
  parent('downgrade', 'Downgrade the cluster by one minor version', [
    leaf('cancel', 'Cancel a downgrade in progress', () => import('./downgrade/cancel.ts')),
    leaf('enable', 'Start a downgrade to a version', () => import('./downgrade/enable.ts')),
    leaf('validate', 'Check whether a downgrade to a version is possible', () => import('./downgrade/validate.ts')),
  ]),
  {
    ...parent('endpoint', 'Show the health, status and hashes of endpoints', [
      leaf('hashkv', 'Print the hash of the key-value history of each endpoint', () => import('./endpoint/hashkv.ts')),
      leaf('health', 'Check whether each endpoint is healthy', () => import('./endpoint/health.ts')),
      leaf('status', 'Print the status of each endpoint', () => import('./endpoint/status.ts')),
    ]),
    persistentFlags: clusterFlag,
  },
  parent('member', 'Manage the members of the cluster', [
    leaf('add', 'Add a member', () => import('./member/add.ts')),
    leaf('list', 'List the members', () => import('./member/list.ts')),
    leaf('promote', 'Promote a learner to a voting member', () => import('./member/promote.ts')),
    leaf('remove', 'Remove a member', () => import('./member/remove.ts')),
    leaf('replace', 'Replace a member by a new one', () => import('./member/replace.ts')),
    leaf('update', 'Change the peer URLs of a member', () => import('./member/update.ts')),
  ]),
  leaf('move-leader', 'Transfer leadership to another member', () => import('./move-leader.ts')),
  parent(
    'snapshot',
    'Save, restore and inspect snapshots',
    [
      ...offlineSnapshotNodes('etcdctl'),
      leaf('save', 'Save a snapshot of a member to a file', () => import('./snapshot/save.ts')),
    ].toSorted((a, b) => (a.name < b.name ? -1 : 1)),
  ),
]);

const concurrency = inGroup('concurrency', [
  leaf('elect', 'Take part in an election or observe it', () => import('./elect.ts')),
  leaf('lock', 'Hold a lock until interrupted, or while a command runs', () => import('./lock.ts')),
  leaf('ls', 'List one level of keys, or a tree', () => import('./ls.ts')),
]);

const auth = inGroup('auth', [
  parent('auth', 'Enable or disable authentication', [
    leaf('disable', 'Disable authentication', () => import('./auth/disable.ts')),
    leaf('enable', 'Enable authentication', () => import('./auth/enable.ts')),
    leaf('status', 'Show whether authentication is enabled', () => import('./auth/status.ts')),
  ]),
  parent('role', 'Manage roles and their permissions', [
    leaf('add', 'Add a role', () => import('./role/add.ts')),
    leaf('delete', 'Delete a role', () => import('./role/delete.ts')),
    leaf('get', 'Show the permissions of a role', () => import('./role/get.ts')),
    leaf('grant-permission', 'Grant a role permission for keys', () => import('./role/grant-permission.ts')),
    leaf('list', 'List all roles', () => import('./role/list.ts')),
    leaf('revoke-permission', "Revoke a role's permission for keys", () => import('./role/revoke-permission.ts')),
  ]),
  parent('user', 'Manage users, their passwords and roles', [
    leaf('add', 'Add a user', () => import('./user/add.ts')),
    leaf('delete', 'Delete a user', () => import('./user/delete.ts')),
    leaf('get', 'Show the roles of a user', () => import('./user/get.ts')),
    leaf('grant-role', 'Grant a role to a user', () => import('./user/grant-role.ts')),
    leaf('list', 'List all users', () => import('./user/list.ts')),
    leaf('passwd', 'Change the password of a user', () => import('./user/passwd.ts')),
    leaf('revoke-role', 'Revoke a role from a user', () => import('./user/revoke-role.ts')),
  ]),
]);

const utility = inGroup('utility', [
  parent('check', 'Measure the performance of the cluster', [
    leaf('datascale', 'Measure the memory that a workload takes', () => import('./check/datascale.ts')),
    leaf('perf', 'Measure the throughput and latency of writes', () => import('./check/perf.ts')),
  ]),
  {
    name: 'completion',
    summary: 'Print a completion script for a shell',
    load: async () => (await import('./completion.ts')).completionCommand('etcdctl'),
  },
  {
    name: 'help',
    summary: 'Show help for a command',
    load: async () => (await import('./help.ts')).helpCommand(etcdctlTree),
  },
  parent('context', 'Manage contexts: names for clusters, with endpoints and certificates', [
    leaf('add', 'Add a context, or replace one', () => import('./context/add.ts')),
    leaf('ls', 'List the contexts', () => import('./context/ls.ts')),
    leaf('rm', 'Remove a context', () => import('./context/rm.ts')),
    leaf('show', 'Show what a context says', () => import('./context/show.ts')),
    leaf('use', 'Make a context the current one', () => import('./context/use.ts')),
  ]),
  leaf('make-mirror', 'Copy keys to another cluster and keep the copy up to date', () => import('./make-mirror.ts')),
  {
    name: 'options',
    summary: 'List the flags that every command takes',
    load: async () => (await import('./options.ts')).optionsCommand(etcdctlTree),
  },
  leaf('sandbox', 'Run a command or a shell with a temporary etcd cluster', () => import('./sandbox.ts')),
  {
    name: 'version',
    summary: 'Print the version of etcdctl',
    load: async () => (await import('./version.ts')).versionCommand('etcdctl'),
  },
]);

/** The commands of etcdctl, in the order of the help text. */
export const etcdctlTree: CommandNode = {
  name: 'etcdctl',
  summary: 'A command line client for etcd v3, for Node.js.',
  readsVariables: true,
  persistentFlags: globalFlags,
  children: [...kv, ...cluster, ...concurrency, ...auth, ...utility],
};
