import { describe, expect, it } from 'vitest';
import { readDefinition } from '../../../../src/host/machine/supervisors/registry.ts';
import { assessUpgrade } from '../../../../src/ecosystem/upgrade/index.ts';
import { STEPS } from '../../../../src/ecosystem/upgrade/rules.ts';
import { textOf } from '../../../support/advice.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';

/** Returns the level and the fix of each obstacle that a member's definition has for an upgrade to a release. */
function obstaclesOf(target: string, text: string, version?: string): string[] {
  const root = new NodeRoot({ '/config': 'name: m1' });
  const members = [
    { name: 'm1', ...(version && { version }), definition: readDefinition(root.put('/etcd.service', text), root.path) },
  ];
  const clusterVersion = STEPS.find(({ to }) => to === target)?.from ?? '';
  const { obstacles } = assessUpgrade(
    { clusterVersion, isAuthEnabled: false, size: 1, members, obstacles: [] },
    target,
  );
  return obstacles
    .filter(({ code, text }) => code.endsWith('-setting') || (version && text.includes('may ignore')))
    .map(({ level, fix }) => `${level} ${textOf(fix ?? '')}`);
}

const unit = (variables: string, flags: string): string =>
  `[Service]\nEnvironment=${variables}\nExecStart=/usr/bin/etcd ${flags}`;

const SHADOWED = 'give ETCD_NAME the value of --name, and remove that flag';
const NO_HOST = "add the member's address to it";
const SKIP = 'experimental-peer-skip-client-san-verification';

describe('a definition', () => {
  it.each([
    ['3.4', unit('ETCD_NAME=a', '--name=a --name=b'), SHADOWED],
    ['3.4', unit('ETCD_NAME=', '--name=a'), SHADOWED],
    ['3.4', unit('ETCD_NAME=%m', '--name=a'), SHADOWED],
    ['3.4', '[Service]\nEnvironment=ETCD_NAME=a\nExecStart=/bin/bash -c "/usr/bin/etcd --name=$ETCD_NAME"', SHADOWED],
    ['3.4', unit('', '--advertise-client-urls=http://a:2379,http://:4001'), NO_HOST],
    ['3.4', 'initial-advertise-peer-urls: https://:2380', NO_HOST],
    ['3.4', 'log-output: default', 'replace log-output with log-outputs: [default]'],
    ['3.6', 'name: a\nauto-compaction-mode: ""', 'remove it'],
    ['3.6', unit('', '--auto-compaction-mode='), 'remove it'],
    [
      '3.7',
      `${SKIP}: true`,
      `replace ${SKIP} with skip-client-san-verification: true in the section peer-transport-security`,
    ],
  ])('the upgrade check to %s fails for the member definition %j', (target, text, fix) => {
    expect(obstaclesOf(target, text)).toEqual([`fail for ${target}, ${textOf(fix ?? '')}`]);
  });

  it.each([
    ['3.4', unit('ETCD_NAME=a', '--data-dir=/a')],
    ['3.4', unit('ETCD_NAME=a', '--name=a --config-file=/config')],
    ['3.4', unit('', '--listen-client-urls=http://:2379 --advertise-client-urls=http://[::1]:2379')],
    ['3.4', unit('', '--log-output=default')],
    ['3.4', 'log-output:'],
    ['3.6', 'name: a\nauto-compaction-mode:'],
    ['3.6', unit('ETCD_AUTO_COMPACTION_MODE=', '')],
  ])('the upgrade check to %s passes for the member definition %j', (target, text) => {
    expect(obstaclesOf(target, text)).toEqual([]);
  });

  it.each([
    ['3.4', '3.3.15', unit('ETCD_LOG_LEVEL=warning', ''), 'unknown'],
    ['3.4', '3.3.15', unit('ETCD_LOG_LEVEL=warn', ''), undefined],
    ['3.4', '3.3.15', 'log-outputs: stderr', 'skipped'],
    ['3.4', '3.3.15', unit('ETCD_PRE_VOTE=True', ''), undefined],
    ['3.4', '3.3.15', unit('ETCD_PRE_VOTE=yes', ''), 'unknown'],
    ['3.5', '3.4.23', unit('ETCD_PEER_CLIENT_CERT_AUTH=true', ''), undefined],
    ['3.5', '3.4.23', unit('ETCD_PEER_CLIENT_CERT_FILE=/a', ''), 'skipped'],
    ['3.6', '3.5.30', unit('ETCD_FEATURE_GATES=A=true', ''), 'skipped'],
    ['3.6', '3.5.30', unit('ETCD_FEATURE_GATES=A=true', '--config-file=/config'), undefined],
    ['3.6', '3.5.4', unit('ETCD_TLS_MAX_VERSION=1.2', ''), 'skipped'],
    ['3.6', '3.5.30', unit('ETCD_TLS_MAX_VERSION=TLS1.2', ''), undefined],
  ])(
    'a setting that %s reads and %s may ignore is named unless it is known to work: %j',
    (target, version, text, level) => {
      expect(obstaclesOf(target, text, version)[0]?.split(' ')[0]).toBe(level);
    },
  );

  it('the upgrade advice writes log-outputs as a list, because etcd refuses a plain string there', () => {
    expect(obstaclesOf('3.5', 'log-output: [stderr]')).toEqual([
      'warn for 3.5, replace log-output with log-outputs: [stderr]',
    ]);
  });
});
