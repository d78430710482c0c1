// @ts-check
// Which module of src/ may import which, and who may use which package: rules for dependency-cruiser.
// docs/internals/architecture.md describes the modules, and docs/internals/dependencies.md the packages.

/** The folders of src/ that only group modules. Each other folder is a module. */
const groups = {
  ecosystem: ['distributions', 'kubernetes', 'shell', 'upgrade'],
  host: ['machine', 'etcd-log'],
  offline: ['snapshot', 'rescue'],
  server: ['process', 'api', 'peer', 'member', 'mvcc', 'lease', 'auth', 'backend', 'raft', 'metrics', 'pki'],
  storage: ['bbolt', 'wal', 'schema'],
  protocol: ['grpc', 'wire'],
};

/** @type {(module: string) => string} */
const folderOf = (module) => {
  const group = Object.entries(groups).find(([, modules]) => modules.includes(module))?.[0];
  return group === undefined ? module : `${group}/${module}`;
};

/** @type {(modules: string[]) => string} */
const within = (modules) => `^src/(${modules.map(folderOf).join('|')})/`;

/** The modules that each module may import, in addition to itself and `base`. */
const mayUse = {
  base: [],
  metrics: [],
  wire: [],
  grpc: [],
  client: ['grpc', 'wire'],
  cli: [
    'rescue',
    'client',
    'wire',
    'snapshot',
    'grpc',
    'distributions',
    'embed',
    'etcd-log',
    'kubernetes',
    'machine',
    'operations',
    'process',
    'shell',
    'upgrade',
  ],
  operations: ['client', 'distributions', 'etcd-log', 'grpc', 'kubernetes', 'machine', 'snapshot', 'upgrade', 'wire'],
  machine: [
    'client',
    'distributions',
    'etcd-log',
    'grpc',
    'kubernetes',
    'process',
    'rescue',
    'shell',
    'snapshot',
    'upgrade',
    'wire',
  ],
  'etcd-log': ['distributions', 'snapshot'],
  shell: [],
  kubernetes: [],
  distributions: [],
  upgrade: [],
  library: ['client', 'grpc', 'operations', 'wire'],
  bbolt: [],
  wal: ['schema', 'wire'],
  schema: ['wire'],
  snapshot: ['bbolt', 'schema', 'wal', 'wire'],
  rescue: [
    'backend',
    'bbolt',
    'distributions',
    'member',
    'mvcc',
    'raft',
    'schema',
    'snapshot',
    'upgrade',
    'wal',
    'wire',
  ],
  raft: [],
  backend: ['bbolt', 'metrics', 'schema'],
  mvcc: ['backend', 'metrics', 'schema', 'wire'],
  lease: ['backend', 'metrics', 'wire'],
  auth: ['backend', 'schema', 'wire'],
  member: ['auth', 'backend', 'bbolt', 'metrics', 'lease', 'mvcc', 'raft', 'schema', 'wal', 'wire'],
  api: ['metrics', 'grpc', 'member', 'wire'],
  peer: ['grpc', 'metrics', 'member', 'raft', 'schema', 'wire'],
  pki: [],
  embed: [
    'auth',
    'backend',
    'client',
    'grpc',
    'library',
    'member',
    'mvcc',
    'operations',
    'pki',
    'raft',
    'rescue',
    'api',
    'snapshot',
    'wal',
    'wire',
  ],
  process: ['auth', 'backend', 'metrics', 'grpc', 'member', 'peer', 'pki', 'schema', 'api', 'wire'],
  standalone: ['cli', 'client', 'grpc', 'member', 'process', 'wire'],
};

const anyModule = within(Object.keys(mayUse));

const moduleRules = Object.entries(mayUse).map(([module, others]) => ({
  name: `module-${module}`,
  comment: `${module}/ may import only ${['base', ...others].join(', ')}`,
  severity: 'error',
  from: { path: within([module]) },
  to: { path: '^src/', pathNot: within([module, 'base', ...others]) },
}));

/**
 * Files other than index.ts that other modules may import. They are not exported from the index, because importing an
 * index loads everything that it exports.
 */
const otherEntries = [
  // Every file of `base`. Its index leaves out the files that short commands do not need.
  '^src/base/',
  // Files that `get` and other short commands do not need.
  '^src/client/(outcome|watch/(gaps|replica)|concurrency/index|inspect/index|v2/index)\\.ts$',
  '^src/client/endpoints/(discovery|endpoints|proxies)\\.ts$',
  '^src/client/pages/(page-failures|pages|range-windows|read-ahead|round-trip)\\.ts$',
  '^src/client/tls/(certificate-contents|foreign-pem|tls|tls-file)\\.ts$',
  '^src/offline/snapshot/read/key-groups\\.ts$',
  '^src/operations/[^/]+/index\\.ts$',
  '^src/operations/backlog/(backlog|receive-ahead)\\.ts$',
  '^src/host/machine/(examine|facts)/index\\.ts$',
  '^src/operations/backup/check/index\\.ts$',
  '^src/operations/(alarms|defrag)/report\\.ts$',
  '^src/(protocol/grpc/tunnel|ecosystem/kubernetes/(fields|registry-keys))\\.ts$',
  '^src/protocol/grpc/server/index\\.ts$',
  '^src/embed/sandbox/index\\.ts$',
  // The index exports only types and enum values. Codecs, JSON and errors are imported directly where they are used.
  '^src/protocol/wire/(services/)?[^/]+\\.ts$',
  // The offline commands that scripts run most often load only their own part.
  '^src/offline/snapshot/(read/(hash-kv|position|status)|source/(database-source|digest|packed/(age|formats))|verify/verify)\\.ts$',
  '^src/offline/rescue/open-keys\\.ts$',
  // Telling damage from other failures needs only the classes of the errors.
  '^src/(offline/snapshot|storage/(bbolt|wal))/errors\\.ts$',
  // `--kube-pod` reads a pod's flags without loading the readers of a node's files.
  '^src/host/machine/pods/container\\.ts$',
  // The client library streams a snapshot without containing the backups.
  '^src/operations/backup/stream\\.ts$',
  // `snapshot save` does not load the readers of a database, which the check of a safety copy needs.
  '^src/operations/backup/safety-copy\\.ts$',
  // An embedded cluster opens clients with internal options.
  '^src/library/open\\.ts$',
  // The code that applies log entries, without the rest of the server.
  '^src/server/member/offline\\.ts$',
  // `doctor` compares a member's settings with the table of etcd's flags, without loading the server.
  '^src/server/process/flags/(check-value|table)\\.ts$',
  // The printers name members and split edits as doctor's findings do, without loading its causes.
  '^src/operations/doctor/(lists|edit-list)\\.ts$',
  // Imported directly, because the library's published declarations include every file that they import.
  '^src/operations/doctor/report\\.ts$',
];

/** The folders of src/cli, from the lowest to the highest. A folder may import only the folders before it. */
const cliLayers = [
  'errors',
  'flags',
  'io',
  'process',
  'printers',
  'connection',
  'program',
  'command-parts',
  'browser',
  'commands',
  'v2',
];

const cliRules = cliLayers.map((layer, index) => ({
  name: `cli-${layer}`,
  comment: `src/cli/${layer} may not import a higher folder of src/cli`,
  severity: 'error',
  from: { path: `^src/cli/${layer}/` },
  to: { path: '^src/cli/', pathNot: `^src/cli/((${cliLayers.slice(0, index + 1).join('|')})/|version\\.ts$)` },
}));

/** The packages that the source may use, and where. They are the `dependencies` of package.json. */
const packagesOf = {
  '@bufbuild/protobuf': ['wire'],
  '@exodus/bytes': ['base'],
  commander: ['cli'],
  chalk: ['cli'],
  'cross-spawn': ['cli'],
  'log-update': ['cli/browser'],
  'ansi-escapes': ['cli/browser'],
  'string-width': ['cli'],
  unbash: ['machine', 'shell'],
  'cli-table3': ['cli'],
  'js-yaml': ['cli', 'kubernetes', 'machine', 'operations', 'process'],
  etcd3: ['client', 'embed'],
  '@noble/ciphers': ['kubernetes'],
  diff: ['cli'],
  re2js: ['operations'],
  'age-encryption': ['snapshot'],
  yauzl: ['snapshot'],
  'modern-tar': ['snapshot'],
  bcryptjs: ['auth'],
  jose: ['auth'],
  '@peculiar/x509': ['pki'],
  'reflect-metadata': ['pki'],
};

/** @type {(name: string, modules: string[]) => object} */
const onlyIn = (name, modules) => ({
  name: `package-${name}`,
  severity: 'error',
  from: { path: '^src/', pathNot: within(modules) },
  to: { path: `node_modules/${name}/` },
});

module.exports = {
  forbidden: [
    { name: 'no-cycles', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'advice-is-printed-last',
      comment: 'Return advice as a value. Only its printer knows the connection that a suggested command needs',
      severity: 'error',
      from: {
        path: '^src/',
        pathNot: [within(['base', 'library', 'member', 'process']), '^src/cli/io/(adviser|reporter)\\.ts$'],
      },
      to: { path: '^src/base/advice/render\\.ts$', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'no-unlisted-packages',
      severity: 'error',
      from: { path: '^src/' },
      to: { path: 'node_modules/', pathNot: `node_modules/(${Object.keys(packagesOf).join('|')})/` },
    },
    {
      name: 'etcd3-internals-in-adapters',
      severity: 'error',
      from: { pathNot: '^src/(client/etcd3-adapter|embed/client/stub-codecs)\\.ts$' },
      to: { path: 'node_modules/etcd3/lib/', pathNot: 'node_modules/etcd3/lib/index\\.' },
    },
    { name: 'no-unresolved', severity: 'error', from: {}, to: { couldNotResolve: true } },
    {
      name: 'base-imports-nothing',
      severity: 'error',
      from: { path: '^src/base/' },
      to: { path: 'node_modules|^src/', pathNot: '^src/base/|node_modules/@exodus/bytes/' },
    },
    {
      name: 'import-other-modules-by-index',
      comment: 'Import from the index.ts of the other module, and export there what is missing',
      severity: 'error',
      // The standalone executable replaces some files of other modules, so it may import those modules' internal files.
      from: { path: anyModule, pathNot: '^src/standalone/' },
      to: { path: '^src/', pathNot: ['^src/$1/', `${anyModule}index\\.ts$`, ...otherEntries] },
    },
    ...Object.entries(packagesOf).map(([name, modules]) => onlyIn(name, modules)),
    ...moduleRules,
    {
      name: 'operations-get-node-facts',
      comment: 'An operation gets the facts about a node from its caller, and does not read the node itself',
      severity: 'error',
      from: { path: '^src/operations/' },
      to: { path: '^src/host/machine/', pathNot: '^src/host/machine/facts/' },
    },
    {
      name: 'supervisor-hides-its-files',
      comment: 'Add what is missing to the interfaces in src/host/machine/supervisors/supervisor.ts',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/host/machine/supervisors/([^/]+/|index\\.ts$)' },
      to: { path: '^src/host/machine/supervisors/[^/]+/' },
    },
    {
      name: 'supervisor-imports-no-other',
      severity: 'error',
      from: { path: '^src/host/machine/supervisors/([^/]+)/' },
      to: { path: '^src/host/machine/supervisors/[^/]+/', pathNot: '^src/host/machine/supervisors/$1/' },
    },
    {
      name: 'supervisors-are-not-named',
      comment: 'Ask all supervisors through src/host/machine/supervisors/registry.ts',
      severity: 'error',
      from: { pathNot: '^src/host/machine/supervisors/registry\\.ts$' },
      to: { path: '^src/host/machine/supervisors/index\\.ts$' },
    },
    ...require('./door-rules.cjs'),
    ...cliRules,
    {
      name: 'v2-stays-apart',
      comment: 'Only src/cli/dispatch.ts loads the v2 command line, and only that command line uses the v2 client',
      severity: 'error',
      from: { pathNot: '^src/((cli|client)/v2/|cli/dispatch\\.ts$)' },
      to: { path: '^src/(cli|client)/v2/' },
    },
    {
      name: 'cli-folders-are-layers',
      comment: 'Give the new folder of src/cli its place in cliLayers',
      severity: 'error',
      from: { path: '^src/cli/[^/]+/', pathNot: `^src/cli/(${cliLayers.join('|')})/` },
      to: {},
    },
    {
      name: 'import-connection-by-index',
      severity: 'error',
      from: { path: '^src/cli/', pathNot: '^src/cli/connection/' },
      to: { path: '^src/cli/connection/', pathNot: '^src/cli/connection/(index|[^/]+/index)\\.ts$' },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'default', 'types'],
      extensions: ['.ts', '.js'],
    },
  },
};
