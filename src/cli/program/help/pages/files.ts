/** The commands for backups, and those that work on the files of a stopped member. */
import { COMMON, type HelpPages, RARE } from './page.ts';

const KEEP = 'keepLast keepWithin keepDaily keepWeekly keepMonthly';

export const filePages: HelpPages = {
  'snapshot save': {
    purpose: "Save a backup of the cluster's database.",
    otherUsages: ['--dir DIR'],
    examples: [
      ['Back up once', 'etcdctl snapshot save backup.db'],
      [
        'Every hour, and keep a day of hourly backups and a week of daily backups',
        'etcdctl snapshot save --dir /backup --keep-last 24 --keep-daily 7',
      ],
      ['Compress the file', 'etcdctl snapshot save --compress backup.db.gz'],
      [
        'Every night, encrypted with a key from "age-keygen -o FILE"',
        'etcdctl snapshot save --dir /backup --keep-daily 7 --keep-monthly 12 --encrypt --identity /etc/etcd/backup.key',
      ],
    ],
    groups: {
      [COMMON]: 'dir compress encrypt identity quiet',
      'Backups to keep, with --dir (default: all)': KEEP,
      [RARE]: 'skipExisting minFree',
    },
    caveat:
      'Without a quorum, a snapshot may lack the latest writes. If you give any flag of this command, it then adds -unconfirmed to the name of the file, and fails.',
    details: [
      'To write the snapshot to stdout, give a dash as the file name.',
      'A save without a quorum succeeds in two cases. A command that the original etcdctl accepts replaces its file, as the original does. A save of one member with --only-endpoints succeeds if its file is new.',
      'With --dir, the snapshot comes from a member that is up to date. It is verified, and is named by cluster, time and revision. Only then are older backups removed. Backups from before the cluster was restored or emptied are never removed.',
    ],
  },
  'snapshot restore': {
    purpose: 'Restore a snapshot to the data directory of a member of a new cluster.',
    examples: [
      ['Restore a single member to a new directory', 'etcdctl snapshot restore backup.db --data-dir /var/lib/etcd-new'],
      [
        'Restore a lost cluster: run this on each host, with its own name',
        'etcdctl snapshot restore backup.db --as m1 --data-dir /var/lib/etcd --wal-dir /wal/etcd --replace',
      ],
    ],
    groups: {
      [COMMON]: 'dataDir walDir identity',
      'Restoring the members that the snapshot lists': 'as replace peer yes',
      'Giving the members yourself': 'name initialCluster initialAdvertisePeerUrls initialClusterToken',
      [RARE]: 'bumpRevision markCompacted skipHashCheck initialMemoryMapSize',
    },
    caveat: 'Restore the same file on every host. For all steps on this node, run: etcdctl help recovery',
    details: [
      'To read the snapshot from stdin, give a dash as the file name.',
      "With --as, the names and peer URLs of the members come from the snapshot. If this node's etcd is set to use another data directory, the command asks before it restores. Without a terminal, it fails instead.",
    ],
  },
  'snapshot verify': {
    purpose: 'Check a snapshot, or a folder of backups, for damage.',
    examples: [
      ['Check one file', 'etcdctl snapshot verify backup.db'],
      [
        'Check all backups, and fail if the newest is too old',
        'etcdctl snapshot verify /var/backups/etcd --max-age=26h -w json',
      ],
      ['Check encrypted backups', 'etcdctl snapshot verify /var/backups/etcd --identity /etc/etcd/backup.key'],
    ],
    caveat: 'The exit code is 1 if a file is damaged, or if a folder has no backup that is recent and usable.',
    details: [
      'The command checks the digest, and every page, key, value and lease. It also reads a compressed file, an archive, the database of a data directory, and stdin if the file name is a dash. It does not read the write-ahead log, which etcdutl inspect checks.',
      'With several paths, a folder or --max-age, the command finds all backups there, whatever their names. It checks each path, and each cluster in a path, separately. A copy of an old snapshot is as old as that snapshot.',
      "That check also fails if the newest backup cannot be checked, is too old, or is empty although earlier backups have keys. It fails too if the cluster was restored or emptied before that backup, and has lost most of its keys. -w prometheus prints metrics for node_exporter's textfile collector, even if the check fails.",
    ],
  },
  'snapshot list': {
    purpose: 'List and verify the backups that "snapshot save --dir" has saved in a folder.',
    examples: [
      ['List the backups, the newest first', 'etcdctl snapshot list /backup -w table'],
      ['See which backups some rules would keep', 'etcdctl snapshot list /backup --keep-daily 7 --keep-monthly 12'],
    ],
    caveat: 'The command removes nothing. It exits with 1 if a backup is damaged.',
    details: [
      'To check the backups of any tool, and their age, use snapshot verify. To list the keys in a snapshot, use snapshot ls.',
    ],
  },
  'snapshot status': {
    purpose: 'Check a snapshot, and print its hash, revision, number of keys and size.',
    examples: [['Check a backup', 'etcdctl snapshot status backup.db -w table']],
    details: [
      'The command checks every page and the digest, and also prints the storage version. It reads a file, the database of a data directory, or stdin if the file name is a dash.',
    ],
  },
  'snapshot diff': {
    purpose: 'Compare the keys of two snapshots or data directories.',
    examples: [['See what has changed since Monday', 'etcdctl snapshot diff monday.db tuesday.db']],
    caveat:
      'The output has + for a key that only the second file has, - for a key that only the first file has, and ~ for a different value or lease.',
  },

  inspect: {
    purpose: 'Check whether etcd will start on the data directory of a stopped member.',
    examples: [
      ['See why etcd does not start, and what to do', 'etcdutl inspect /var/lib/etcd'],
      ['Find the directory with the newest data', 'etcdutl inspect m1.etcd m2.etcd m3.etcd -w json'],
      [
        'Check the next step of an upgrade',
        'etcdutl inspect --upgrade-to=3.6 --definition=/etc/kubernetes/manifests/etcd.yaml /var/lib/etcd',
      ],
    ],
    caveat: 'The command changes nothing. It exits with 0 only if etcd will start on every given directory.',
    details: [
      'It checks the database, the write-ahead log and the .snap files. With --upgrade-to, an obstacle to the next step of the upgrade fails the check too.',
    ],
  },
  salvage: {
    purpose: 'Recover a snapshot from damaged files, without changing them.',
    examples: [
      ['Recover the data of a damaged member', 'etcdutl salvage /var/lib/etcd --output salvaged.db'],
      [
        "Apply a member's log to a backup, up to a revision",
        'etcdutl salvage /var/lib/etcd --base last-night.db --to-rev 81233 --output salvaged.db',
      ],
    ],
    groups: {
      [COMMON]: 'output base toRev walDir identity',
      [RARE]: 'allEntries disableAuth timeout',
    },
    caveat: `The exit code says how far you can trust the result:
  0  The result is exact.
  6  Nothing is known to be missing, but no checksum covers the values.
  7  The result is doubtful. The report lists the keys or revisions.
  1  The salvage has failed.`,
  },
  compact: {
    purpose: 'Free the space of a stopped member whose database is full.',
    examples: [
      ['See the steps first', 'etcdutl compact /var/lib/etcd --dry-run'],
      [
        'Free the space of the etcd in k3s',
        'etcdutl compact /var/lib/rancher/k3s/server/db/etcd --quota-backend-bytes=2GiB',
      ],
    ],
    caveat:
      'This command is for a cluster with a single voting member. On a running cluster, use "etcdctl alarm resolve".',
    details: ['It removes the history of all keys, defragments the database, and disarms the NOSPACE alarm.'],
  },
  'etcdutl defrag': {
    purpose: 'Defragment the database of a stopped member, to free disk space.',
    examples: [['Shrink the database file', 'etcdutl defrag --data-dir=/var/lib/etcd']],
  },
  wal: {
    purpose: "List the entries of a member's write-ahead log.",
    examples: [
      ['List the requests that concern /app/', 'etcdutl wal /var/lib/etcd --key /app/ --prefix'],
      ['List a range of entries as JSON', 'etcdutl wal /var/lib/etcd --from-index 1200 --to-index 1300 -w json'],
    ],
    caveat: 'An entry is only a request, which etcd may have rejected.',
    details: ['Passwords and tokens are masked. The exit code is 1 if the log is damaged.'],
  },
  hashkv: { examples: [['Hash a backup, to compare it with "endpoint hashkv"', 'etcdutl hashkv backup.db']] },
  migrate: {
    purpose: 'Convert a data directory to the storage version of another etcd release.',
    examples: [['Prepare the files for etcd 3.6', 'etcdutl migrate --data-dir=/var/lib/etcd --target-version=3.6']],
  },
  backup: {
    purpose: 'Copy a data directory with its keys of the v2 API, which a snapshot lacks.',
    examples: [['Copy the data of a member', 'etcdutl backup --data-dir=/var/lib/etcd --backup-dir=copy']],
    caveat: 'Start etcd on the copy with --force-new-cluster.',
    details: ['The command works as in etcdutl 3.5.'],
  },
  'check v2store': {
    purpose: 'Check a data directory for v2 keys and v2 requests, which keep etcd 3.6 from starting.',
    examples: [['Check a member before the upgrade', 'etcdutl check v2store --data-dir=/var/lib/etcd']],
    caveat: '"etcdutl inspect --upgrade-to=3.6" checks more, and suggests fixes.',
    details: ['The command looks for keys in the last snapshot, and for requests in the log after that snapshot.'],
  },
};
