import { describe, expect, it } from 'vitest';
import {
  assessFiles,
  assessUpgrade,
  hasPassed,
  type MemberFacts,
  parseTarget,
  type Setting,
  type StoredState,
  type UpgradeFacts,
  type UpgradeReport,
} from '../../../../src/ecosystem/upgrade/index.ts';
import { textOf } from '../../../support/advice.ts';

const clean: StoredState = {
  memberId: 1n,
  clusterId: 9n,
  clusterVersion: '3.5.0',
  isAuthEnabled: false,
  size: 1,
  clientUrl: 'https://127.0.0.1:2379',
  v2Paths: { inSnapshot: [], afterLog: [] },
  v2Methods: [],
  v2MemberRequests: 0,
  formerMembers: [],
  staleLearners: [],
  learnersAtStart: 0,
};

const member = (version: string, changes: Partial<MemberFacts> = {}): MemberFacts => ({
  name: 'm1',
  version,
  stored: clean,
  definition: { settings: [], gaps: [] },
  v2Api: { isOn: false },
  ...changes,
});

function assess(target: string, members: MemberFacts[], changes: Partial<UpgradeFacts> = {}): UpgradeReport {
  const clusterVersion = members[0]?.version ?? '';
  const facts = { clusterVersion, isAuthEnabled: false, size: members.length, members, obstacles: [], ...changes };
  return assessUpgrade(facts, target);
}

const summary = ({ verdict, obstacles }: UpgradeReport): string =>
  [verdict, ...obstacles.map(({ level, code }) => `${level} ${code}`)].join(', ');

const withStored = (changes: Partial<StoredState>, version = '3.5.32'): MemberFacts =>
  member(version, { stored: { ...clean, ...changes } });

describe('the verdict', () => {
  const onlyFlags = member('3.3.15', { stored: undefined, definition: { settings: [], gaps: ['variables'] } });
  const remote = member('3.5.32', { name: 'm2', stored: undefined });
  it.each<[string, string, MemberFacts[], string, Partial<UpgradeFacts>?]>([
    ['all is checked', '3.6', [member('3.5.32')], 'safe'],
    ['no data directory', '3.6', [remote], 'unknown, unknown not-checked'],
    ['a step that needs no data directory', '3.5', [member('3.4.38', { stored: undefined })], 'safe'],
    ["only this host's data directory", '3.6', [member('3.5.32'), remote], 'partial, skipped not-checked'],
    ['an unreadable one', '3.6', [member('3.5.32', { stored: { error: 'x' } })], 'unknown, unknown not-checked'],
    ['no definition', '3.6', [member('3.5.32', { definition: undefined })], 'unknown, unknown not-checked'],
    ["only a member's flags", '3.4', [onlyFlags], 'unknown, unknown not-checked'],
    ["only this host's definition", '3.4', [member('3.3.15'), onlyFlags], 'partial, skipped not-checked'],
    ['an upgraded member on this host', '3.4', [onlyFlags, member('3.4.42')], 'partial, skipped not-checked'],
    ['no HTTP', '3.6', [member('3.5.32', { v2Api: undefined })], 'partial, skipped not-checked'],
    ['an old patch of 3.5', '3.6', [member('3.5.31')], 'safe, warn least-patch'],
    ['an old patch of 3.6', '3.7', [member('3.6.10')], 'unsafe, fail least-patch'],
    ['the least patch of 3.6', '3.7', [member('3.6.11')], 'safe'],
    ['a target with a data fault', '3.5.1', [member('3.4.38')], 'safe, warn target-data-fault'],
    ['the target in use', '3.5', [member('3.5.30')], 'done'],
    ['an older target', '3.4', [member('3.5.30')], 'unsafe, fail target-older'],
    ['a release without rules', '3.4', [member('3.2.32')], 'unknown, unknown not-checked'],
    [
      'no cluster version',
      '3.5',
      [member('3.4.38')],
      'unknown, unknown not-checked',
      { clusterVersion: { error: 'x' } },
    ],
    ['a step under way', '3.5', [member('3.4.38'), member('3.5.32')], 'safe'],
    ['a step that is left unfinished', '3.6', [member('3.4.38'), member('3.5.32')], 'unsafe, fail cluster-version'],
    [
      'a version that has not risen',
      '3.5',
      [member('3.5.32')],
      'unsafe, fail cluster-version',
      { clusterVersion: '3.4.0' },
    ],
    ['authentication', '3.5', [member('3.4.38')], 'unsafe, fail auth-enabled', { isAuthEnabled: true, size: 3 }],
    ['authentication on a single member', '3.5', [member('3.4.38')], 'safe', { isAuthEnabled: true }],
    [
      'unknown authentication',
      '3.5',
      [member('3.4.38')],
      'unknown, unknown not-checked',
      { isAuthEnabled: { error: 'x' }, size: 3 },
    ],
    [
      'a mark that 3.6 repairs',
      '3.6',
      [withStored({ staleLearners: ['a'], learnersAtStart: 1 })],
      'safe, warn stale-learners',
    ],
    [
      'two learners at the start',
      '3.6',
      [withStored({ staleLearners: ['a'], learnersAtStart: 2 })],
      'unsafe, fail stale-learners',
    ],
    ["3.5's own v2 requests before 3.6", '3.6', [withStored({ v2MemberRequests: 1 })], 'safe'],
    ["3.5's own v2 requests before 3.7", '3.7', [withStored({ v2MemberRequests: 1 }, '3.6.14')], 'safe'],
    [
      "3.5's own v2 requests before 3.7.3",
      '3.7.3',
      [withStored({ v2MemberRequests: 1 }, '3.6.14')],
      'unsafe, warn target-data-fault, fail v2-member-requests',
    ],
    [
      "3.5's own v2 requests before 3.7.4",
      '3.7.4',
      [withStored({ v2MemberRequests: 1 }, '3.6.14')],
      'safe, warn target-data-fault',
    ],
    ['the last release of a series that has ended', '3.4.45', [member('3.3.15')], 'safe'],
  ])('the upgrade check gives the expected verdict with %s', (_, target, members, expected, changes) => {
    const report = assess(target, members, changes);
    expect(summary(report)).toBe(expected);
    expect(hasPassed(report)).toBe(!expected.startsWith('un'));
    expect(hasPassed(report, true)).toBe(!expected.includes(','));
  });

  it('for an upgrade across several etcd releases, the verdict covers only the first step, and obstacles to later steps are listed separately', () => {
    const report = assess('3.7', [withStored({ formerMembers: ['a'] }, '3.3.15')]);
    expect(summary(report)).toBe('safe');
    expect(report.steps.map(({ advised }) => advised)).toEqual(['3.4.45', '3.5.37', '3.6.18', '3.7.5']);
    expect(report.later).toMatchObject([{ before: '3.6', code: 'former-members', source: expect.any(String) }]);
  });

  it('the upgrade verdict is unknown if one of several data directories cannot be read', () => {
    const members = [
      { name: 'a', stored: { ...clean, clusterVersion: '3.4.0' } },
      { name: 'b', stored: { error: 'x' } },
    ];
    expect(assessFiles(members, [], '3.5').verdict).toBe('unknown');
  });
});

describe('a removed setting', () => {
  const of = (kind: Setting['kind'], name: string, flag: string, value?: string): Setting => ({
    kind,
    name,
    flag,
    value,
  });
  const gate = 'experimental-initial-corrupt-check';
  it.each<[string, Setting, string]>([
    [
      '3.4',
      of('variable', 'ETCD_CA_FILE', 'ca-file', 'a'),
      'fail replace ETCD_CA_FILE with ETCD_TRUSTED_CA_FILE=a and ETCD_CLIENT_CERT_AUTH=true',
    ],
    [
      '3.4',
      of('key', 'peer-transport-security.ca-file', 'peer-ca-file', 'a'),
      'fail replace peer-transport-security.ca-file with trusted-ca-file: a and client-cert-auth: true in the section peer-transport-security',
    ],
    ['3.4', of('key', 'client-transport-security.ca-file', 'ca-file', ''), ''],
    ['3.5', of('flag', '--debug', 'debug', 'true'), 'fail replace --debug with --log-level=debug'],
    ['3.5', of('key', 'debug', 'debug', 'false'), 'warn remove debug'],
    [
      '3.5',
      of('variable', 'ETCD_LOGGER', 'logger', 'capnslog'),
      'fail replace ETCD_LOGGER=capnslog with ETCD_LOGGER=zap',
    ],
    ['3.5', of('flag', '--logger', 'logger', 'zap'), ''],
    ['3.5', of('flag', '--log-output', 'log-output'), 'fail replace --log-output with --log-outputs=VALUE'],
    ['3.6', of('variable', 'ETCD_PROXY', 'proxy', 'off'), 'warn remove ETCD_PROXY'],
    ['3.6', of('flag', '--v2-deprecation', 'v2-deprecation', 'not-yet'), 'fail remove --v2-deprecation=not-yet'],
    ['3.6', of('flag', `--${gate}`, gate, 'true'), ''],
    [
      '3.7',
      of('flag', `--${gate}`, gate, 'true'),
      `fail replace --${gate} with --feature-gates=InitialCorruptCheck=true`,
    ],
    [
      '3.7',
      of('key', gate, gate, 'true'),
      `warn remove ${gate}, and add InitialCorruptCheck=true to the list in feature-gates`,
    ],
  ])('the upgrade check to %s gives the expected advice for the removed setting %j', (target, setting, expected) => {
    const version = `3.${Number(target.at(-1)) - 1}.99`;
    const { obstacles } = assess(target, [member(version, { definition: { settings: [setting], gaps: [] } })]);
    expect(
      obstacles.map(({ level, fix }) => `${level} ${(fix && textOf(fix))?.replace(`for ${target}, `, '')}`).join(),
    ).toBe(expected);
  });
});

it('a removed variable does not block an upgrade if there is a configuration file, because etcd then ignores variables', () => {
  const settings = [{ kind: 'variable', name: 'ETCD_LOGGER', flag: 'logger', value: 'capnslog' } as const];
  const definition = { settings, configFile: 'etcd.yml', gaps: [] };
  expect(summary(assess('3.5', [member('3.4.38', { definition })]))).toBe('safe');
});

describe('v2 keys', () => {
  const paths = ["/1/it's $(a) b?"];
  const stored = { ...clean, v2Paths: { inSnapshot: paths, afterLog: paths } };

  it('v2 keys with special characters are escaped in the suggested command that deletes them', () => {
    expect(assess('3.6', [member('3.5.32', { stored })]).obstacles[0]?.fix).toContain(
      String.raw`: curl -X DELETE 'https://127.0.0.1:2379/v2/keys/it'\''s%20%24(a)%20b%3F?recursive=true'`,
    );
  });

  it('the upgrade check does not report v3 keys as v2 keys if --experimental-enable-v2v3 exposes them', () => {
    const flag = 'experimental-enable-v2v3';
    const v2Api = { isOn: true, url: 'http://127.0.0.1:2379', keys: ['/a'] } as const;
    const definition = { settings: [{ kind: 'flag', name: `--${flag}`, flag, value: '/v2' } as const], gaps: [] };
    expect(summary(assess('3.6', [member('3.5.32', { v2Api })]))).toContain('v2-keys');
    expect(summary(assess('3.6', [member('3.5.32', { v2Api, definition })]))).not.toContain('v2-keys');
  });

  it("v2 keys are only a warning if the member's settings skip etcd's v2 check", () => {
    const flag = 'v2-deprecation';
    const settings = [{ kind: 'flag', name: `--${flag}`, flag, value: 'write-only-skip-check' } as const];
    const members = [member('3.5.32', { stored, definition: { settings, gaps: [] } })];
    expect(summary(assess('3.6', members))).toBe('safe, warn v2-keys');
    expect(summary(assess('3.6.12', members))).toBe('unsafe, warn target-data-fault, fail v2-keys');
  });
});

it('an upgrade target is accepted only if there are rules for that release', () => {
  expect(['3.6', 'v3.6.5', '3.5.24-0'].map(parseTarget)).toEqual(['3.6', '3.6.5', '3.5.24']);
  expect(['', '3', '3.3', '3.8', '3.60', '3.6.x', 'latest'].filter(parseTarget)).toEqual([]);
});
