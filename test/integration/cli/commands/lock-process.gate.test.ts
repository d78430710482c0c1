// @also standalone
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { Background } from '../../../support/processes/background.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { run, type RunResult } from '../../../support/processes/run.ts';
import type { Step } from '../../../support/processes/steps.ts';
import { subject } from '../../../support/processes/subject.ts';
import { until } from '../../../support/until.ts';

const WITH_PID_FILE = ['sh', '-c', 'echo $$ >pid; exec "$@"', 'sh'] as const;

/** Runs the built etcdctl, because signals and child processes can only be tested in a separate process. */
describeEtcd('lock as a process, on etcd', (release) => {
  let cluster: EtcdCluster;
  beforeEach(async () => {
    cluster = await startCluster({ release });
  });
  afterEach(() => cluster.stop());

  const actions: Readonly<Record<string, () => Promise<void>>> = {
    'the server dies': () => cluster.members[0]!.kill(),
    'the command may finish': () => writeFile(join(cluster.directory, 'finish'), ''),
    // The kernel merges a signal with a pending signal of the same kind.
    'the signal is delivered': () => {
      const pid = Number(readFileSync(join(cluster.directory, 'pid'), 'utf8'));
      return until(() => /^ShdPnd:\s+0+$/m.test(readFileSync(`/proc/${pid}/status`, 'utf8')));
    },
  };

  const lock = (words: readonly string[], steps?: readonly Step[]): Promise<RunResult> =>
    run({
      argv: [...WITH_PID_FILE, subject('etcdctl'), '--endpoints', cluster.endpoints.join(), 'lock', ...words],
      cwd: cluster.directory,
      env: { PATH: process.env.PATH },
      ...(steps && { steps, shell: (word) => actions[word]!() }),
    });

  it.each([
    ['exit 7', 7, 'Error: exit status 7\n'],
    ['kill -9 $$', 255, 'Error: signal: killed\n'],
    ['kill -TERM $$', 255, 'Error: signal: terminated\n'],
  ])('lock exits with the status of its command `%s`', async (script, exitCode, stderr) => {
    const result = await lock(['n', '--', 'sh', '-c', script]);
    expect([result.exitCode, result.stderr.toString()]).toEqual([exitCode, stderr]);
  });

  it.each(['its reader takes it', 'a signal arrives'])('the warning of a lost lock waits until %s', async (end) => {
    // The loss shows at the next renewal. The job then lets far more than our usual patience pass.
    const job = 'ETCDCTL_API=3 "$0" "$1" lease revoke "${ETCD_LOCK_KEY##*/}" 2>/dev/null && sleep 5 && echo >ended';
    const endpoints = `--endpoints=${cluster.endpoints.join()}`;
    const words = [endpoints, 'lock', 'n', '--ttl=6', '--', 'sh', '-c', job, release.etcdctl, endpoints];
    const command = new Background([subject('etcdctl'), ...words], [2, 'pipe']);
    onTestFinished(() => command.stop());
    await until(() => command.read('ended') !== '');
    await sleep(3000);
    expect(command.ending).toBeNull();
    if (end === 'a signal arrives') command.child.kill('SIGTERM');
    else command.touch('trigger');
    await expect.poll(() => command.ending).toBe(1);
    if (end !== 'a signal arrives') await expect.poll(() => command.read('stderr')).toContain('the lock was lost');
  });

  it('lock runs its command with the lock key in the environment, no stdin, and inherited stdout and stderr', async () => {
    const result = await lock(['a b', '--', 'sh', '-c', 'cat; echo "$ETCD_LOCK_KEY" $ETCD_LOCK_REV; echo err >&2']);
    expect(result.stdout.toString()).toMatch(/^a b\/[0-9a-f]+ \d+\n$/);
    expect(result.stderr.toString()).toBe('err\n');
  });

  it('lock waits for its command to finish, however often it is interrupted', async () => {
    const script =
      'trap "" INT TERM; echo ready; until [ -e finish ]; do sleep 0.01; done; sleep 0.3; echo done; exit 3';
    const result = await lock(
      ['n', '--', 'sh', '-c', script],
      [
        { waitFor: 'ready' },
        { signal: 'SIGTERM' },
        { signal: 'SIGTERM' },
        { signal: 'SIGINT' },
        { shell: 'the command may finish' },
        { waitFor: 'done' },
      ],
    );
    expect(result).toMatchObject({ exitCode: 3, stepFailure: undefined });
  });

  it.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)(
    'if lock receives %s twice, it exits without waiting until the lock is released',
    async (signal, exitCode) => {
      const result = await lock(
        ['n'],
        [{ waitFor: 'n/' }, { shell: 'the server dies' }, { signal }, { shell: 'the signal is delivered' }, { signal }],
      );
      expect(result).toMatchObject({ exitCode, stepFailure: undefined, timedOut: false });
    },
  );

  it('lock says why releasing the lock failed, and how long the lock may stay held', async () => {
    const result = await lock(
      ['n', '--ttl=77', '--command-timeout=2s'],
      [{ waitFor: 'n/' }, { shell: 'the server dies' }, { signal: 'SIGINT' }],
    );
    const stderr = result.stderr.toString();
    expect(result.exitCode).toBe(1);
    expect(stderr).toContain('  the lock may stay held until its lease expires, 77s after it was last renewed\n');
    // A client that has not yet noticed the server's death sends the request, and then loses the connection.
    if (stderr.includes('Error: rpc error: code = Unavailable')) expect(stderr).toContain('the connection was lost');
    else expect(stderr).toMatch(/Error: context deadline exceeded\n[^]*connection refused/);
  });
});
