/** Tests `doctor` and the probes of `endpoint health` while members stop, hang and come back. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { openClient } from '../../../../src/client/index.ts';
import { findReleases } from '../../../support/servers/binaries.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { OwnCluster } from '../../../support/servers/own-cluster.ts';
import { run, type RunResult } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';

/** All checks except those that depend on the speed of this machine. */
const checks = 'members,leader,certificates,alarms,quota,space,versions,learners,lag,files,transport,hash';
const allWell = `ok    ${checks.replaceAll(',', ', ')}\n`;
const down =
  /^FAIL {2}members {2}(\S+): does not answer at http:.*: context deadline exceeded: .*\n {15}start etcd there/;

const etcdctl = (...argv: string[]): Promise<RunResult> => run({ argv: [subject('etcdctl'), ...argv] });
const doctor = (...argv: string[]): Promise<RunResult> =>
  etcdctl('doctor', `--only=${checks}`, '--command-timeout=2s', ...argv);
/** In a healthy cluster no request waits for its timeout, so the timeout can be long enough for a busy machine. */
const LONG_TIMEOUT = '--command-timeout=30s';

async function isLeader(endpoint: string): Promise<boolean> {
  const client = await openClient({ ...defaultSettings.client, endpoints: [endpoint] });
  const { header, leader } = await client.maintenance.status().finally(() => client.close());
  return header?.member_id === leader;
}

const release = findReleases().at(-1);

describe.skipIf(release === undefined)(`beside etcd ${release?.version} with certificates`, () => {
  let cluster: EtcdCluster;
  let flags: string[];
  beforeAll(async () => {
    if (release === undefined) return;
    cluster = await startCluster({ release, members: 3, transport: 'mtls' });
    const { directory, caFile } = cluster.credentials ?? {};
    flags = [
      `--endpoints=https://${cluster.endpoints[0]}`,
      `--cacert=${caFile}`,
      `--cert=${directory}/client.crt`,
      `--key=${directory}/client.key`,
    ];
  }, 60_000);
  afterAll(() => cluster?.stop());

  it('doctor finds nothing in a healthy cluster, and then finds a member that hangs', async () => {
    const healthy = await doctor(...flags, LONG_TIMEOUT);
    expect(healthy.exitCode).toBe(0);
    // The certificates of these tests expire in 30 days, but that is their whole lifetime.
    expect(String(healthy.stdout)).not.toMatch(/^WARN/m);
    // A release that is not the newest of its series gets advice, and `versions` is then not in the line.
    expect(String(healthy.stdout).replace(' versions,', '')).toContain(allWell.replace(' versions,', ''));

    cluster.members[1]?.pause();
    const hanging = await doctor(...flags);
    cluster.members[1]?.resume();
    expect(String(hanging.stdout)).toMatch(/^FAIL {2}members +m2: does not answer at https:/);
    expect(hanging.exitCode).toBe(1);
  });
});

describe('beside our server', () => {
  let cluster: OwnCluster;
  beforeAll(async () => {
    cluster = await OwnCluster.started({ size: 3 });
  }, 120_000);
  afterAll(() => cluster?.end());

  it('doctor finds nothing in a healthy cluster, and health probes notice a member that stops and restarts', async () => {
    const [first = '', other = ''] = cluster.endpoints;
    const [, second, third] = cluster.places;
    if (second === undefined || third === undefined) throw new Error('three members are needed');
    const endpoint = `--endpoints=${first}`;
    const waited = await etcdctl('endpoint', 'health', '--cluster', '--wait=60s', endpoint);
    expect(waited.exitCode).toBe(0);
    expect(String((await doctor(endpoint, LONG_TIMEOUT)).stdout)).toBe(allWell);

    // Stop a follower, because the next commands would otherwise run during an election.
    const follower = (await isLeader(other)) ? third : second;
    await cluster.kill(follower);
    const missing = await doctor(endpoint);
    expect(down.exec(String(missing.stdout))?.[1]).toBe(follower.name);
    const quorum = ['endpoint', 'health', '--quorum', '--exit-codes', '--command-timeout=15s', endpoint];
    expect((await etcdctl(...quorum)).exitCode).toBe(0);
    const dead = await etcdctl(
      'endpoint',
      'health',
      '--exit-codes',
      '--command-timeout=1s',
      `--endpoints=127.0.0.1:${follower.client}`,
    );
    expect(dead.exitCode).toBe(10);

    const waiting = etcdctl('endpoint', 'health', '--cluster', '--wait=60s', endpoint);
    cluster.start(follower);
    expect((await waiting).exitCode).toBe(0);
  }, 150_000);

  it('doctor reports a lost quorum even though it cannot log in', async () => {
    const endpoint = `--endpoints=${cluster.endpoints[0]}`;
    for (const line of ['user add root:secret', 'user grant-role root root', 'auth enable']) {
      expect((await etcdctl(endpoint, LONG_TIMEOUT, ...line.split(' '))).exitCode).toBe(0);
    }
    for (const place of cluster.places.slice(1)) await cluster.kill(place);
    const probe = async () =>
      (await etcdctl('endpoint', 'health', '--exit-codes', '--user=root:secret', endpoint)).exitCode;
    await expect.poll(probe, { timeout: 60_000 }).toBe(13);
    const { exitCode, stdout } = await doctor('--user=root:secret', endpoint);
    expect([exitCode, String(stdout)]).toEqual([1, expect.stringMatching(/^FAIL +leader +there is no leader/)]);
  }, 150_000);
});
