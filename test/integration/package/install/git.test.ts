/** Runs the manual's commands for an installation from git with several releases of npm. Git sees only what is committed. */
import { readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, it } from 'vitest';
import { commitOf } from '../../../../tools/build/commit.ts';
import { root } from '../../../../tools/project.ts';
import { shellQuote } from '../../../support/processes/run.ts';
import { Project } from './project.ts';

const TIMEOUT_MS = 900_000;
const PROGRAM = `require('etcdctl/client');
  require('etcdctl').startCluster({ listen: false }).then(async (cluster) => {
    await (await cluster.connect()).put('key', 'value');
    console.log(await cluster.dump());
    await cluster.stop();
  });`;

/** Runs the command in a row of the manual's table. A global installation goes into the project's folder `global`. */
function install(project: Project, row: string, npm: string, node: string): void {
  expect(commitOf(root)?.isModified, 'Git would install older source. Run: git commit').toBe(false);
  const lines = readFileSync(`${root}docs/start/install.md`, 'utf8').split('\n');
  const command = lines.find((line) => line.startsWith(`| ${row} |`))?.split('`')[1] ?? '';
  expect(command).toContain('GIT_URL');
  using tools = new Project();
  const runtime = `node-${process.platform}-${process.arch}`;
  expect(tools.install(`npm@${npm}`, `${runtime}@${node}`)).toMatchObject({ status: 0 });
  const folders = [`${runtime}/bin`, '.bin'].map((folder) => join(tools.directory, 'node_modules', folder));
  const { status, output } = project.run('sh', ['-c', command.replace('GIT_URL', shellQuote(`git+file://${root}`))], {
    PATH: [...folders, process.env['PATH']].join(delimiter),
    npm_config_prefix: join(project.directory, 'global'),
    npm_config_audit: 'false',
    // A company's registry may need these authorities, and the downloaded Node.js does not read those of the system.
    NODE_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'],
  });
  expect(status, output).toBe(0);
}

it.each([
  ['latest', 'latest'],
  ['11', '26.10'],
])('npm %s on Node.js %s builds the package when it installs a git URL', { timeout: TIMEOUT_MS }, (npm, node) => {
  using project = new Project({ 'main.cjs': PROGRAM });
  install(project, 'in a project, with npm', npm, node);
  expect(project.run(process.execPath, ['main.cjs'])).toEqual({ status: 0, output: "{ key: 'value' }\n" });
});

it('the latest npm installs the commands globally from a git URL', { timeout: TIMEOUT_MS }, () => {
  using project = new Project();
  install(project, 'global', 'latest', 'latest');
  expect(project.run('global/bin/etcdutl', ['version'])).toMatchObject({ status: 0 });
});
