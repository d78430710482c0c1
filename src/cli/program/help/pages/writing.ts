/** The commands that change keys, and those for leases, locks and elections. */
import { pipeline } from '../../../../base/advice/printed-chain.ts';
import { COMMON, guardGroups, type HelpPages, KUBERNETES_GUARDS, RARE } from './page.ts';

const LEASE = '694d8a3b1c2f7e05';
const copyGroups = { [COMMON]: 'prefix ifExists dryRun', ...guardGroups() };

export const writingPages: HelpPages = {
  put: {
    purpose: 'Write a value to a key.',
    examples: [
      ['Write a key', 'etcdctl put /app/mode fast'],
      ['Take the value from a file', 'etcdctl put /app/config < config.json'],
      ['Write a value that begins with a dash', 'etcdctl put /app/offset -- -5'],
      ['Write a key that expires after ten minutes', 'etcdctl put /app/maintenance on --ttl=10m'],
      ['Write a key only if it does not exist', 'etcdctl put /app/owner host1 --if-absent --ttl=60'],
      ['Change a key only if it still has its old value', 'etcdctl put /app/mode slow --if-value=fast'],
    ],
    groups: {
      [COMMON]: 'ttl lease prevKv',
      Conditions: 'ifAbsent ifValue ifModRev dryRun',
      [RARE]: 'ignoreValue ignoreLease encryptionConfig',
    },
    caveat: 'If a value begins with a dash, as a certificate does, give it on stdin, or put it last, after --.',
  },
  del: {
    purpose: 'Delete a key, a prefix or a range of keys.',
    examples: [
      ['Delete one key', 'etcdctl del /app/name'],
      ['Count the keys below /app/, without deleting them', 'etcdctl del /app/ --prefix --dry-run'],
      ['Delete those keys, and print them', 'etcdctl del /app/ --prefix --prev-kv'],
      ['List the keys that a pattern would delete', "etcdctl del '/jobs/*/tmp' --glob --dry-run --prev-kv"],
      ['Delete a key only if it has this value', 'etcdctl del /app/owner --if-value=host1'],
    ],
    groups: {
      [COMMON]: 'prefix dryRun prevKv glob saveFirst',
      Conditions: 'ifValue ifModRev',
      [RARE]: 'fromKey range minFree',
    },
    caveat: 'End a prefix with its slash, because /app also matches /app2.',
    details: ['A range includes the key, and ends before range_end.'],
  },
  edit: {
    purpose: 'Change a value in your editor, which VISUAL or EDITOR selects.',
    examples: [
      ['Edit a value', 'etcdctl edit /app/config'],
      ['Try an edit without writing it', 'etcdctl edit /app/config --dry-run'],
    ],
    caveat: 'If another client changes the key meanwhile, nothing is written, and your text is kept in a file.',
    details: ['The key keeps its lease. Your text is also kept if the write fails for another reason.'],
  },
  cp: {
    purpose: 'Copy a key, or all keys with a prefix, within the cluster.',
    examples: [
      ['Copy one key', 'etcdctl cp /app/config /app/config.old'],
      ['Copy all keys below /app/', 'etcdctl cp /app/ /staging/app/ --prefix'],
      ['Count the keys that the target lacks', 'etcdctl cp /app/ /staging/app/ --prefix --if-exists=skip --dry-run'],
    ],
    groups: copyGroups,
    caveat: 'To copy keys to another cluster, use make-mirror --once.',
    details: ['A copy has the lease of its source. The keys of locks and elections are left out.'],
  },
  mv: {
    examples: [
      ['Rename one key', 'etcdctl mv /app/config /app/settings'],
      ['See how a prefix would be renamed', 'etcdctl mv /app/ /shop/ --prefix --dry-run'],
      ['Rename all keys below /app/', 'etcdctl mv /app/ /shop/ --prefix'],
      ['Replace an existing key', 'etcdctl mv /app/config /app/settings --if-exists=replace'],
    ],
    groups: copyGroups,
    caveat: 'If the command is interrupted, run it again. No key is lost or doubled meanwhile.',
    details: [
      'One transaction writes a target and deletes its source, and the key keeps its lease. The command fails if keys are left below the source.',
    ],
  },
  import: {
    purpose: 'Write the keys of a YAML file, a JSON file or an export to the cluster.',
    examples: [
      ['Load an export', 'etcdctl import keys.jsonl'],
      ['See which keys would change', 'etcdctl import keys.jsonl --if-exists=replace --dry-run'],
      ['Load the keys below another prefix', 'etcdctl import keys.jsonl --from-prefix=/app/ --to-prefix=/copy/'],
      ['Make a key of each setting in nested YAML', 'etcdctl import config.yaml --flatten --to-prefix=/app/'],
      [
        'Check whether /app/ differs from a file of full key names and their values',
        'etcdctl import app.yaml --prune=/app/ --if-exists=replace --dry-run --diff --exit-code',
      ],
      [
        'Apply that file, and delete the keys that it lacks',
        'etcdctl import app.yaml --prune=/app/ --if-exists=replace --yes',
      ],
    ],
    groups: {
      [COMMON]: 'ifExists prune dryRun diff exitCode resume',
      'Names of the keys': 'fromPrefix toPrefix flatten',
      ...guardGroups('expiredLeases includeLocks'),
    },
    caveat: 'With --prune, the command shows its plan and asks for confirmation, so a script needs --yes.',
    details: [
      'Without a file, the command reads stdin. It also reads the output of "get --prefix -w json".',
      "The whole input is checked and compared with the cluster before anything is written. The import never overwrites another client's concurrent change.",
    ],
  },
  rollback: {
    purpose: 'Undo some revisions, or restore keys from an earlier revision or a snapshot.',
    examples: [
      ['Undo the changes of one revision', 'etcdctl rollback --undo-rev 1042'],
      ['Undo several revisions, but only below /app/', 'etcdctl rollback /app/ --prefix --undo-rev 1042-1050,1057'],
      ['See the plan for returning to a revision', 'etcdctl rollback /app/ --prefix --to-rev 1041 --dry-run'],
      ['Restore one key from a backup', 'etcdctl rollback /app/config --from backup.db --yes'],
      [
        'Undo a revision although the database is full',
        'etcdctl rollback --undo-rev 1042 --save-first history.db --free-space',
      ],
    ],
    groups: {
      [COMMON]: 'undoRev toRev from prefix dryRun diff skipConflicts',
      Snapshots: 'identity saveFirst freeSpace minFree skipHashCheck',
      'Kubernetes objects': KUBERNETES_GUARDS,
      [RARE]: 'fromKey expiredLeases includeLocks allowPartialNames',
    },
    caveat: 'The command shows its plan and asks for confirmation, so a script needs --yes.',
    details: ['It never overwrites a change that was made after the plan. If it is interrupted, run it again.'],
  },
  txn: {
    examples: [
      ['Enter the comparisons and requests at prompts', 'etcdctl txn --interactive'],
      [
        'Write the key "a" if it does not exist, and otherwise read it',
        pipeline('printf \'version("a") = "0"\\n\\nput a 1\\n\\nget a\\n\\n\'', 'etcdctl txn'),
      ],
    ],
    caveat: 'If a comparison is false, the output begins with FAILURE, but the exit code is still 0.',
  },
  'make-mirror': {
    examples: [
      ['Keep a standby cluster up to date', 'etcdctl make-mirror --prefix=/app/ standby.example.com:2379'],
      [
        'Copy the changes since the last run to another prefix, and exit',
        'etcdctl make-mirror --once --checkpoint=app.json --prefix=/app/ --dest-prefix=/copy/ standby.example.com:2379',
      ],
    ],
    groups: {
      [COMMON]: 'prefix destPrefix noDestPrefix once checkpoint resync',
      'Connection to the destination': 'destCacert destCert destKey destUser destPassword destInsecureTransport',
      ...guardGroups('rev maxTxnOps'),
    },
  },
  compaction: {
    purpose: 'Remove the history of all keys before a revision.',
    examples: [
      ['Remove the history before revision 1234', 'etcdctl compaction 1234'],
      ['Keep only the last 1,000 revisions', 'etcdctl compaction --latest --keep=1000'],
    ],
  },
  'lease grant': { examples: [['Create a lease that lasts 60 seconds', 'etcdctl lease grant 60']] },
  'lease keep-alive': {
    examples: [
      ['Keep a lease alive until you press Ctrl-C', `etcdctl lease keep-alive ${LEASE}`],
      ['Renew it once', `etcdctl lease keep-alive ${LEASE} --once`],
    ],
  },
  'lease list': { examples: [['Print the ID of each lease', 'etcdctl lease list']] },
  'lease revoke': { examples: [['End a lease now', `etcdctl lease revoke ${LEASE}`]] },
  'lease timetolive': {
    examples: [['See when a lease ends, and which keys end with it', `etcdctl lease timetolive ${LEASE} --keys`]],
  },
  lock: {
    examples: [
      ['Run a script on only one host at a time', 'etcdctl lock migration -- ./migrate.sh'],
      ['Hold a lock until you press Ctrl-C', 'etcdctl lock migration --ttl=30'],
      ['Skip a job if another host is running it', 'etcdctl lock nightly --no-wait -- ./job.sh'],
    ],
  },
  elect: {
    examples: [
      ['Become a candidate, and wait until you lead', 'etcdctl elect scheduler node1'],
      ['Print each new leader', 'etcdctl elect --listen scheduler'],
    ],
  },
};
