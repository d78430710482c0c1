/** `doctor` on real etcd in each layout: no false alarm while it is healthy, and no false ok once a member has failed. */
import { describe, it } from 'vitest';
import { type EtcdRelease, findRelease, findReleases, lastOrEach, SERIES } from '../../../support/servers/binaries.ts';
import { run } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';
import { layouts } from './layouts.ts';
import { Nodes } from './nodes.ts';
import { skipped } from '../../../support/skipped.ts';

interface Entry {
  readonly check: string;
  readonly member?: string;
  readonly level: string;
  readonly code: string;
}

/**
 * These checks depend on the speed of this machine, which other tests keep busy. The check `files` still covers
 * metrics.
 */
const SPEED_CHECKS = 'disk,load,network';

async function doctor({ home, credentials }: Nodes, flags: readonly string[]) {
  const { exitCode, stdout, stderr } = await run({
    argv: [subject('etcdctl'), 'doctor', '-w=json', `--skip=${SPEED_CHECKS}`, ...credentials, ...flags],
    env: { HOME: home, PATH: `${home}/bin:${process.env.PATH}` },
    timeoutMs: 90_000,
  });
  const checks: Entry[] = JSON.parse(String(stdout)).checks;
  return {
    exitCode,
    // The warning about an old release does not depend on the layout.
    findings: checks.filter(({ level, code }) => !['ok', 'skipped'].includes(level) && code !== 'release-data-fault'),
    skips: checks.filter(({ level, code }) => level === 'skipped' && code !== 'skip-requested'),
    text: `${JSON.stringify(checks.filter(({ level }) => level !== 'ok'))}\n${String(stderr)}`,
  };
}

/** The dial timeout also covers a login, whose bcrypt is slow on a busy machine. */
const PATIENT = ['--command-timeout=30s', '--dial-timeout=30s'];

const canBeGrpcOnly = ({ series, version }: EtcdRelease): boolean =>
  Number(version.split('.')[2]) >= ({ '3.3': Infinity, '3.4': 25, '3.5': 8, '3.6': 0, '3.7': 0 }[series] ?? 0);

/** The oldest and the newest release, or every release in a soak. */
const releases = [findRelease('3.3') ?? [], lastOrEach(findReleases(process.env, SERIES.slice(1)))].flat();

const cases = Object.entries(layouts).flatMap(([name, layout]) =>
  releases
    .filter((release) => !layout.isGrpcOnly || canBeGrpcOnly(release))
    .map((release) => [`${name}, etcd ${release.version}`, layout, release] as const),
);

if (cases.length === 0) skipped('doctor judges every layout', 'needs a real etcd');

describe.concurrent.each(cases)('%s', (_name, layout, release) => {
  it('doctor passes while the cluster is healthy, and fails once a member has failed', { timeout: 240_000 }, async ({
    expect,
    onTestFinished,
    skip,
  }) => {
    if (layout.missing !== undefined) skip(layout.missing);
    const cluster = new Nodes(release);
    onTestFinished(() => cluster.stop());
    await cluster.start(layout);
    const followers = await cluster.followers();
    const flags = await layout.connect(cluster, followers);

    // On a busy machine, the requests of a healthy run can take longer than the default timeout.
    const healthy = await doctor(cluster, layout.waitsForTimeout ? flags : [...flags, ...PATIENT]);
    expect(healthy, healthy.text).toMatchObject({ exitCode: 0, findings: [] });
    expect([...new Set(healthy.skips.map(({ code }) => code))].sort(), healthy.text).toEqual(layout.skips ?? []);
    expect(healthy.skips.filter(({ check }) => check === 'leader' || check === 'alarms')).toEqual([]);

    if (layout.hidesFaultsIn === release.series) return;
    // Use the second follower, because it is neither the first member nor the member that a tunnel leads to.
    const victim = cluster.members[followers[1]!]!;
    await victim[layout.fault ?? 'kill']();
    const sick = await doctor(cluster, flags);
    expect(sick.exitCode, sick.text).toBe(1);
    expect(sick.findings.map(({ code }) => code).join(), sick.text).toMatch(layout.symptom ?? 'member-down');
    expect(sick.text).not.toMatch(/recovery|no leader|quorum/);
  });
});
