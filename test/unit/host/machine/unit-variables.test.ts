/** What a unit's command means if it has variables that the unit does not define, or lines that are not continued. */
import { expect, it } from 'vitest';
import { findLocalMember } from '../../../../src/host/machine/index.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';

function read(lines: readonly string[], name = 'etcd') {
  const root = new NodeRoot({ [`/etc/systemd/system/${name}.service`]: ['[Service]', ...lines].join('\n') });
  const { definition, warnings } = findLocalMember({ env: {}, userId: undefined }, { root: root.path, member: '' });
  return { dataDir: definition?.dataDir?.slice(root.path.length), isComplete: definition?.gaps.length === 0, warnings };
}

const ETCD = 'ExecStart=/usr/bin/etcd';
const FILE = 'EnvironmentFile=-/etc/default/etcd';

it.each<[string[], string | undefined]>([
  [['StateDirectory=etcd', `${ETCD} --data-dir=\${STATE_DIRECTORY}/m`], '/var/lib/etcd/m'],
  [['StateDirectory=etcd', `${ETCD} --data-dir $STATE_DIRECTORY`], '/var/lib/etcd'],
  [['StateDirectory=a b', `${ETCD} --data-dir=\${STATE_DIRECTORY}`], undefined],
  [['RuntimeDirectory=etcd', `${ETCD} --data-dir=\${RUNTIME_DIRECTORY}`], undefined],
  [[FILE, `${ETCD} --data-dir=\${HOME}/etcd`], undefined],
  [[FILE, `${ETCD} --data-dir $DATA`], undefined],
  [[FILE, `${ETCD} --name=m --data-dir=\${DATA}`], '/m.etcd'],
  [[FILE, `${ETCD} --data-dir=\${BASE}/etcd`], '/etcd'],
  [['PassEnvironment=DATA', `${ETCD} --data-dir=\${DATA}`], undefined],
  [['EnvironmentFile=/etc/%m', `${ETCD} --listen-client-urls=http://127.0.0.1:1 --data-dir=\${DATA}`], undefined],
  [['Environment=BASE=', `${ETCD} --data-dir=\${BASE}/etcd`], '/etcd'],
])('the unit %j has the data directory %s', (lines, dataDir) => {
  expect(read(lines).dataDir).toBe(dataDir);
});

it.each<[string[], boolean]>([
  [[FILE], true],
  [[], true],
  [[FILE, 'PassEnvironment=DAEMON_ARGS'], false],
  [[FILE, 'ExecStartPre=/bin/systemctl set-environment DAEMON_ARGS=--name=m'], false],
])('with %j, an unset $DAEMON_ARGS leaves the definition complete: %s', (lines, isComplete) => {
  for (const name of ['etcd', 'etcd-main'])
    expect(read([...lines, `${ETCD} --listen-client-urls=http://127.0.0.1:1 $DAEMON_ARGS`], name).isComplete).toBe(
      isComplete,
    );
});

it.each(['etcd', 'etcd-main'])('a space after a backslash in the command of %s.service is refused', (name) => {
  expect(read([`${ETCD} \\`, '  --data-dir=/data \\'], name).dataDir).toBe('/data');
  for (const space of [' ', '\t'])
    expect(() => read([`${ETCD} \\${space}`, '  --data-dir=/data'], name)).toThrow('a space after its backslash');
});

it('a space after a backslash ends a line of Environment=, with a warning', () => {
  expect(read(['Environment=ETCD_NAME=m \\ ', '  ETCD_DATA_DIR=/data', ETCD])).toMatchObject({
    dataDir: '/m.etcd',
    warnings: [expect.stringContaining('Environment= has a space after its backslash')],
  });
});
