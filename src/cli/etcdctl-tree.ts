import type { CommandNode, Group } from './program/command-node.ts';
import { clusterFlag, globalFlags } from './connection/index.ts';
import { byName, leaf, parent } from './program/nodes.ts';
import { offlineSnapshotNodes } from './commands/snapshot/nodes.ts';
import { clusterTwins, snapshotTwins } from './twins-tree.ts';

const inGroup = (group: Group, nodes: readonly CommandNode[]): CommandNode[] =>
  byName(nodes).map((node) => ({ ...node, group }));

const kv = inGroup('kv', [
  ...clusterTwins,
  leaf('browse', 'Browse keys, history and members in the terminal', () => import('./commands/browse.ts')),
  leaf('compaction', 'Compact the history up to a revision', () => import('./commands/compaction.ts')),
  leaf('cp', 'Copy a key, or all keys with a prefix', () => import('./commands/copy/cp.ts')),
  leaf('del', 'Delete a key or a range of keys [key, range_end)', () => import('./commands/del/del.ts')),
  leaf('edit', 'Change a value in your editor', () => import('./commands/edit/edit.ts')),
  leaf('export', 'Write keys to a file that import reads', () => import('./commands/export/export.ts')),
  leaf('get', 'Read a key or a range of keys', () => import('./commands/get/get.ts')),
  leaf('import', 'Write keys from an export, a JSON dump or YAML to the cluster', () => import('./commands/import.ts')),
  parent('lease', 'Manage leases, which delete their keys when they expire', [
    leaf('grant', 'Create a lease', () => import('./commands/lease/grant.ts')),
    leaf('keep-alive', 'Renew a lease until interrupted', () => import('./commands/lease/keep-alive.ts')),
    leaf('list', 'List all active leases', () => import('./commands/lease/list.ts')),
    leaf('revoke', 'Revoke a lease and delete its keys', () => import('./commands/lease/revoke.ts')),
    leaf('timetolive', "Show a lease's remaining time and keys", () => import('./commands/lease/timetolive.ts')),
  ]),
  leaf('mv', 'Rename a key, or all keys with a prefix', () => import('./commands/copy/mv.ts')),
  leaf('put', 'Write a key', () => import('./commands/put/put.ts')),
  leaf(
    'rollback',
    'Restore keys from an earlier revision or from a snapshot',
    () => import('./commands/rollback/rollback.ts'),
  ),
  leaf('top', 'Show the largest keys, or who writes most', () => import('./commands/top/top.ts')),
  leaf('txn', 'Run several requests as one transaction', () => import('./commands/txn/txn.ts')),
  leaf('watch', 'Print changes to keys or prefixes as they happen', () => import('./commands/watch/watch.ts')),
]);

const cluster = inGroup('cluster', [
  parent('alarm', 'List, resolve and disarm alarms', [
    leaf('disarm', 'Disarm all alarms', () => import('./commands/alarm/disarm.ts')),
    leaf('list', 'List all alarms', () => import('./commands/alarm/list.ts')),
    leaf('resolve', 'Free space, and disarm NOSPACE alarms', () => import('./commands/alarm/resolve.ts')),
  ]),
  leaf('defrag', 'Defragment member databases to free disk space', () => import('./commands/defrag/defrag.ts')),
  leaf('doctor', 'Check all members, and suggest a fix for each finding', () => import('./commands/doctor/doctor.ts')),
  parent('downgrade', 'Downgrade the cluster by one minor version', [
    leaf('cancel', 'Cancel a downgrade in progress', () => import('./commands/downgrade/cancel.ts')),
    leaf('enable', 'Start a downgrade to a version', () => import('./commands/downgrade/enable.ts')),
    leaf(
      'validate',
      'Check whether a downgrade to a version is possible',
      () => import('./commands/downgrade/validate.ts'),
    ),
  ]),
  {
    ...parent('endpoint', 'Show the health, status and hashes of endpoints', [
      leaf(
        'hashkv',
        'Print the hash of the key-value history of each endpoint',
        () => import('./commands/endpoint/hashkv.ts'),
      ),
      leaf('health', 'Check whether each endpoint is healthy', () => import('./commands/endpoint/health.ts')),
      leaf('status', 'Print the status of each endpoint', () => import('./commands/endpoint/status.ts')),
    ]),
    persistentFlags: clusterFlag,
  },
  parent('member', 'Manage the members of the cluster', [
    leaf('add', 'Add a member', () => import('./commands/member/add.ts')),
    leaf('list', 'List the members', () => import('./commands/member/list.ts')),
    leaf('promote', 'Promote a learner to a voting member', () => import('./commands/member/promote.ts')),
    leaf('remove', 'Remove a member', () => import('./commands/member/remove.ts')),
    leaf('replace', 'Replace a member with a new one', () => import('./commands/member/replace.ts')),
    leaf('update', 'Change the peer URLs of a member', () => import('./commands/member/update.ts')),
  ]),
  leaf('move-leader', 'Transfer leadership to another member', () => import('./commands/move-leader.ts')),
  parent(
    'snapshot',
    'Save, restore and inspect snapshots',
    byName([
      ...offlineSnapshotNodes('etcdctl'),
      ...snapshotTwins,
      leaf('save', 'Save a snapshot of a member to a file', () => import('./commands/snapshot/save.ts')),
    ]),
  ),
]);

const concurrency = inGroup('concurrency', [
  leaf('elect', 'Take part in an election or observe it', () => import('./commands/elect.ts')),
  leaf('lock', 'Hold a lock until interrupted, or while a command runs', () => import('./commands/lock.ts')),
]);

const auth = inGroup('auth', [
  parent('auth', 'Enable or disable authentication', [
    leaf('disable', 'Disable authentication', () => import('./commands/auth/disable.ts')),
    leaf('enable', 'Enable authentication', () => import('./commands/auth/enable.ts')),
    leaf('status', 'Show whether authentication is enabled', () => import('./commands/auth/status.ts')),
  ]),
  parent('role', 'Manage roles and their permissions', [
    leaf('add', 'Add a role', () => import('./commands/role/add.ts')),
    leaf('delete', 'Delete a role', () => import('./commands/role/delete.ts')),
    leaf('get', 'Show the permissions of a role', () => import('./commands/role/get.ts')),
    leaf('grant-permission', 'Grant a role permission for keys', () => import('./commands/role/grant-permission.ts')),
    leaf('list', 'List all roles', () => import('./commands/role/list.ts')),
    leaf(
      'revoke-permission',
      "Revoke a role's permission for keys",
      () => import('./commands/role/revoke-permission.ts'),
    ),
  ]),
  parent('user', 'Manage users, their passwords and roles', [
    leaf('add', 'Add a user', () => import('./commands/user/add.ts')),
    leaf('delete', 'Delete a user', () => import('./commands/user/delete.ts')),
    leaf('get', 'Show the roles of a user', () => import('./commands/user/get.ts')),
    leaf('grant-role', 'Grant a role to a user', () => import('./commands/user/grant-role.ts')),
    leaf('list', 'List all users', () => import('./commands/user/list.ts')),
    leaf('passwd', 'Change the password of a user', () => import('./commands/user/passwd.ts')),
    leaf('revoke-role', 'Revoke a role from a user', () => import('./commands/user/revoke-role.ts')),
  ]),
]);

const utility = inGroup('utility', [
  parent('check', 'Measure the performance of the cluster', [
    leaf('datascale', 'Measure the memory that a workload takes', () => import('./commands/check/datascale.ts')),
    leaf('perf', 'Measure the throughput and latency of writes', () => import('./commands/check/perf.ts')),
  ]),
  {
    name: 'completion',
    summary: 'Print a completion script for a shell',
    load: async () => (await import('./commands/completion/completion.ts')).completionCommand('etcdctl'),
  },
  parent('context', 'Manage contexts: names for clusters, with endpoints and certificates', [
    leaf('add', 'Add a context, or replace one', () => import('./commands/context/add.ts')),
    leaf('ls', 'List the contexts', () => import('./commands/context/ls.ts')),
    leaf('rm', 'Remove a context', () => import('./commands/context/rm.ts')),
    leaf('show', 'Show the settings of a context', () => import('./commands/context/show.ts')),
    leaf('use', 'Make a context the current one', () => import('./commands/context/use.ts')),
  ]),
  {
    name: 'help',
    summary: 'Show help for a command',
    load: async () => (await import('./commands/help/help.ts')).helpCommand(etcdctlTree),
  },
  leaf(
    'make-mirror',
    'Copy keys to another cluster and keep the copy up to date',
    () => import('./commands/make-mirror/make-mirror.ts'),
  ),
  {
    name: 'options',
    summary: 'List the flags that every command takes',
    load: async () => (await import('./commands/options.ts')).optionsCommand(etcdctlTree),
  },
  leaf('sandbox', 'Run a command or a shell with a temporary etcd cluster', () => import('./commands/sandbox.ts')),
  {
    name: 'version',
    summary: 'Print the version of etcdctl',
    load: async () => (await import('./commands/version.ts')).versionCommand('etcdctl'),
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
