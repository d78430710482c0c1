import { expect, it } from 'vitest';
import { entriesIn, Journal } from '../../../../src/host/machine/logs/journal.ts';
import { unitLines } from '../../../../src/host/machine/supervisors/systemd/unit-lines.ts';

const line = (time: number, pid: number, MESSAGE: string, fields: object = {}): string =>
  `${JSON.stringify({ __REALTIME_TIMESTAMP: String(time), _BOOT_ID: 'now', _PID: String(pid), MESSAGE, ...fields })}\n`;

it("a line without a unit counts only if one of the unit's processes has written it", async () => {
  const first = line(1, 20, 'first line', { _SYSTEMD_UNIT: 'etcd.service' });
  const ofUnit = [first, line(3, 1, 'first exit'), line(9, 1, 'second exit')];
  const named = [
    line(0, 30, 'an earlier boot', { _BOOT_ID: 'earlier' }),
    first,
    line(2, 20, 'last line'),
    line(4, 20, 'another unit', { _SYSTEMD_UNIT: 'etcd-events.service' }),
    line(5, 25, 'started by hand'),
    line(6, 30, 'only line'),
  ];
  const journal = new Journal('', async () => Buffer.alloc(0));
  journal.json = async ([match]) => Buffer.from((match === '--unit=etcd.service' ? ofUnit : named).join(''));
  journal.properties = async () => new Map([['ExecMainPID', '30']]);
  const entries = entriesIn(await unitLines(journal, 'etcd.service', '--unit=etcd.service'));
  expect(entries.map(({ message }) => message)).toEqual([
    'first line',
    'last line',
    'first exit',
    'only line',
    'second exit',
  ]);
});
