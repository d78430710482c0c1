import { etcdctl } from '../../../base/index.ts';
import { backupFlags, runBackup } from '../../command-parts/data-dir-backup.ts';
import { lockFlags } from '../../command-parts/lock-flags.ts';
import { v2Command, type V2Commands } from '../command.ts';
import { authCommands } from './auth.ts';
import { clusterHealth } from './cluster-health.ts';
import { keyCommands } from './keys.ts';
import { memberCommands } from './members.ts';
import { watchCommands } from './watch.ts';

export const v2Commands: V2Commands = {
  backup: v2Command({
    summary: 'Copy a data directory, for a start with --force-new-cluster',
    usage: '',
    flags: backupFlags(false),
    seeAlso: ['To back up a running cluster', etcdctl`help snapshot save`],
    takesV3Flags: true,
    run: (call) => runBackup(call, call.flags, lockFlags.timeout.default),
  }),
  'cluster-health': clusterHealth,
  ...keyCommands,
  ...watchCommands,
  ...memberCommands,
  ...authCommands,
};
