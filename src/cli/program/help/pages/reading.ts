/** The commands that read keys, from a cluster or from a snapshot. */
import { chain, group, pipeline } from '../../../../base/advice/printed-chain.ts';
import { COMMON, type FlagGroups, type HelpPages, RARE } from './page.ts';

const OF_FILES = 'identity skipHashCheck timeout';

const getGroups = (rare: string): FlagGroups => ({
  [COMMON]: 'prefix keysOnly printValueOnly countOnly limit rev glob fromKey mustExist raw',
  'Kubernetes objects': 'decode namespace kind encryptionConfig manifest fieldManagers kubernetesVersion',
  'Sorting and filtering': 'sortBy order minCreateRev maxCreateRev minModRev maxModRev',
  [RARE]: rare,
});

const duGroups = (rare: string): FlagGroups => ({
  [COMMON]: 'depth by all history rev',
  'Kubernetes objects': 'namespace kind',
  [RARE]: `delimiter consistency prefix ${rare}`,
});

const grepGroups = (rare: string): FlagGroups => ({
  [COMMON]: 'fixedStrings ignoreCase wordRegexp filesWithMatches filesWithoutMatch count rev',
  'Kubernetes objects': 'encryptionConfig raw',
  [RARE]: `prefix ${rare}`,
});

const historyGroups = (rare: string): FlagGroups => ({
  [COMMON]: 'prefix diff limit rev keysOnly',
  'Kubernetes objects': 'namespace kind decode managers encryptionConfig',
  [RARE]: rare,
});

const GREP_CAVEAT =
  'The exit code is 0 if a key was selected, and 8 if every value was searched and no key was selected.';
const GREP_DETAILS = [
  'The pattern has the syntax of RE2, and is tried on each line of a value. A Kubernetes object is searched as lines of the form "field.path: value", and the data of a Secret is decoded first.',
  'A match in a Secret shows only the key and the field. A match in a binary value shows only the key.',
];
const SHARED_LEVELS = 'Without a prefix, the command skips the levels that all keys share.';
const BROWSE_KEYS = 'Press ? for the keyboard shortcuts, and q to quit.';
const LS_DETAILS = ['Keys that have another delimiter after the prefix are grouped into one entry, like a folder.'];

export const readingPages: HelpPages = {
  get: {
    examples: [
      ['Read one key', 'etcdctl get /app/config'],
      ['Print only its value', 'etcdctl get /app/config --print-value-only'],
      ['Read all keys below /app/', 'etcdctl get /app/ --prefix'],
      ['List all keys of the cluster', "etcdctl get '' --prefix --keys-only"],
      ['See the revisions and the lease of a key', 'etcdctl get /app/config -w json'],
      ['Read the keys that match a pattern', "etcdctl get '/services/*/port' --glob"],
      ['Read Kubernetes objects as YAML', 'etcdctl get --namespace shop --kind deployments,services --decode'],
      ['Search the values instead', 'etcdctl grep -F db1 /app/'],
    ],
    groups: getGroups('consistency stream'),
  },
  'snapshot get': {
    purpose: 'Read keys from a snapshot or a data directory, without a server.',
    examples: [
      ['Read all keys below /app/', 'etcdutl snapshot get monday.db /app/ --prefix'],
      [
        'Restore one Kubernetes object',
        pipeline(
          'etcdutl snapshot get monday.db /registry/secrets/shop/db --manifest',
          'kubectl create --field-manager=etcdctl-restore -f -',
        ),
      ],
      [
        'Restore a deleted namespace',
        pipeline(
          'etcdutl snapshot get monday.db --namespace shop --manifest',
          group(
            chain(
              'kubectl create namespace shop --dry-run=server',
              'kubectl apply --server-side --force-conflicts --field-manager=etcdctl-restore -f -',
            ),
          ),
        ),
      ],
      [
        'Then give the fields back to their managers',
        pipeline('etcdutl snapshot get monday.db --namespace shop --field-managers', 'sh'),
      ],
    ],
    groups: getGroups(OF_FILES),
    caveat:
      'The examples with kubectl need Kubernetes 1.22 or later. For an older cluster, follow the steps that --manifest prints.',
    details: ['Before Kubernetes 1.21, restore a single object with a plain "kubectl create -f -".'],
  },
  ls: {
    purpose: 'List the keys below a prefix, one level at a time or as a tree.',
    examples: [
      ['List one level, as in a folder', 'etcdctl ls /app/'],
      ['Show two levels as a tree', 'etcdctl ls /registry/ --tree --depth=2'],
      ['List the Kubernetes namespaces', 'etcdctl ls --by=namespace -w table'],
      ['List the keys that match a pattern', "etcdctl ls '/registry/*/shop/*' --glob"],
    ],
    details: LS_DETAILS,
  },
  'snapshot ls': {
    purpose: 'List the keys below a prefix in a snapshot or a data directory.',
    examples: [
      ['List one level, as in a folder', 'etcdctl snapshot ls backup.db /registry/'],
      ['List every key below /app/', 'etcdctl snapshot ls backup.db /app/ --recursive'],
    ],
    groups: { [COMMON]: 'recursive tree depth glob by rev', [RARE]: `delimiter consistency prefix ${OF_FILES}` },
    details: LS_DETAILS,
  },
  grep: {
    purpose: 'Search the values of all keys, or of the keys below a prefix.',
    examples: [
      ['Find a regular expression below /app/', "etcdctl grep 'db[0-9]' /app/"],
      ['Find the Kubernetes objects that mention an address', 'etcdctl grep -F --word-regexp 10.96.0.17 /registry/'],
      ['List the objects that are stored in an old version', "etcdctl grep -l '^apiVersion: .*v1beta1' /registry/"],
      [
        'List the Secrets that are not encrypted with key2',
        "etcdctl grep -L --raw '^k8s:enc:aescbc:v1:key2:' /registry/secrets/",
      ],
      ['List the keys whose values lack a word', 'etcdctl grep -L https /app/'],
    ],
    groups: grepGroups('timeout'),
    caveat: GREP_CAVEAT,
    details: GREP_DETAILS,
  },
  'snapshot grep': {
    purpose: 'Search the values in a snapshot or a data directory.',
    examples: [
      ['Find a regular expression in all values', "etcdctl snapshot grep backup.db 'db[0-9]'"],
      ['List the keys whose values lack a word', 'etcdctl snapshot grep backup.db -L https /app/'],
    ],
    groups: grepGroups(OF_FILES),
    caveat: GREP_CAVEAT,
    details: GREP_DETAILS,
  },
  du: {
    purpose: 'Show which keys take the most space, by prefix, namespace or kind.',
    examples: [
      ['Show the largest prefixes', 'etcdctl du'],
      ['Show the largest Kubernetes namespaces', 'etcdctl du /registry/ --by=namespace'],
      ['Count only Secrets', 'etcdctl du --kind=secrets'],
      ['Include old revisions, and show two levels', 'etcdctl du --history --depth=2'],
    ],
    groups: duGroups('timeout'),
    details: [`The keys are read from a follower in pages, all at one revision. ${SHARED_LEVELS}`],
  },
  'snapshot du': {
    purpose: 'Show the number and size of the keys in a snapshot or a data directory.',
    examples: [['Show the size of each prefix below /registry/', 'etcdctl snapshot du backup.db /registry/']],
    groups: duGroups(OF_FILES),
    caveat: 'Old revisions of keys are counted only with --history.',
    details: [
      'With --history, --by=namespace or --by=kind, the largest groups come first. On a terminal and without a prefix, the command skips the levels that all keys share.',
    ],
  },
  top: {
    purpose: 'Show the largest keys, or the keys and clients with the most writes.',
    examples: [
      ['Show the largest keys', 'etcdctl top'],
      ['Show the 20 keys that have changed most often', 'etcdctl top /registry/ --by=versions --limit=20'],
      ['Count the writes since the last compaction', 'etcdctl top --by=writes'],
      ['Count the writes of the next 30 seconds', 'etcdctl top --by=writes --for=30s --group-by=manager,kind'],
      ['Count the written bytes in a backup', 'etcdctl top --by=written-bytes --snapshot=backup.db'],
    ],
    groups: {
      [COMMON]: 'by limit snapshot',
      'Counting writes': 'for rev groupBy depth delimiter',
      'Kubernetes objects': 'namespace kind encryptionConfig',
      [RARE]: 'consistency prefix identity skipHashCheck',
    },
    details: [
      'The keys are read from a follower in small pages, all at one revision.',
      'Both puts and deletions count as writes. By default, they are grouped by prefix and by the field manager of Kubernetes objects.',
    ],
  },
  history: {
    purpose: 'Show the versions and deletions of a key or a prefix, the newest first.',
    examples: [
      ['Show what each version of a key has changed', 'etcdctl history /app/config --diff'],
      ['Show the last 20 changes below /app/', 'etcdctl history /app/ --prefix --limit 20'],
      [
        'List the changes of some Deployments since revision 5000',
        'etcdctl history --namespace=shop --kind=deploy --keys-only --rev=5000',
      ],
    ],
    groups: historyGroups('timeout'),
    caveat: 'The history ends at the last compaction. To restore an earlier state, use rollback.',
    details: [
      'For a Kubernetes object, the output names the field manager of each change. To get that name in plain text in a pipe or a file, add --managers.',
    ],
  },
  'snapshot history': {
    purpose: 'Show the versions and deletions of keys in a snapshot, the newest first.',
    examples: [
      ['Show what each version of a key has changed', 'etcdctl snapshot history backup.db /app/config --diff'],
    ],
    groups: historyGroups(OF_FILES),
  },
  browse: {
    purpose: 'Browse keys, history, live changes and members in the terminal, without changing anything.',
    examples: [
      ['Browse all keys', 'etcdctl browse'],
      ['Start at a prefix', 'etcdctl browse /registry/'],
      ['Browse an earlier state', 'etcdctl browse --rev=1200 /app/'],
    ],
    caveat: BROWSE_KEYS,
    details: [SHARED_LEVELS],
  },
  'snapshot browse': {
    purpose: 'Browse a snapshot or a data directory in the terminal, without changing it.',
    examples: [
      ['Browse a backup', 'etcdctl snapshot browse backup.db'],
      ['Browse the data of a stopped member', 'etcdctl snapshot browse /var/lib/etcd /registry/'],
    ],
    caveat: BROWSE_KEYS,
    details: [SHARED_LEVELS],
  },
  watch: {
    examples: [
      ['Print each change below /app/', 'etcdctl watch /app/ --prefix'],
      ['Run a command after each change of a key', 'etcdctl watch /app/config -- systemctl reload app'],
      [
        'Run it at the start, and then once for each burst of changes',
        'etcdctl watch /app/ --prefix --initial --debounce=1s -- systemctl reload app',
      ],
      ['Wait up to a minute until a key exists', 'etcdctl watch /app/migrated --until=exists --timeout=1m'],
    ],
    groups: {
      [COMMON]: 'prefix initial prevKv only rev debounce',
      'Waiting for a key': 'until timeout',
      'Kubernetes objects': 'decode encryptionConfig',
      [RARE]: 'fromKey interactive progressNotify',
    },
    caveat:
      'The command after -- gets the event in ETCD_WATCH_EVENT_TYPE, ETCD_WATCH_KEY and ETCD_WATCH_VALUE. Each of these variables includes double quotes around its text.',
    details: [
      'The command also gets ETCD_WATCH_REVISION. That revision belongs to a whole batch of events, and may be ahead of the event. Do not resume a watch from it: use --initial instead.',
      'With --debounce, the variables describe the last event of the burst.',
    ],
  },
  export: {
    purpose: 'Write all keys, or the keys below a prefix, to stdout in a form that import reads.',
    examples: [
      ['Save keys with their leases, as JSON Lines', 'etcdctl export /app/ >keys.jsonl'],
      ['Save settings as YAML, to keep them in git', 'etcdctl export /shop/ -w yaml >shop.yaml'],
      [
        'Read Kubernetes objects as they were at a revision',
        'etcdctl export /registry/configmaps/ --decode --rev=1200',
      ],
      ['List the keys that differ in another cluster', 'etcdctl export /app/ --compare-context=staging'],
    ],
    caveat: 'A file that was written with --decode cannot be imported.',
    details: [
      "All keys are read at one revision. JSON Lines includes the remaining time of each key's lease. YAML leaves out the keys that have a lease.",
      'A comparison prints + for a key that only the other cluster has, - for a key that it lacks, and ~ for a different value. Differences give the exit code 8. The exit code is 0 only if two different clusters were read, and their keys and values are equal.',
    ],
  },
};
