/** Installs the packed package into an empty project, as a user would. */
import { cpSync, readdirSync, readFileSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { commitOf } from '../../../../tools/build/commit.ts';
import { version } from '../../../../tools/project.ts';
import { DEPTH } from '../../../support/depth.ts';
import { BUNDLED_PROGRAM, runBundled } from './bundled.ts';
import { OPTIONS_PROGRAM } from './options-program.ts';
import { pack, Project } from './project.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const project = new Project();
const tsc = join(root, 'node_modules/typescript/bin/tsc');
const installed = join(project.directory, 'node_modules/etcdctl');

let packed: string[];

beforeAll(() => {
  const archive = pack(project.directory);
  packed = project.run('tar', ['-tzf', archive]).output.split('\n');
  // A new version of a dependency must not fail the gate of an unrelated change. The full run tries the newest versions.
  if (DEPTH === 'gate') project.pinVersions();
  const { status, output } = project.install(archive);
  expect(status, output).toBe(0);
}, 300_000);

afterAll(() => project[Symbol.dispose]());

const body = `
  const cluster = await startCluster({ size: 3 });
  const etcd = await connect({ endpoints: cluster.endpoints });
  await etcd.put('key', 'value');
  console.log((await etcd.get('key')).value, await cluster.client().get('key').string());
  await etcd.close();
  await cluster.stop();
`;

it.each([
  ['import', 'main.mjs', `import { startCluster } from 'etcdctl';\nimport { connect } from 'etcdctl/client';\n${body}`],
  ['one import', 'one.mjs', `import { connect, startCluster } from 'etcdctl';\n${body}`],
  [
    'require',
    'main.cjs',
    `const { startCluster } = require('etcdctl');\nconst { connect } = require('etcdctl/client');\n(async () => {${body}})();`,
  ],
])('the program %s starts a test cluster and uses a client from the installed package', (_, file, code) => {
  project.write({ [file]: code });
  expect(project.run(process.execPath, [file])).toEqual({ status: 0, output: 'value value\n' });
});

it.each([
  ['esm', 'mjs'],
  ['cjs', 'cjs'],
] as const)('the package works when esbuild bundles it as %s', (format, extension) => {
  using alone = new Project();
  const outfile = join(alone.directory, `app.${extension}`);
  const stdin = { contents: BUNDLED_PROGRAM, resolveDir: project.directory };
  buildSync({ stdin, bundle: true, platform: 'node', format, outfile });
  expect(runBundled(project, outfile)).toEqual({ status: 0, output: 'true 1 true\n' });
});

it('in a bundled program, a test cluster starts, but cluster.client() throws an error that says not to bundle etcd3', () => {
  using alone = new Project();
  const contents = `require('etcdctl').startCluster({ data: { key: 'value' } }).then(async (cluster) => {
    console.log(await cluster.dump());
    try { cluster.client(); } catch (error) { console.log(error.message); }
    await cluster.stop();
  });`;
  const outfile = join(alone.directory, 'app.cjs');
  buildSync({
    stdin: { contents, resolveDir: project.directory },
    bundle: true,
    platform: 'node',
    outfile,
    logLevel: 'error',
  });
  expect(alone.run(process.execPath, [outfile])).toEqual({
    status: 0,
    output: expect.stringMatching(
      /^{ key: 'value' }\ncannot load the package etcd3, which a bundler must leave external/,
    ),
  });
});

it.each([`require('etcdctl').startCluster({ size: 0 })`, `require('etcdctl/client').connect({ endpoints: [] })`])(
  'the uncaught error of %s fits on one screen',
  (code) => {
    const { status, output } = project.run(process.execPath, ['--eval', code]);
    expect([status, output.length < 2500], output).toEqual([1, true]);
  },
);

it.each(['etcdctl', 'etcdutl'])('the package installs the command %s', (tool) => {
  expect(project.run('npx', [tool, 'version'])).toMatchObject({
    status: 0,
    output: expect.stringMatching(`^${tool} version: 3\\.7\\.5\nAPI version: 3\\.7\n$`),
  });
});

it('`version --build` prints the release number and the runtime, and also the commit if the source had one', () => {
  const { output } = project.run('npx', ['etcdctl', 'version', '--build']);
  const commit = commitOf(root) === undefined ? 'unknown' : '[0-9a-f]{40}';
  expect(output).toMatch(
    new RegExp(`\nRelease: ${version}\nCommit: ${commit}.*\nCommit date: .+\nRuntime: Node\\.js \\d+`),
  );
});

it.each(['etcd3', 'commander', 'chalk', 'cli-table3', 'js-yaml'])('the package declares %s as a dependency', (name) => {
  const { dependencies } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8'));
  expect(dependencies).toHaveProperty([name]);
  const scripts = ['etcdctl.cjs', 'etcdctl-common.cjs', 'etcdctl-more.cjs'].map((file) =>
    readFileSync(join(installed, 'dist', file), 'utf8'),
  );
  // commander is bundled, and the other packages are loaded.
  const sign = name === 'commander' ? 'commander.unknownCommand' : `require("${name}`;
  expect(scripts.some((script) => script.includes(sign))).toBe(true);
});

it('the package contains all required files and no code cache', () => {
  expect(readdirSync(installed)).toEqual(expect.arrayContaining(['LICENSE', 'NOTICE', 'README.md', 'bin', 'dist']));
  expect(packed.filter((path) => /cache|node_modules/.test(path))).toEqual(['package/bin/code-cache.js']);
});

it('the examples in the package run unchanged', () => {
  const examples = readdirSync(join(installed, 'examples'))
    .filter((name) => name.endsWith('.mjs'))
    .map((name) => join(installed, 'examples', name));
  const { status, output } = project.run(process.execPath, ['--test', '--test-reporter=tap', ...examples]);
  expect(status, output).toBe(0);
  expect(output).toMatch(new RegExp(`# pass ${examples.length}\\b`));
}, 300_000);

// TypeScript 7 has no resolution node10. `npm run check:package` checks that one with an older compiler.
it.each([
  ['nodenext', 'nodenext'],
  ['node16', 'node16'],
  ['esnext', 'bundler'],
  ['commonjs', 'bundler'],
])(
  "the package's types compile with module %s and module resolution %s",
  (module, moduleResolution) => {
    project.write({
      'types.ts': `
      import { type Cluster, startCluster } from 'etcdctl';
      import { connect, type Entry } from 'etcdctl/client';
      export { doctor, saveBackup } from 'etcdctl/operations';
      export async function main(): Promise<Entry | undefined> {
        const cluster: Cluster = await startCluster({ size: 3 });
        await cluster.client().put('key').value('value');
        // @ts-expect-error -- a size is a number: the types are there
        await startCluster({ size: 'three' });
        // @ts-expect-error -- and so are those of etcd3
        cluster.client().push('key');
        return (await connect({ endpoints: cluster.endpoints })).get('key');
      }`,
      'tsconfig.json': JSON.stringify({
        compilerOptions: {
          module,
          moduleResolution,
          target: 'es2022',
          lib: ['es2022', 'esnext.disposable'],
          types: ['node'],
          typeRoots: [join(root, 'node_modules/@types')],
          strict: true,
          skipLibCheck: module !== 'nodenext', // Checking the declarations themselves takes long, and once is enough.
          noEmit: true,
        },
        files: ['types.ts'],
      }),
    });
    expect(project.run(process.execPath, [tsc])).toEqual({
      status: 0,
      output: '',
    });
  },
  300_000,
);

it.each([
  ['etcdctl', 'index'],
  ['etcdctl/client', 'client'],
  ['etcdctl/operations', 'operations'],
])(
  'both import and require of %s give all exports, without Node having to scan the bundle for them',
  (name, bundle) => {
    const file = join(installed, `dist/library/${bundle}.cjs`);
    project.write({
      'exports.mjs': `
      import { createRequire } from 'node:module';
      const require = createRequire(import.meta.url);
      const imported = await import('${name}');
      const all = Object.entries(require(${JSON.stringify(file)}));
      const missing = all.filter(([key, value]) => imported[key] !== value || require('${name}')[key] !== value);
      // Only a scan of the bundle would find its marker __esModule.
      console.log(all.length > 0, missing.map(([key]) => key), '__esModule' in imported);`,
    });
    expect(project.run(process.execPath, ['exports.mjs'])).toEqual({ status: 0, output: 'true [] false\n' });
  },
);

it('the package unpacks to at most 26.9 MB', () => {
  const sizes = packed.filter(Boolean).map((name) => statSync(join(installed, name.replace('package/', ''))).size);
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThanOrEqual(26_900_000);
});

it("the package's source maps make stack traces point to the TypeScript source", () => {
  const code = `require('etcdctl/client').connect({ unknown: 1 }).catch((error) => console.log(error.stack))`;
  expect(project.run(process.execPath, ['--enable-source-maps', '--eval', code]).output).toMatch(
    /checkFields \(.*src.library.check\.ts:\d+/,
  );
});

it("the @example code in the package's types compiles, and every optional option accepts undefined", () => {
  const types = join(installed, 'dist/library/types');
  const examples = readdirSync(types, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.d.cts'))
    .flatMap((name) => [...readFileSync(join(types, name), 'utf8').matchAll(/@example\n([^]*?)\*\//g)])
    .map(([, code = '']) => `{\n${code.replaceAll(/^ *\*/gm, '')}}`);
  expect(examples.length).toBeGreaterThan(15);
  project.write({ 'options.mts': OPTIONS_PROGRAM + examples.join('\n') });
  const settings = ['--strict', '--exactOptionalPropertyTypes', '--module', 'nodenext', '--target', 'esnext'];
  const nodeTypes = ['--types', 'node', '--typeRoots', join(root, 'node_modules/@types')];
  const args = [tsc, '--ignoreConfig', '--noEmit', '--skipLibCheck', ...settings, ...nodeTypes, 'options.mts'];
  expect(project.run(process.execPath, args)).toEqual({ status: 0, output: '' });
}, 300_000);

it("the package and the user's program share one copy of etcd3", () => {
  expect(project.install('etcd3@1.1.2')).toMatchObject({ status: 0 });
  project.write({
    'own.mjs': `
      import { startCluster } from 'etcdctl';
      import { Etcd3, EtcdLockFailedError } from 'etcd3';
      const cluster = await startCluster();
      const client = cluster.client();
      const held = await client.lock('key').acquire();
      const error = await client.lock('key').acquire().catch((error) => error);
      console.log(client instanceof Etcd3, error instanceof EtcdLockFailedError);
      await held.release();
      await cluster.stop();`,
    'own.ts': `
      import { startCluster } from 'etcdctl';
      import { Etcd3 } from 'etcd3';
      export const client = async (): Promise<Etcd3> => (await startCluster()).client();`,
  });
  expect(project.run(process.execPath, ['own.mjs'])).toEqual({ status: 0, output: 'true true\n' });
  const options = [
    '--noEmit',
    '--module',
    'nodenext',
    '--lib',
    'es2022,esnext.disposable',
    '--types',
    'node',
    '--typeRoots',
    join(root, 'node_modules/@types'),
  ];
  expect(
    project.run(process.execPath, [tsc, '--ignoreConfig', '--strict', '--skipLibCheck', ...options, 'own.ts']),
  ).toEqual({ status: 0, output: '' });
}, 300_000);

it.each([
  ['node_modules/.pnpm/etcdctl@git/node_modules/etcdctl', 'pnpm does not build this package from a git URL'],
  ['prefix/lib/node_modules/etcdctl', 'A global installation from a git URL is not built'],
  ['clone', 'In a clone, run `npm run build`'],
])('an unbuilt copy of the package in %s explains why it was not built', (place, cause) => {
  const bin = join(installed, '../..', place, 'bin');
  cpSync(join(installed, 'bin'), bin, { recursive: true });
  expect(project.run(process.execPath, [join(bin, 'etcdctl.js'), 'version'])).toEqual({
    status: 1,
    output: expect.stringContaining(cause),
  });
});

it('the command says what is missing if the package was not built', () => {
  renameSync(join(installed, 'dist'), join(installed, 'dist.away'));
  const runs = [
    ...['etcdctl', 'etcdctl/client'].flatMap((name) => [
      ['--eval', `require('${name}')`],
      ['--input-type=module', '--eval', `import '${name}'`],
    ]),
    ...['etcdctl', 'etcdutl', 'etcd'].map((tool) => [join('node_modules/.bin', tool), 'version']),
  ];
  for (const args of runs) {
    const { status, output } = project.run(process.execPath, args);
    expect(output, args.join(' ')).toContain(
      'run `npm uninstall etcdctl`, then install it with --ignore-scripts=false',
    );
    expect(status).toBe(1);
  }
});
