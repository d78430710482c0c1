/** Runs README's test and the jobs of docs/guides/ci.md, in a project that has this package. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { Home } from '../../../support/home.ts';
import { run } from '../../../support/processes/run.ts';

const blocksIn = (path: string, language: string): string[] =>
  readFileSync(path, 'utf8')
    .split(`\`\`\`${language}\n`)
    .slice(1)
    .map((rest) => rest.slice(0, rest.indexOf('```')));

async function runInProject(command: string, test: string): Promise<string> {
  const home = new Home();
  mkdirSync(`${home.path}/node_modules/.bin`, { recursive: true });
  symlinkSync(resolve('.'), `${home.path}/node_modules/etcdctl`);
  symlinkSync(resolve('bin/etcdctl.js'), `${home.path}/node_modules/.bin/etcdctl`);
  writeFileSync(`${home.path}/package.json`, JSON.stringify({ scripts: { test: 'node test.mjs' } }));
  writeFileSync(`${home.path}/test.mjs`, test);
  const { stdout } = await run({
    argv: ['/bin/sh', '-c', `${command} 2>&1; echo "exit code $?"`],
    cwd: home.path,
    env: { ...home.env, PATH: process.env['PATH'] ?? '', npm_config_update_notifier: 'false' },
    timeoutMs: 120_000,
  });
  return stdout.toString();
}

it("README's test passes with node:test", async () => {
  const [test = ''] = blocksIn('README.md', 'js');
  expect(await runInProject('node test.mjs', test)).toMatch(/pass 1\n[^]*exit code 0\n$/);
});

it('the jobs for GitHub and GitLab give the tests a cluster, and return their exit code', async () => {
  const [github, gitlab] = blocksIn('docs/guides/ci.md', 'yaml').map((text) => parse(text));
  const command: string = github.jobs.test.steps.at(-1).run;
  expect(gitlab.test.script.at(-1)).toBe(command);
  const test = `import { connect } from 'etcdctl/client';
    const { ETCDCTL_ENDPOINTS } = process.env;
    const etcd = await connect({ endpoints: ETCDCTL_ENDPOINTS.split(',') });
    console.log('revision', await etcd.put('a', 'b'));
    process.exit(7);`;
  expect(await runInProject(command, test)).toMatch(/revision 2n\n[^]*exit code 7\n$/);
});
