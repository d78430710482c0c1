/**
 * Tests the package with several test runners and Node releases. It installs their newest versions on purpose, so that
 * the nightly run shows when a new version breaks the package.
 */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BUNDLED_PROGRAM, runBundled } from './bundled.ts';
import { pack, Project } from './project.ts';
import { writeCases } from './write-cases.ts';

const RELEASES = ['26.10', 'latest'];

const nodeOf = (release: string): string => `node_modules/node-${release}/bin/node`;

const requires = "const { startCluster } = require('etcdctl');\nconst { connect } = require('etcdctl/client');";
const imports = "import { startCluster } from 'etcdctl';\nimport { connect } from 'etcdctl/client';";
/** The source of a test that uses a cluster and its clients with fake timers and clocks. */
const job = (fake: string, expected: string, restore: string): string => `
test('a cluster', async () => {
  ${fake};
  const cluster = await startCluster({ tls: true });
  const etcd = await connect({ endpoints: cluster.endpoints, tls: cluster.tls });
  await etcd.put('key', 'value');
  const value = await cluster.client().get('key').string();
  ${expected};
  await etcd.close();
  await cluster.stop();
  ${restore};
});
`;
const expects = (runner: string): string =>
  job(`${runner}.useFakeTimers()`, "expect(value).toBe('value')", `${runner}.useRealTimers()`);
const asserts = job(
  "const clock = sinon.useFakeTimers({ toNotFake: ['nextTick'] })",
  "assert.equal(value, 'value')",
  'clock.restore()',
);
const assertsInScript = `const assert = require('node:assert');\nconst sinon = require('sinon');\n${requires}${asserts}`;
const assertsInModule = `import assert from 'node:assert';\nimport sinon from 'sinon';\n${imports}${asserts}`;

/** The source of one passing and one failing test that use `useCluster`. */
const fails = (hooks = 'undefined'): string => `
const cluster = useCluster({ names: ['green'] }, ${hooks});
test('one that passes', async () => void (await cluster().dump()));
test('one that fails', async () => {
  await cluster().dump();
  throw new Error('failed');
});
`;

const files = {
  'jest.test.cjs': requires + expects('jest'),
  'jest-types.test.ts': imports + expects('jest'),
  'vitest.spec.mjs': `import { expect, test, vi } from 'vitest';\n${imports}${expects('vi')}`,
  'node.cjs': `const { test } = require('node:test');\n${assertsInScript}`,
  'node.mjs': `import { test } from 'node:test';\n${assertsInModule}`,
  'mocha.cjs': `const test = it;\n${assertsInScript}`,
  'mocha.mjs': `const test = it;\n${assertsInModule}`,
  'failing.test.cjs': `const { useCluster } = require('etcdctl');\n${fails()}`,
  'failing.spec.mjs': `import { useCluster } from 'etcdctl';\n${fails()}`,
  'failing.cjs': `const { after, afterEach, before, test } = require('node:test');
    const { useCluster } = require('etcdctl');
    ${fails('{ before, afterEach, after }')}`,
  'commands.cjs': `${requires}
    const execFile = require('node:util').promisify(require('node:child_process').execFile);
    const run = (tool, ...args) => execFile(process.execPath, ['node_modules/etcdctl/bin/' + tool + '.js', ...args]);
    startCluster().then(async (cluster) => {
      const endpoints = '--endpoints=' + cluster.endpoints;
      await run('etcdctl', endpoints, 'put', 'key', 'value');
      process.stdout.write((await run('etcdctl', endpoints, 'get', 'key')).stdout);
      await run('etcdctl', endpoints, 'snapshot', 'save', 'backup.db');
      await run('etcdutl', 'snapshot', 'restore', 'backup.db', '--data-dir=restored');
      // Jest would mistake etcd's .snap file for an obsolete test snapshot, and fail.
      require('node:fs').rmSync('restored', { recursive: true });
      await run('etcd', '--version');
      await cluster.stop();
    });`,
  'program.mjs': BUNDLED_PROGRAM,
  'tsconfig.json': '{"compilerOptions": {"module": "commonjs", "esModuleInterop": true, "strict": true}}',
};

/** Each runner with its defaults, except that a busy machine gets more time. */
const runners = {
  'jest, CommonJS': ['node_modules/jest/bin/jest.js', '--testTimeout=60000', 'jest.test.cjs'],
  'jest with ts-jest': [
    'node_modules/jest/bin/jest.js',
    '--testTimeout=60000',
    '--transform={"^.+\\\\.ts$":["ts-jest",{}]}',
    'jest-types.test.ts',
  ],
  vitest: ['node_modules/vitest/vitest.mjs', 'run', '--testTimeout=60000', 'vitest.spec.mjs'],
  'node:test, CommonJS': ['--test', 'node.cjs'],
  'node:test, ES modules': ['--test', 'node.mjs'],
  'mocha, CommonJS': ['node_modules/mocha/bin/mocha.js', '--timeout=60000', 'mocha.cjs'],
  'mocha, ES modules': ['node_modules/mocha/bin/mocha.js', '--timeout=60000', 'mocha.mjs'],
};

describe('the package', () => {
  let project: Project;

  beforeAll(async () => {
    project = new Project(files);
    const source = pack(project.directory);
    const packages = [
      'jest',
      'ts-jest',
      'typescript@5',
      '@types/jest',
      '@types/node',
      'vitest',
      'mocha',
      'sinon',
      'webpack',
    ];
    const binaries = `npm:node-${process.platform}-${process.arch}`;
    const nodes = RELEASES.map((release) => `node-${release}@${binaries}@${release}`);
    expect(project.install(source, ...packages, ...nodes)).toMatchObject({ status: 0 });
    await writeCases(project);
  }, 900_000);

  afterAll(() => project[Symbol.dispose]());

  it.each([
    ['jest', ['node_modules/jest/bin/jest.js', 'failing.test.cjs']],
    ['vitest', ['node_modules/vitest/vitest.mjs', 'run', '--globals', 'failing.spec.mjs']],
    ['node:test', ['--test', 'failing.cjs']],
  ])(
    "useCluster prints the members' log when a test fails under %s",
    (_, args) => {
      const { status, output } = project.run(process.execPath, args);
      expect(status, output).toBe(1);
      expect(output.match(/the latest log events of the members:\s+(#\s+)?\w+: .*member=green/g), output).toHaveLength(
        1,
      );
    },
    300_000,
  );

  it.each([
    ['commonjs2', 'app.cjs'],
    ['module', 'app.mjs'],
  ])(
    'the package works when webpack bundles it as %s',
    (type, filename) => {
      using alone = new Project();
      const isModule = type === 'module';
      const config = {
        mode: 'production',
        target: 'node',
        entry: './program.mjs',
        optimization: { minimize: false },
        experiments: { outputModule: isModule },
        output: { path: alone.directory, filename, library: { type }, ...(isModule && { chunkFormat: 'module' }) },
      };
      const code = `require('webpack')(${JSON.stringify(config)}, (error, stats) => console.log(error ?? stats.toString('errors-warnings')))`;
      expect(project.run(process.execPath, ['--eval', code])).toEqual({
        status: 0,
        output: 'webpack compiled successfully\n',
      });
      expect(runBundled(project, join(alone.directory, filename))).toEqual({ status: 0, output: 'true 1 true\n' });
    },
    300_000,
  );

  for (const release of RELEASES) {
    it.each([
      ['node:test', ['--test', '--test-timeout=280000', 'cases.mjs']],
      ['vitest', ['node_modules/vitest/vitest.mjs', 'run', '--testTimeout=60000', 'cases.spec.mjs']],
      ['Jest', ['node_modules/jest/bin/jest.js', '--testTimeout=60000', 'cases.test.cjs']],
    ])(
      `every entry point and every option of startCluster works on Node ${release} under %s`,
      (_, args) => {
        const { status, output } = project.run(nodeOf(release), args);
        expect(status, output).toBe(0);
        expect(output).toMatch(/EtcdError: .*undecodable/);
      },
      300_000,
    );
  }

  /** The releases run in turn in the same folder, and none may read the code cache of another. */
  it.for(['writable', 'read-only'])(
    'the package runs a cluster and the commands on each Node release in turn, in a %s folder',
    { timeout: 600_000 },
    (folder, { skip }) => {
      const installed = join(project.directory, 'node_modules/etcdctl');
      // File permissions do not apply to root, so use a read-only mount.
      const mount = [
        'unshare',
        '--map-root-user',
        '--mount',
        'sh',
        '-c',
        'mount --bind -o ro "$0" "$0" && exec "$@"',
        installed,
      ];
      const [command = '', ...prefix] = folder === 'writable' ? ['env'] : mount;
      skip(project.run(command, [...prefix, 'true']).status !== 0, 'no mount namespace can be made here');
      for (const release of RELEASES) {
        const words = [...prefix, nodeOf(release), 'commands.cjs'];
        const result = project.run(command, words, { XDG_CACHE_HOME: project.directory });
        expect(result, `Node ${release}`).toEqual({ status: 0, output: 'key\nvalue\n' });
      }
    },
  );

  for (const release of RELEASES) {
    it.each(Object.entries(runners))(
      `the package works on Node ${release} with %s`,
      (_, args) => {
        const { status, output } = project.run(nodeOf(release), args);
        expect(status, output).toBe(0);
      },
      300_000,
    );
  }
});
