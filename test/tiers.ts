/**
 * When each test file runs, and what it may take of the machine. A path that ends with a slash stands for a folder.
 * A file that no tier lists runs only in the full run.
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
 * runs these files, and so does the gate.
 */
export const isHeavy = (file: string): boolean => file.endsWith('.heavy.test.ts');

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
  ...inFolder('parity', 'runbook', 'txn', 'unattended', 'user', 'utility', 'watch'),
  ...inFolder('parity/v2', 'host', 'keys'),

  // The server keeps what it has acknowledged.
  ...inFolder('slow/crash', 'crash', 'disk-faults', 'event-history'),
  ...inFolder('slow/storage', 'bbolt/freelist', 'bbolt/updater', 'wal/crash', 'wal/damage'),
  ...inFolder('slow/server', 'mvcc/model', 'raft/sim/sim'),
  ...inFolder('slow/sim', 'life'),
  ...inFolder('integration/server/beside-etcd', 'data-dir-swap'),

  // The commands lose no data.
  ...inFolder('matrix', 'coverage', 'files', 'members', 'reads', 'writes'),
  ...inFolder('integration/offline/files', 'backup-series', 'database', 'restore', 'supervised', 'wal'),
  ...inFolder('integration/offline/rescue', 'compact', 'rescue', 'verdicts'),
  ...inFolder(
    'integration/operations',
    'backup/rotation',
    'past/choices',
    'past/compacted-revision',
    'recovery/recovery',
    'releases/etcd-3.3',
  ),
  ...inFolder('integration/operations/undo', 'save-first'),
  ...inFolder('integration/cli', 'aliases/aliases', 'targets/first-day', 'targets/named', 'targets/pairs'),
  ...inFolder('slow/cli', 'edit-judge'),

  // A health check gives no false "ok".
  ...inFolder('integration/cli/health', 'judge'),

  // The incidents of `GATE_INCIDENTS`.
  ...inFolder('integration/operations/doctor/incidents', 'certificates', 'joining', 'no-service', 'node', 'separate'),

  // The manual and the npm package.
  ...inFolder('integration/package', 'examples/pages', 'install/package', 'start-up', 'tour'),

  // Containers, shares and other hosts.
  ...inFolder('integration/package/standalone', 'container', 'hosts'),
];

/** The causes of the incidents that `doctor` has to cure in the gate. */
export const GATE_INCIDENTS = [
  'an expired client certificate of the API server',
  'a peer certificate of another authority, from outside',
  'a second voter that never started',
  'a member that was wiped but not removed',
  'a database that a power failure has left older than the last snapshot',
  'a new member with the old data of another cluster',
  'a leftover --force-new-cluster',
  'a second manifest',
  'three restored clusters with equal IDs',
  'a member that --force-new-cluster has split from two others',
];

/** In the gate, the matrix runs a command that uses a cluster only in these states, which are the most likely to cost data. */
export const GATE_STATES = [
  'healthy',
  'member cut off',
  'restored, and past the old revision',
  'killed midway, run again',
  'twice at once',
  'full disk',
] as const;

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
  // A parity case has one cluster for Go's tool, and another cluster for ours.
  return file.startsWith('test/parity/') ? 6 : 3;
}
