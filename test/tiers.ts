/**
 * When each test file runs, and what it may take of the machine. A path that ends with a slash stands for a folder.
 * Each file below test/integration needs a tier. Any other file that no tier lists runs only in the full run.
 */
const inFolder = (folder: string, ...names: string[]): string[] =>
  names.map((name) => `test/${folder}/${name}.test.ts`);

export const isListed = (paths: readonly string[], file: string): boolean =>
  paths.some((path) => (path.endsWith('/') ? file.startsWith(path) : file === path));

/** These files run twice: on our server in `npm test` or among the heavy files, and on real etcd in the full run. */
export const SCENARIOS = 'test/integration/scenarios/';

/**
 * The files of `npm test`, unless they are heavy. They need nothing but the Node build: no real etcd, and no network.
 */
export const QUICK = [
  'test/unit/',
  SCENARIOS,
  'test/integration/server/embed/',
  ...inFolder('integration/cli', 'commands/command-timeout', 'contexts/clusters', 'core-commands'),
  ...inFolder('integration/package/examples', 'node-test', 'test-clusters', 'use-cluster', 'vitest'),
];

/**
 * A heavy file needs no more than a file of `npm test`, but takes a second of CPU time or more. `npm run test:heavy`
 * runs these files, and so does the gate, apart from `HEAVIEST`.
 */
export const isHeavy = (file: string): boolean => file.endsWith('.heavy.test.ts');

/** The heavy files for which the gate has no time. Files that guard against a loss of data do not belong here. */
export const HEAVIEST = [
  ...inFolder('unit', 'base/large-limits.heavy', 'damaged-input.property.heavy', 'library/silence.heavy'),
  ...inFolder('unit', 'cli/commands/offline/failing-closes.heavy', 'operations/backup/months.heavy'),
  ...inFolder('integration/cli/commands', 'broken-output.heavy'),
  ...inFolder('integration/scenarios', 'usage.heavy', 'watch-flags.heavy'),
  ...inFolder('integration/server/embed', 'forgotten-stop.heavy', 'leftovers.isolated.heavy', 'sandbox.heavy'),
  ...inFolder('integration/server/process', 'http.heavy', 'manifest.heavy'),
];

/**
 * Which worker a quick or heavy file gets. The mark stands before `.heavy`, if the name has both.
 *
 * - `*.isolated.test.ts` replaces or measures what belongs to the whole process, and so has a process of its own.
 * - `*.timers.test.ts` fakes timers. It shares a worker only with other such files, and must open no real connection,
 *   because a socket that is still closing would start the fake timers of the next file.
 */
export function workerOf(file: string): 'isolated' | 'timers' | 'shared' {
  if (/\.isolated(\.heavy)?\.test\.ts$/.test(file)) return 'isolated';
  return /\.timers(\.heavy)?\.test\.ts$/.test(file) ? 'timers' : 'shared';
}

/**
 * The files that the gate runs after `npm test` and the heavy files. The gate has a time limit, so a file belongs here only
 * if it guards data, compares our output with Go's, or is the one quick test of something that every user meets.
 */
export const GATE = [
  // The output of Go's tools.
  ...inFolder('parity', 'auth', 'connection', 'coverage', 'endpoint', 'kv', 'lease', 'maintenance', 'member'),
  ...inFolder('parity', 'runbook', 'txn', 'unattended', 'utility', 'watch'),
  ...inFolder('parity/v2', 'host', 'keys'),

  // The server keeps what it has acknowledged.
  ...inFolder('slow/crash', 'crash', 'event-history'),
  ...inFolder('slow/storage', 'bbolt/freelist', 'bbolt/updater', 'wal/crash', 'wal/damage'),
  ...inFolder('slow/server', 'mvcc/model', 'raft/sim/sim'),
  ...inFolder('integration/server/beside-etcd', 'data-dir-swap'),

  // The commands lose no data.
  ...inFolder('matrix', 'coverage', 'files', 'members', 'reads', 'writes'),
  ...inFolder('integration/offline/files', 'backup-series', 'database', 'restore', 'supervised', 'wal'),
  ...inFolder('integration/offline/rescue', 'compact', 'rescue', 'verdicts'),
  ...inFolder(
    'integration/operations',
    'backup/age',
    'backup/rotation',
    'past/compacted-revision',
    'recovery/recovery',
    'releases/etcd-3.3',
  ),
  ...inFolder('integration/operations/undo', 'save-first'),
  ...inFolder('integration/client/calls', 'txn-revisions'),
  ...inFolder('integration/cli', 'aliases/aliases', 'targets/first-day', 'targets/named', 'targets/pairs'),
  ...inFolder('slow/cli', 'edit-judge'),

  // A health check gives no false "ok".
  ...inFolder('integration/cli/health', 'judge', 'reboot'),

  // No fix of `doctor` gives up the newest data.
  ...inFolder('slow/doctor/histories', 'cases'),

  // The incidents of `GATE_INCIDENTS`.
  ...inFolder('integration/operations/doctor/incidents', 'certificates', 'joining', 'no-service', 'node', 'separate'),

  // The manual and the npm package.
  ...inFolder('integration/package', 'examples/pages', 'install/package', 'start-up', 'tour'),

  // The standalone executable in a container.
  ...inFolder('integration/package/standalone', 'container'),
];

/** The files below test/integration that run only in the full run. A folder is not listed, as it would hide a new file. */
export const FULL_ONLY = [
  ...inFolder(
    'integration/cli',
    'json-reference',
    'kubernetes',
    'new-supervisor',
    'nohup',
    'old-layout',
    'pasted-text',
    'unfinished',
  ),
  ...inFolder('integration/cli/browser', 'browse', 'changes'),
  ...inFolder('integration/cli/certificates', 'servers', 'verdicts'),
  ...inFolder(
    'integration/cli/commands',
    'check',
    'completion',
    'edits',
    'field-managers',
    'hints',
    'limited-user',
    'lock-process',
    'lock-timeout',
    'make-mirror',
    'mirror-checkpoint',
    'one-cluster',
    'powershell',
    'printed-hints',
    'put-ttl',
    'quiet',
    'readers',
    'script-input',
    'shells',
    'stdin',
    'yaml-readers',
  ),
  ...inFolder('integration/cli/contexts', 'real', 'wrappers'),
  ...inFolder('integration/cli/kubectl', 'fetch-certificates', 'route'),
  ...inFolder('integration/cli/limits', 'inputs', 'lost-backlog', 'small-disk'),
  ...inFolder('integration/cli/local', 'local', 'real-layouts'),
  ...inFolder('integration/cli/scripts', 'pipes', 'requested-features'),
  ...inFolder('integration/client/calls', 'calls', 'concurrency', 'go-concurrency', 'watch'),
  ...inFolder('integration/client/dialing', 'ways'),
  ...inFolder('integration/client/library', 'authorities', 'grpc-proxy', 'identity'),
  ...inFolder('integration/client/streams', 'ends', 'two-holders'),
  ...inFolder('integration/client/streams/bad-days', 'judge'),
  ...inFolder(
    'integration/offline/files',
    'fuzz',
    'hashkv',
    'migrate',
    'offline-large',
    'offline-status',
    'offline',
    'runbook',
    'snapshot-matrix',
  ),
  ...inFolder('integration/offline/rescue', 'database-ahead', 'migrated', 'previous-commit', 'unfinished'),
  ...inFolder('integration/operations/auth', 'lost-password'),
  ...inFolder('integration/operations/backup', 'restic'),
  ...inFolder('integration/operations/doctor', 'client-needs', 'faults', 'layouts', 'node-files', 'objects'),
  ...inFolder('integration/operations/doctor/healthy', 'states'),
  ...inFolder(
    'integration/operations/doctor/incidents',
    'capacity',
    'container',
    'cpu',
    'edits',
    'failures',
    'file-systems',
    'gateway',
    'logged',
    'membership',
    'mistakes',
    'objects',
    'other-cluster',
    'other-data',
    'peer-urls',
    'resources',
    'warnings',
    'whole-way',
  ),
  ...inFolder('integration/operations/maintenance', 'alarm-resolve', 'defrag'),
  ...inFolder('integration/operations/members', 'blocked-change', 'replace'),
  ...inFolder('integration/operations/past', 'choices', 'mass-undo', 'restored-source', 'same-answers'),
  ...inFolder('integration/operations/proxies', 'readers'),
  ...inFolder('integration/operations/recovery', 'old-data'),
  ...inFolder('integration/operations/releases', 'dumps', 'v2-keys'),
  ...inFolder('integration/operations/undo', 'hints', 'model', 'namespace', 'space'),
  ...inFolder('integration/operations/upgrade', 'certificates', 'rolling', 'settings'),
  ...inFolder('integration/package', 'debug', 'generated', 'man-pages'),
  ...inFolder('integration/package/examples', 'project', 'v2-keys'),
  ...inFolder('integration/package/install', 'git', 'matrix', 'pages'),
  ...inFolder('integration/package/platforms', 'emulated', 'macos-file'),
  ...inFolder(
    'integration/package/standalone',
    'alone',
    'bytes.property',
    'connections',
    'empty-root-clients',
    'empty-root',
    'foreign-roots',
    'hosts',
    'large',
    'machine',
    'ordinary-system',
    'pack',
    'processors',
    'release',
    'runtime-parts',
    'same-results',
    'server',
    'start-code',
    'work',
  ),
  ...inFolder('integration/server/beside-etcd', 'auth', 'gateway', 'members', 'requests', 'zero-flags'),
  ...inFolder('integration/server/process', 'broken-peers', 'life-cycle', 'metrics', 'removal'),
];

/** Throws if a file below test/integration has no tier, so that no new file stays out of the gate unnoticed. */
export function requireTiers(files: readonly string[]): void {
  const listed = [...QUICK, ...GATE, ...FULL_ONLY];
  const hasTier = (file: string): boolean => isHeavy(file) || isListed(listed, file);
  const missing = files.filter((file) => file.startsWith('test/integration/') && !hasTier(file));
  if (missing.length === 0) return;
  throw new Error(`no tier for ${missing.join(', ')}. Add each file to QUICK, GATE or FULL_ONLY in test/tiers.ts`);
}

/** The causes of the incidents that `doctor` has to cure in the gate. */
export const GATE_INCIDENTS = [
  'an expired client certificate of the API server',
  'a peer certificate of another authority, from outside',
  'a second voter that never started',
  'a database that a power failure has left older than the last snapshot',
  'a new member with the old data of another cluster',
  'a leftover --force-new-cluster',
  'a second manifest',
  'three restored clusters with equal IDs',
];

/** In the gate, the matrix runs a command only in these states, which are the most likely to cost data. */
export const GATE_STATES = ['healthy', 'member cut off', 'restored, and past the old revision', 'full disk'] as const;

/** The gate adds these states for a command that changes a cluster or a file. Each cell starts several processes. */
export const GATE_STATES_OF_WRITERS = ['killed midway, run again', 'twice at once'] as const;

/** The files of the full run that depend on the machine's speed. Each takes the whole budget of servers. */
export const ALONE = [
  // A plain `doctor` judges the speed of the disk and the members.
  'test/integration/operations/doctor/healthy/',
  // `doctor` times the answers of a member that the test pauses.
  'test/integration/operations/doctor/incidents/cpu.test.ts',
  // Leases have to outlast the restarts of members, which take many times as long on a busy machine.
  'test/integration/client/streams/',
];

/** Servers mostly wait for elections and timeouts, so the budget has many more servers than the machine has cores. */
export const SERVERS_PER_CORE = 15;

/** How many servers a file takes from the budget for each of its tests that run at the same time. */
export function serversOf(file: string): number {
  // A real node with Kubernetes keeps two cores busy.
  if (isListed([...ALONE, 'test/real-node/'], file)) return Infinity;
  // An incident restarts members and runs `doctor` many times. With ten at once, healthy members miss its timeouts.
  if (isListed(['test/integration/operations/doctor/incidents/', 'test/slow/doctor/'], file)) return 7;
  // A parity case has one cluster for Go's tool, and another cluster for ours.
  return file.startsWith('test/parity/') ? 6 : 3;
}
