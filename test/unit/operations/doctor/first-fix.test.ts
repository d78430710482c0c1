/** The first fix has to cure the incident at the first try. */
import { expect, it } from 'vitest';
import { examine } from '../../../../src/operations/doctor/engine.ts';
import type { LocalNode, Volume } from '../../../../src/host/machine/facts/index.ts';
import { recordedLog } from '../../../support/etcd-logs/recorded.ts';
import { read, zap } from '../../host/etcd-log/read.ts';
import { factsOf, up, withoutList } from './facts.ts';
import { dataOf, nodeOf, settingsOf } from './node-facts.ts';

async function onStoppedNode(text: string, changes: Partial<LocalNode>) {
  const known = { name: 'm1', isRunning: false, logCommand: undefined, supervisor: undefined, unread: [] };
  const records = async () => [{ ...known, log: await read(text), sources: ['etcd.log'] }];
  const node = nodeOf({ isStopped: true, data: dataOf(0n, { clusterVersion: () => '3.3.0' }), ...changes });
  return (await examine(withoutList({ node, records }), ['node', 'log'])).findings.filter(
    ({ level }) => level === 'fail',
  );
}

it('if etcd logs one refused setting, the fix covers all settings that this release refuses, and reloads the unit', async () => {
  const refused = (since: string, flag: string) => ({ since, flag, text: flag, fix: `correct ${flag}` });
  const log = zap(0, 'fatal', 'conflicting environment variable is shadowed by corresponding command-line flag', {
    'environment-variable': 'ETCD_LISTEN_CLIENT_URLS',
  });
  const findings = await onStoppedNode(log, {
    refusedSettings: [refused('3.4', 'listen-client-urls'), refused('3.4', 'name'), refused('3.6', 'enable-v2')],
    advice: { ...nodeOf().advice, reload: 'reload' },
  });
  expect(findings).toMatchObject([
    {
      code: 'setting-refused',
      member: 'm1',
      fix: 'correct listen-client-urls; then correct name; then reload; then start',
    },
  ]);
});

it('a panic in the database on a full disk is not reported as damage', async () => {
  const withFree = async (freeBytes: number) => {
    const sizes = { totalBytes: 1e11, freeBytes, databaseBytes: 0, walBytes: 0 };
    const volume: Volume = { ...sizes, path: '/', hasFreeInodes: true, isInMemory: false, spaceUsers: () => [] };
    const findings = await onStoppedNode(recordedLog('3.6', 'database-damaged'), {
      data: dataOf(0n, { volumes: () => [volume] }),
    });
    return findings.map(({ code }) => code);
  };
  expect(await withFree(0)).toEqual(['disk-nearly-full']);
  expect(await withFree(1e10)).toEqual(['data-unreadable']);
});

it('a gateway that is off comes before the general warning about plaintext', async () => {
  const settings = settingsOf({}, 'etcd.yaml');
  const states = [up(1, { version: '3.4.23' }, { clientURLs: ['http://10.0.0.1:2379'] })];
  const { findings } = await examine(factsOf(states, { node: nodeOf({ settings }) }), [
    'transport',
    'versions',
    'node',
  ]);
  const codes = findings.map(({ code }) => code);
  expect(codes).toEqual(['gateway-off', 'plaintext', 'release-data-fault']);
});

const OVERLAP = { 'listen-client-urls': 'https://0.0.0.0:2379,https://10.0.0.1:2379' };
const NAME = { 'listen-client-urls': 'https://m1.example:2379' };
const TIMING = { 'election-timeout': '100' };
const NO_IP = 'expected IP in URL for binding (https://m1.example:2379)';
const failedWith = (error: string, flags: Record<string, string>) =>
  onStoppedNode(zap(0, 'fatal', 'failed to verify flags', { error }), { settings: settingsOf(flags) });

it.each([
  [NO_IP, OVERLAP],
  [NO_IP, { 'listen-client-urls': 'https://10.0.0.7:2379' }],
  ['--advertise-client-urls is required when --listen-client-urls is set explicitly', TIMING],
  ['write /var/lib/etcd/member: no space left on device', NAME],
])('the logged error "%s" comes before the error that doctor predicts for %j', async (error, flags) => {
  expect(await failedWith(error, flags)).toMatchObject([
    { check: 'log', text: expect.stringContaining(error) },
    { check: 'node', text: expect.stringMatching(/^a later start would meet another fault: /) },
  ]);
});

it.each([
  [NO_IP, NAME],
  ['--election-timeout[100ms] should be at least as 5 times as --heartbeat-interval[100ms]', TIMING],
])('the logged error "%s" confirms the prediction, whose fix is more exact', async (error, flags) => {
  expect(await failedWith(error, flags)).toMatchObject([{ check: 'node', text: expect.stringMatching(/^its /) }]);
});
