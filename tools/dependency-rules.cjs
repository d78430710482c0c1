// @ts-check
// Which module of src/ may import which, and who may use which package: rules for dependency-cruiser.
// docs/internals/architecture.md and docs/internals/dependencies.md have them as tables.

/** What a module may import beside itself and `base`. */
const mayUse = {
  base: [],
  metrics: [],
  wire: [],
  grpc: [],
  client: ['grpc', 'wire'],
  cli: ['rescue', 'client', 'wire', 'snapshot', 'grpc', 'embed', 'kubernetes', 'operations'],
  operations: ['client', 'grpc', 'kubernetes', 'snapshot', 'wire'],
  kubernetes: [],
  library: ['client', 'grpc', 'operations', 'wire'],
  bbolt: [],
  wal: ['schema', 'wire'],
  schema: ['wire'],
  snapshot: ['bbolt', 'schema', 'wal', 'wire'],
  rescue: ['backend', 'bbolt', 'member', 'mvcc', 'operations', 'raft', 'schema', 'snapshot', 'wal', 'wire'],
  raft: [],
  backend: ['bbolt', 'metrics', 'schema'],
  mvcc: ['backend', 'metrics', 'schema', 'wire'],
  lease: ['backend', 'metrics', 'wire'],
  auth: ['backend', 'schema', 'wire'],
  member: ['auth', 'backend', 'bbolt', 'metrics', 'lease', 'mvcc', 'raft', 'schema', 'wal', 'wire'],
  server: ['metrics', 'grpc', 'member', 'wire'],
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
    'pki',
    'raft',
    'server',
    'snapshot',
    'wal',
    'wire',
  ],
  process: ['auth', 'backend', 'metrics', 'grpc', 'member', 'peer', 'pki', 'schema', 'server', 'wire'],
  standalone: ['cli', 'client', 'grpc', 'process', 'wire'],
  tour: ['embed'],
};

const moduleRules = Object.entries(mayUse).map(([module, others]) => ({
  name: `module-${module}`,
  comment: `${module}/ may import only ${['base', ...others].join(', ')}`,
  severity: 'error',
  from: { path: `^src/${module}/` },
  to: { path: '^src/', pathNot: `^src/(${[module, 'base', ...others].join('|')})/` },
}));

/**
 * What a module offers beside its index.ts. Bundles are split by file, so whatever an index exports is loaded wherever
 * the index is.
 */
const otherEntries = [
  // What `get` and other short commands do not need.
  '^src/base/(file-lock|go-url|member-ids|peer-urls|search-domains)\\.ts$',
  '^src/client/(discovery|foreign-pem|pages|tls|watch/gaps|concurrency/index|inspect/index)\\.ts$',
  '^src/(base/spool|client/(range-windows|read-ahead|round-trip)|snapshot/read/key-groups)\\.ts$',
  '^src/operations/[^/]+/index\\.ts$',
  '^src/operations/(alarms|defrag)/report\\.ts$',
  '^src/(client/tls-file|grpc/tunnel|kubernetes/fields)\\.ts$',
  '^src/grpc/server/index\\.ts$',
  '^src/embed/sandbox/index\\.ts$',
  // The index has types and enum values. Codecs, JSON and errors are loaded by those who use them.
  '^src/wire/(services/)?[^/]+\\.ts$',
  // The offline commands that scripts run most often load only their own part.
  '^src/snapshot/(read/(hash-kv|position|status)|source/(database-source|digest|spool-prefix)|verify/verify)\\.ts$',
  // A test cluster connects with more than the public options.
  '^src/library/open\\.ts$',
  // The apply code without the rest of the server.
  '^src/member/offline\\.ts$',
  // The published declarations of the library contain every file that they import.
  '^src/operations/(errors|doctor/report)\\.ts$',
  '^src/base/log-event\\.ts$',
];

/** The packages that the source may use, and where. They are the `dependencies` of package.json. */
const packagesOf = {
  '@bufbuild/protobuf': ['wire'],
  commander: ['cli'],
  chalk: ['cli'],
  'cross-spawn': ['cli'],
  'log-update': ['cli/browser'],
  'ansi-escapes': ['cli/browser'],
  'string-width': ['cli'],
  unbash: ['cli'],
  'cli-table3': ['cli'],
  'js-yaml': ['cli', 'embed', 'kubernetes', 'process'],
  etcd3: ['client', 'embed'],
  '@noble/ciphers': ['kubernetes'],
  diff: ['cli'],
  bcryptjs: ['auth'],
  jose: ['auth'],
  '@peculiar/x509': ['pki'],
  'reflect-metadata': ['pki'],
};

/** @type {(name: string, modules: string[]) => object} */
const onlyIn = (name, modules) => ({
  name: `package-${name}`,
  severity: 'error',
  from: { path: '^src/', pathNot: `^src/(${modules.join('|')})/` },
  to: { path: `node_modules/${name}/` },
});

module.exports = {
  forbidden: [
    { name: 'no-cycles', severity: 'error', from: {}, to: { circular: true } },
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
      to: { path: 'node_modules|^src/', pathNot: '^src/base/' },
    },
    {
      name: 'import-other-modules-by-index',
      comment: 'Import from the index.ts of the other module, and export there what is missing',
      severity: 'error',
      // The standalone executable replaces some files of other modules, and uses their neighbours.
      from: { path: '^src/([^/]+)/', pathNot: '^src/standalone/' },
      to: { path: '^src/', pathNot: ['^src/$1/', '^src/[^/]+/index\\.ts$', ...otherEntries] },
    },
    ...Object.entries(packagesOf).map(([name, modules]) => onlyIn(name, modules)),
    ...moduleRules,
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
