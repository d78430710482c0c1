/**
 * The files that the gate runs after `npm test`. A file that is not listed here runs only in the full run. The gate has a
 * time limit, so a file belongs here only if it guards data, compares our output with Go's, or is the one quick test of
 * something that every user meets.
 */
const inFolder = (folder: string, ...names: string[]): string[] =>
  names.map((name) => `test/${folder}/${name}.test.ts`);

export const GATE = [
  // The output of Go's tools.
  ...inFolder('parity', 'auth', 'connection', 'coverage', 'endpoint', 'kv', 'lease', 'maintenance', 'member'),
  ...inFolder('parity', 'runbook', 'terminal', 'txn', 'unattended', 'user', 'utility', 'watch'),
  ...inFolder('parity/v2', 'host', 'keys'),

  // The server keeps what it has acknowledged.
  ...inFolder('slow/crash', 'crash', 'disk-faults', 'event-history'),
  ...inFolder('slow/storage', 'bbolt/freelist', 'bbolt/updater', 'wal/crash', 'wal/damage'),
  ...inFolder('slow/server', 'member/chaos', 'mvcc/model', 'raft/sim/sim'),
  ...inFolder('slow/sim', 'life'),
  ...inFolder('integration/server/beside-etcd', 'data-dir-swap'),

  // The commands lose no data.
  ...inFolder('matrix', 'coverage', 'files', 'members', 'reads', 'writes'),
  ...inFolder('integration/offline/files', 'backup-series', 'database', 'restore', 'supervised', 'wal'),
  ...inFolder('integration/offline/rescue', 'compact', 'rescue'),
  ...inFolder(
    'integration/operations',
    'past/choices',
    'past/compacted-revision',
    'recovery/recovery',
    'releases/etcd-3.3',
  ),
  ...inFolder('integration/operations/undo', 'save-first'),
  ...inFolder('integration/cli', 'aliases/aliases', 'targets/first-day', 'targets/named', 'targets/pairs'),
  ...inFolder('slow/cli', 'edit-judge'),

  // The incidents that are marked `isInGate`.
  ...inFolder('integration/operations/doctor/incidents', 'certificates', 'joining', 'no-service', 'node', 'separate'),

  // The manual and the npm package.
  ...inFolder('integration/package', 'examples/pages', 'install/package'),
];
