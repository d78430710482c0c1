import { expect, it } from 'vitest';
import { type Found, order } from '../../../../../src/operations/doctor/ranking.ts';
import { examine, up } from '../facts.ts';
import { type Flags, settingsOf } from '../node-facts.ts';
import { describeCause } from './describe-cause.ts';
import { fails, servingNode, warns } from './scenes.ts';

const forced = settingsOf({ 'force-new-cluster': 'true' });

describeCause('force-new-cluster', {
  reports: {
    'the flag in a cluster of three members': [servingNode({ settings: forced }), fails('m1')],
    'the flag in a cluster of one member': [servingNode({ settings: forced }, [up(1)]), warns('m1')],
  },
  ignores: {
    'the flag with the value false': servingNode({ settings: settingsOf({ 'force-new-cluster': 'false' }) }),
    'a process that has the flag, after the definition has lost it': servingNode({ process: forced }),
    'settings that are generated again at each start': servingNode({ settings: forced, isGenerated: true }),
  },
});

describeCause('definition-differs', {
  reports: {
    'a setting that changes at the next start': [
      servingNode({ differences: [{ kind: 'edited-file', flag: 'config-file', file: 'etcd.yaml' }] }),
      warns('m1'),
    ],
    'a definition that cannot be read': [servingNode({ definitionError: 'invalid YAML' }), warns('m1')],
  },
  ignores: { 'a process that has the settings of its definition': servingNode({ process: settingsOf() }) },
});

describeCause('duplicate-manifest', {
  reports: {
    'a copy of the manifest': [servingNode({ duplicates: ['etcd.yaml.bak'] }), warns('m1', { path: 'etcd.yaml.bak' })],
  },
  ignores: {
    'a single manifest that was edited': servingNode({
      differences: [{ kind: 'edited-file', flag: 'config-file', file: 'etcd.yaml' }],
    }),
  },
});

const configured = (version: string, configFile: string | undefined, flags: Flags = {}) =>
  servingNode({ settings: settingsOf(flags, configFile) }, [up(1, { version })]);

describeCause('gateway-off', {
  reports: {
    'etcd 3.4 with a configuration file': [configured('3.4.23', 'etcd.yaml'), { ...warns('m1'), isAdvice: true }],
  },
  ignores: {
    'etcd 3.4 with flags': configured('3.4.23', undefined),
    'etcd 3.5 with a configuration file': configured('3.5.30', 'etcd.yaml'),
    'a gateway that was turned off on purpose': configured('3.4.23', 'etcd.yaml', { 'enable-grpc-gateway': 'false' }),
  },
});

it('the removal of --force-new-cluster comes before the fix of the error that has ended etcd', () => {
  const found = (code: Found['code'], explainsEnd: boolean): Found => ({
    check: 'node',
    level: 'fail',
    code,
    text: '',
    explainsEnd,
  });
  const ordered = order([found('data-not-writable', true), found('force-new-cluster', false)]);
  expect(ordered.map(({ code }) => code)).toEqual(['force-new-cluster', 'data-not-writable']);
});

it('a running member whose unit has a second ExecStart= fails, and is not told to restart', async () => {
  const node = {
    process: settingsOf(),
    mistakes: () => [{ kind: 'second-command', file: 'override.conf' }] as const,
    differences: [{ kind: 'edited-file', flag: 'config-file', file: 'etcd.yaml' }] as const,
  };
  expect((await examine(servingNode(node)(), 'node')).findings).toMatchObject([
    { level: 'fail', text: expect.stringContaining('second ExecStart='), fix: expect.not.stringContaining('restart') },
  ]);
});
