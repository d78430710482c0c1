/** A shell that loses its terminal sends SIGHUP to the process group of each job. `nohup` protects a job from that. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { OwnEtcd, ownCommand } from '../../support/servers/own-etcd.ts';
import { run, shellQuote } from '../../support/processes/run.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { until } from '../../support/until.ts';
import { builtFile, onNode } from '../package/standalone/file.ts';

const directory = temporaryFolder('nohup-');
const ANY_PORT = 'http://127.0.0.1:0';
const JOB = 'echo $$ >pid; until [ -e finish ]; do sleep 0.05; done; echo "$KEPT" >done';
let server: OwnEtcd;
let endpoint = '';

const loggedAddress = (message: string): string =>
  new RegExp(`${message}.*?"address":"([^"]*)"`).exec(server.log)?.[1] ?? '';

beforeAll(async () => {
  const flags = ['listen-client', 'advertise-client', 'listen-peer'].map((name) => `--${name}-urls=${ANY_PORT}`);
  const peer = ['--initial-advertise-peer-urls', ANY_PORT, '--initial-cluster', `default=${ANY_PORT}`];
  const underNohup = ['bash', '-c', 'nohup "$@"', 'bash', ...ownCommand] as const;
  server = new OwnEtcd([`--data-dir=${directory}/data`, ...flags, ...peer], {}, underNohup);
  await server.says('ready to serve client requests');
  endpoint = loggedAddress('serving client traffic');
});
afterAll(() => server.stop('SIGKILL'));

it('a server on port 0 logs the ports that it has bound', async () => {
  expect((await fetch(`http://${endpoint}/health`)).status).toBe(200);
  expect((await fetch(`${loggedAddress('serving peer traffic')}/members`)).status).toBe(200);
});

it('a server under nohup survives a hangup', async () => {
  process.kill(server.pid, 'SIGHUP');
  expect((await fetch(`http://${endpoint}/health`)).status).toBe(200);
  expect(server.hasEnded).toBe(false);
});

describe.each([
  ['on Node.js', onNode],
  ['standalone', builtFile],
])('%s', (_, programOf) => {
  const envOf = () => ({ PATH: process.env['PATH'], ETCDCTL_ENDPOINTS: endpoint, KEPT: 'yes' });
  const lockIn = (cwd: string): string =>
    [programOf('etcdctl'), 'lock', cwd, '--', 'sh', '-c', JOB].map(shellQuote).join(' ');

  async function startJob(script: (lock: string) => string): Promise<{ cwd: string; job: ChildProcess; pid: number }> {
    const cwd = mkdtempSync(join(directory, 'job-'));
    const job = spawn('bash', ['-c', script(lockIn(cwd))], { cwd, env: envOf(), stdio: 'ignore', detached: true });
    onTestFinished(() => writeFileSync(join(cwd, 'finish'), ''));
    await until(() => existsSync(join(cwd, 'pid')));
    return { cwd, job, pid: job.pid ?? Number.NaN };
  }

  it.each([
    ['under nohup', (lock: string) => `nohup ${lock}`],
    ['in a script under nohup', (lock: string) => `nohup bash -c ${shellQuote(`${lock}; exit $?`)}`],
    ['in a script that ignores SIGHUP', (lock: string) => `trap '' HUP; ${lock}; exit $?`],
  ])('lock and its command survive a hangup %s', async (__, script) => {
    const { cwd, job, pid } = await startJob(script);
    const ended = once(job, 'exit');
    process.kill(-pid, 'SIGHUP');
    writeFileSync(join(cwd, 'finish'), '');
    expect(await ended).toEqual([0, null]);
    expect(readFileSync(join(cwd, 'done'), 'utf8')).toBe('yes\n');
  });

  it('under nohup, watch and its command survive a hangup', async () => {
    const watch = [programOf('etcdctl'), 'watch', '--rev=1', 'watched', '--', 'sh', '-c', JOB]
      .map(shellQuote)
      .join(' ');
    await run({ argv: [programOf('etcdctl'), 'put', 'watched', '1'], env: envOf() });
    const { cwd, job, pid } = await startJob(() => `nohup ${watch}`);
    const ended = once(job, 'exit');
    process.kill(-pid, 'SIGHUP');
    writeFileSync(join(cwd, 'finish'), '');
    await until(() => existsSync(join(cwd, 'done')) || job.signalCode !== null || job.exitCode !== null);
    expect([job.exitCode, job.signalCode]).toEqual([null, null]);
    process.kill(-pid, 'SIGKILL');
    expect(await ended).toEqual([null, 'SIGKILL']);
  });

  it('without nohup, a hangup ends lock', async () => {
    const { job, pid } = await startJob((lock) => lock);
    process.kill(-pid, 'SIGHUP');
    expect(await once(job, 'exit')).toEqual([null, 'SIGHUP']);
  });

  it("under nohup, SIGTERM to the process group still ends lock's command", async () => {
    const { cwd, job, pid } = await startJob((lock) => `nohup ${lock}`);
    process.kill(-pid, 'SIGTERM');
    expect(await once(job, 'exit')).toEqual([255, null]);
    expect(existsSync(join(cwd, 'done'))).toBe(false);
  });

  it('a job that sh has started under nohup from a terminal survives a hangup', async () => {
    const cwd = mkdtempSync(join(directory, 'job-'));
    const hangUp = 'until [ -s pid ]; do sleep 0.05; done; kill -HUP $! $(cat pid); touch finish; wait $!';
    const argv = ['sh', '-c', `nohup ${lockIn(cwd)} & ${hangUp}`] as const;
    expect((await run({ argv, cwd, env: envOf(), terminal: true })).exitCode).toBe(0);
  });

  it("under nohup, a command that does not exist gets Go's error", async () => {
    const argv = ['bash', '-c', 'nohup "$0" lock missing -- no-such-program', programOf('etcdctl')] as const;
    const { stderr } = await run({ argv, env: envOf() });
    expect(String(stderr)).toContain('exec: "no-such-program": executable file not found in $PATH');
  });
});
