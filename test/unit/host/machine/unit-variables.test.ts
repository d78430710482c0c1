/** What a unit's command means if it has variables that the unit does not define, or lines that are not continued. */
import { expect, it } from 'vitest';
import { warningOf } from '../../../support/advice.ts';
import { findLocalMember } from '../../../../src/host/machine/index.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';

function read(lines: readonly string[], name = 'etcd', files: Record<string, string> = {}) {
  const root = new NodeRoot({
    [`/etc/systemd/system/${name}.service`]: ['[Service]', ...lines].join('\n'),
    '/etc/passwd': 'etcd:x:7:7::/home/etcd:/bin/false\n',
    '/etc/vars': 'ETCD_DATA_DIR=/from-file',
    ...files,
  });
  const { definition, warnings } = findLocalMember({ env: {}, userId: undefined }, { root: root.path, member: '' });
  return {
    second: definition?.secondCommandFile,
    dataDir: definition?.dataDir?.slice(root.path.length),
    isComplete: definition?.gaps.length === 0,
    warnings,
  };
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
  [['EnvironmentFile=/etc/vars', ETCD], '/from-file'],
  [['EnvironmentFile=etc/vars', ETCD], '/default.etcd'],
  [['User=etcd', 'WorkingDirectory=~', ETCD], '/home/etcd/default.etcd'],
  [['User=unlisted', 'WorkingDirectory=-~', ETCD], undefined],
  [['WorkingDirectory=%h', ETCD], undefined],
  [['BindPaths=/a:/var -/b:/var/lib:rbind /c:/var/lib/e', `${ETCD} --data-dir=/var/lib/etcd`], '/b/etcd'],
  [['BindPaths=/a:/data', 'BindPaths=', `${ETCD} --data-dir=/data`], '/data'],
  [['RootDirectory=/jail', `${ETCD} --data-dir=/data`], undefined],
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
    warnings: [warningOf(expect.stringContaining('Environment= has a space after its backslash'))],
  });
});

it.each([
  [['etcd-.service.d'], '/etcd-.service.d'],
  [['service.d'], '/service.d'],
  [['service.d', 'etcd-main.service.d', 'etcd-.service.d'], '/etcd-main.service.d'],
])('of the drop-in files with one name in %j, etcd-main.service reads the file in %s', (folders, dataDir) => {
  const files = folders.map((folder) => [
    `/etc/systemd/system/${folder}/a.conf`,
    `[Service]\nEnvironment=ETCD_DATA_DIR=/${folder}`,
  ]);
  expect(read([ETCD], 'etcd-main', Object.fromEntries(files)).dataDir).toBe(dataDir);
});

it.each([
  [[ETCD, ETCD], true],
  [[ETCD, 'ExecStart=', ETCD], false],
  [['Type=oneshot', ETCD, ETCD], false],
])('systemd refuses the commands of %j: %s', (lines, isRefused) => {
  expect(read(lines).second !== undefined).toBe(isRefused);
});
