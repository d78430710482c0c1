/** Adds a supervisor to a copy of the source in the way that docs/internals/architecture.md describes, and runs that copy. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { NodeRoot } from '../../support/host/node-root.ts';
import { databaseOf, someHistory, withDigest } from '../../support/offline/scratch.ts';

const PROJECT = join(import.meta.dirname, '../../..');

function sourceWithNanny(): NodeRoot {
  const copy = new NodeRoot();
  for (const name of ['src', 'package.json', 'tsconfig.json'])
    cpSync(join(PROJECT, name), copy.at(name), { recursive: true });
  copy.link('node_modules', join(PROJECT, 'node_modules'));
  const folder = readFileSync(join(PROJECT, 'test/support/made-up-supervisor/index.ts'), 'utf8');
  copy.put('src/host/machine/supervisors/nanny/index.ts', folder.replaceAll('../../../src/', '../../../../'));
  appendFileSync(copy.at('src/host/machine/supervisors/index.ts'), "export { nanny } from './nanny/index.ts';\n");
  return copy;
}

/** nanny has restarted etcd eleven times within ten minutes, and has given up after another kill at its limit. */
function nodeWithNanny(): NodeRoot {
  const nowMs = Date.now();
  const runs = [{ startMs: nowMs - 60_000, endMs: nowMs - 10_000, end: { kind: 'out-of-memory' } }];
  const urls = ['--listen-client-urls=http://127.0.0.1:1', '--listen-peer-urls=http://127.0.0.1:2'];
  const advertised = ['--advertise-client-urls=http://127.0.0.1:1', '--initial-advertise-peer-urls=http://127.0.0.1:2'];
  return new NodeRoot({
    '/proc/1/cmdline': 'nanny\0',
    '/etc/nanny/etcd.json': JSON.stringify(['--name=m', '--data-dir=/srv/etcd', ...urls, ...advertised]),
    '/var/lib/nanny/etcd.json': JSON.stringify({ runs, count: 11, bytes: 100e6, sinceMs: nowMs - 600_000 }),
    '/now.db': Buffer.from(withDigest(databaseOf(someHistory()))),
  });
}

it("a supervisor that is added with one folder and one line gets doctor's report and the steps of a restore", () => {
  const [source, node] = [sourceWithNanny(), nodeWithNanny()];
  const run = (tool: string, ...args: string[]) => {
    const env = { PATH: process.env['PATH'], ETCDCTL_LOCAL_ROOT: node.path };
    const argv = [`src/cli/${tool}.ts`, ...args];
    return spawnSync(process.execPath, argv, { cwd: source.path, env, encoding: 'utf8' });
  };

  const report = run('etcdctl', '--local', '--only=node,log', '--command-timeout=1s', 'doctor', '--write-out=json');
  expect(report.status, report.stderr).toBeGreaterThan(0);
  expect(JSON.parse(report.stdout).checks).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ code: 'restart-loop', text: expect.stringContaining('has ended 12 times') }),
      expect.objectContaining({
        code: 'memory-limit',
        fix: expect.stringMatching(/nannyctl feed etcd 1G.*nannyctl start etcd/),
      }),
    ]),
  );

  expect(run('etcdutl', 'help', 'recovery').stdout).toMatch(/nannyctl stop etcd[^]*--as m --data-dir '.*\/srv\/etcd' /);
  const restored = run(
    'etcdutl',
    'snapshot',
    'restore',
    node.at('/now.db'),
    '--as=m',
    `--data-dir=${node.at('/srv/etcd')}`,
  );
  expect([restored.status, restored.stdout]).toEqual([0, expect.stringContaining('nannyctl start etcd')]);
}, 600_000);
