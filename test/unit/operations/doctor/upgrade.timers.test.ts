import { describe, expect, it } from 'vitest';
import {
  checkUpgrade,
  diagnose,
  type DoctorDependencies,
  type DoctorOptions,
  gatherFacts,
  type UpgradeRequest,
} from '../../../../src/operations/doctor/index.ts';
import type { StoredState } from '../../../../src/ecosystem/upgrade/index.ts';
import { finish, SimulatedCluster } from '../cluster/simulated-cluster.ts';
import { nodeOf, settingsOf } from './node-facts.ts';
import { doctor } from './run-doctor.ts';
import { spansOf } from '../../../support/advice.ts';

const VERSION = { '/version': '{"etcdserver":"3.5.37","etcdcluster":"3.5.0"}' };

async function assess(deps: DoctorDependencies, options: DoctorOptions, request: UpgradeRequest) {
  const facts = await gatherFacts(deps);
  return checkUpgrade(deps, facts, await diagnose(facts, options, 0), request);
}

async function check(cluster: SimulatedCluster, pages: Record<string, string>, request: Partial<UpgradeRequest> = {}) {
  const { access, inspector } = cluster.dependencies();
  const page = async (_url: string, path: string) => ({ status: path in pages ? 200 : 404, text: pages[path] ?? '' });
  const { report, upgrade } = await finish(
    assess(
      { access, print: spansOf, inspector: { ...inspector, page } },
      { checks: ['quota'] },
      { target: '3.6', local: undefined, readCommandLine: () => undefined, ...request },
    ),
  );
  return { isOk: report.isOk, ...upgrade, texts: upgrade.obstacles.map(({ text }) => text).join('\n') };
}

describe('checkUpgrade', () => {
  it('the upgrade check passes a healthy cluster that already runs the target release', async () => {
    expect(await check(new SimulatedCluster(), VERSION, { target: '3.5' })).toMatchObject({
      isOk: true,
      verdict: 'done',
    });
  });

  it('the upgrade check fails while a member is down, even if the members check was not selected', async () => {
    const result = await check(new SimulatedCluster().set({ state: 'down' }, 3), VERSION, { target: '3.5' });
    expect(result).toMatchObject({ isOk: false, verdict: 'unsafe' });
    expect(result.texts).toMatch(/must be healthy first: m3: does not answer.*\n.*its etcd version is unknown/);
  });

  it('a failure of the node makes the step unsafe, even if the check node was not selected', async () => {
    const node = nodeOf({ network: undefined, settings: settingsOf({ 'force-new-cluster': 'true' }), clientUrl: 'c1' });
    const request = { target: '3.6', local: undefined, readCommandLine: () => undefined };
    const cluster = new SimulatedCluster().dependencies();
    const page = async () => ({ status: 200, text: VERSION['/version'] });
    const deps = { ...cluster, inspector: { ...cluster.inspector, page }, node };
    const { upgrade } = await finish(assess(deps, { checks: ['quota'] }, request));
    expect(upgrade.verdict).toBe('unsafe');
    expect(upgrade.obstacles[0]?.text).toContain('--force-new-cluster');
  });

  it("the upgrade check reports the v2 API as not checked if the member's port does not even serve /version", async () => {
    const { access, inspector } = new SimulatedCluster().dependencies();
    const samples = [{ name: 'etcd_cluster_version', labels: new Map([['cluster_version', '3.5']]), value: 1 }];
    const metrics = async (url: string, timeoutMs: number) => [
      ...(await inspector.metrics(url, timeoutMs)),
      ...samples,
    ];
    const request = { target: '3.6', local: undefined, readCommandLine: () => undefined };
    const { upgrade } = await finish(
      assess({ access, print: spansOf, inspector: { ...inspector, metrics } }, {}, request),
    );
    expect(upgrade.from).toBe('3.5');
    expect(upgrade.obstacles.map(({ text }) => text).join()).toContain('not checked: its v2 API');
  });

  it("the upgrade check does not attribute another cluster's data directory to a member", async () => {
    const stored = { memberId: 1n, clusterId: 12345n } as StoredState;
    const local = { name: 'm1', definition: { settings: [], gaps: [] }, stored };
    const result = await check(new SimulatedCluster(), VERSION, { local });
    expect(result).toMatchObject({ isOk: false, verdict: 'unknown' });
    expect(result.texts).toContain('its data directory does not belong to any member that answers');
  });
});

it('doctor warns about a release with data faults, but still passes with --strict', async () => {
  const cluster = new SimulatedCluster(1).set({ status: { version: '3.5.1' } }, 1);
  expect((await doctor(cluster, { checks: ['versions'], isStrict: true })).slice(0, 2)).toEqual([
    'ok',
    'warn release-data-fault m1: etcd 3.5.1 has 14 known data faults, such as: a killed member can lose committed writes',
  ]);
});
