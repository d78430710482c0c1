/** The flags that Go lacks and that no row has, by the reason why they need no row. */

/** Returns each flag for each command, such as `du --depth`. Commands are separated by commas. */
const of = (commands: string, flags: string): string[] =>
  commands.split(', ').flatMap((command) => flags.split(' ').map((flag) => `${command} --${flag}`.trim()));

export const FLAGS_WITHOUT_ROW: Readonly<Record<string, readonly string[]>> = {
  'chooses the connection before the command begins; test/integration/cli has its faults': [
    ...of('', 'context only-endpoints kube-pod kube-context kubeconfig metrics-urls local local-member local-root'),
  ],
  'changes only how the data is decoded, grouped or printed': [
    ...of('du, snapshot du', 'by delimiter all depth'),
    ...of('ls, snapshot ls', 'by delimiter tree depth'),
    ...of('grep, snapshot grep', 'fixed-strings ignore-case word-regexp files-with-matches files-without-match'),
    ...of('grep, snapshot grep', 'count raw encryption-config'),
    ...of('top', 'by group-by depth delimiter'),
    ...of('get, snapshot get', 'manifest field-managers kubernetes-version raw'),
    ...of('history, snapshot history', 'diff keys-only managers'),
    ...of('export, get, history, watch, snapshot diff, snapshot get, snapshot history', 'decode encryption-config'),
    ...of('cp, doctor, import, make-mirror, mv, put, rollback, top', 'encryption-config'),
    ...of('import, rollback', 'diff'),
    ...of('watch', 'only debounce'),
    ...of('doctor', 'verbose'),
    ...of('defrag, doctor, endpoint health, snapshot save, snapshot verify', 'quiet'),
    ...of('endpoint status', 'columns'),
    ...of('version', 'build'),
  ],
  'selects other keys or revisions for the requests that a row already sends': [
    ...of('du, export, ls, top', 'prefix rev consistency'),
    ...of('du, get, history, top', 'namespace kind'),
    ...of('grep', 'prefix rev'),
    ...of('history', 'limit rev'),
    ...of('rollback, watch', 'from-key'),
    ...of('compaction, alarm resolve', 'keep'),
  ],
  'reads as the rows of export, history and watch do, and changes nothing': [
    ...of('export', 'compare-context compare-endpoints'),
    ...of('du', 'history'),
    ...of('top', 'for'),
    ...of('doctor', 'objects'),
  ],
  'decides by the content of the keys, in any state; test/integration/scenarios/write-back-guards.gate.test.ts has the guards':
    [...of('import, rollback', 'expired-leases include-locks')],
  'decides by the content of the keys, in any state; test/unit/cli/commands/edits/object-guards.gate.test.ts has the guards':
    of(
      'cp, import, make-mirror, mv, rollback',
      'allow-partial-names allow-volume-deletion allow-terminating allow-unreadable',
    ),
  'lifts a guard that only the content of the keys raises; test/unit/cli/commands/edits/object-guards.gate.test.ts has the guard':
    of('cp, import, make-mirror, mv', 'allow-misplaced'),
  'leaves out steps of a row, or moves a threshold': [
    ...of('alarm resolve, defrag', 'max-usage'),
    ...of('doctor', 'strict skip'),
    ...of('member replace', 'dry-run'),
    ...of('lock', 'no-wait'),
    ...of('import', 'exit-code'),
    ...of('snapshot save', 'keep-within keep-daily keep-weekly keep-monthly min-free skip-existing'),
    ...of('del, rollback', 'min-free'),
    ...of('du, grep, history, ls', 'timeout'),
  ],
  'is the default of the row with --cluster': of('defrag', 'move-leader'),
  'removes keys of the destination on purpose, which the row forbids; test/unit/operations/mirror has its faults': of(
    'make-mirror',
    'resync',
  ),
  'is among the arguments that its row computes': of('salvage', 'output to-rev'),
  'belongs to a command that has a reason to have no row': [
    ...of('browse', 'delimiter prefix rev encryption-config'),
    ...of('edit', 'dry-run'),
  ],
  'concerns only local files, so no state of a cluster affects it': [
    ...of('backup', 'backup-dir backup-wal-dir data-dir timeout wal-dir with-v3'),
    ...of('import', 'flatten'),
    ...of('snapshot save', 'encrypt'),
    ...of('snapshot list', 'keep-last keep-within keep-daily keep-weekly keep-monthly'),
    ...of('hashkv, rollback, salvage, sandbox, top', 'identity'),
    ...of('snapshot browse, snapshot diff, snapshot du, snapshot get, snapshot history, snapshot list', 'identity'),
    ...of('snapshot ls, snapshot restore, snapshot save, snapshot status, snapshot verify', 'identity'),
    ...of('rollback, top, snapshot browse, snapshot diff, snapshot du', 'skip-hash-check'),
    ...of('hashkv, snapshot get, snapshot history, snapshot ls', 'skip-hash-check'),
    ...of('top', 'snapshot'),
    ...of('doctor', 'log'),
    ...of('defrag', 'data-dir'),
    ...of('snapshot browse, snapshot du, snapshot history, snapshot ls', 'prefix rev timeout'),
    ...of('snapshot browse', 'delimiter encryption-config'),
    ...of('snapshot diff', 'prefix exit-code timeout'),
    ...of('snapshot du', 'consistency history namespace kind'),
    ...of('snapshot get', 'order sort-by limit from-key rev keys-only count-only print-value-only glob must-exist'),
    ...of('snapshot get', 'min-create-rev max-create-rev min-mod-rev max-mod-rev namespace kind timeout'),
    ...of('snapshot grep', 'identity skip-hash-check prefix rev timeout'),
    ...of('snapshot history', 'limit namespace kind'),
    ...of('snapshot ls', 'consistency glob'),
    ...of('snapshot restore', 'peer yes'),
    ...of('snapshot verify', 'accept-encrypted strict timeout'),
    ...of('check v2store, compact, inspect, salvage, wal', 'wal-dir'),
    ...of('compact', 'dry-run quota-backend-bytes force timeout'),
    ...of('inspect', 'upgrade-to definition timeout'),
    ...of('salvage', 'base all-entries disable-auth timeout'),
    ...of('wal', 'prefix from-index to-index'),
  ],
  'is a setting of a context; test/integration/cli/contexts has its faults': [
    ...of('context add', 'insecure-transport insecure-discovery insecure-skip-tls-verify cert key cacert'),
    ...of('context add', 'auth-jwt-token user password discovery-srv discovery-srv-name metrics-urls'),
    ...of('context add', 'kube-pod kube-context kubeconfig local local-member local-root'),
    ...of('context add', 'from direct discover fetch-certificates fetch-image protected'),
    ...of('context show', 'context'),
  ],
  'configures a new cluster of its own': [
    ...of(
      'sandbox',
      'size port data flatten from-prefix to-prefix allow-partial-names data-dir auth tls client-cert-auth',
    ),
    ...of('sandbox', 'tls-ca tls-cert tls-key tls-client-cert tls-client-key'),
  ],
};
