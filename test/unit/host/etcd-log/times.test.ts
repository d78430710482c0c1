import { expect, it, onTestFinished, vi } from 'vitest';
import { LineTimes } from '../../../../src/host/etcd-log/line-times.ts';
import { parseFullTime } from '../../../../src/host/etcd-log/times.ts';
import { unwrap } from '../../../../src/host/etcd-log/wrappers.ts';
import { runCli } from '../../../support/cli.ts';

const lineAt = (time: string): string => `${time} node1 etcd[7]: ready to serve client requests`;
const NEW_YEARS_EVE = Date.parse('2026-12-31T17:00:00Z');

// These are the names of the GNU C library.
it.each([
  ['12月', 12],
  [' 1月', 1],
  ['10월', 10],
  ['Dez', 12],
  ['Mär', 3],
  ['déc.', 12],
  ['juil.', 7],
  ['ene', 1],
  ['de gen.', 1],
  ['d’abr.', 4],
  ['Thg 11', 11],
  ['7:Dec', 12],
  ['set', 9],
  ['дек', 12],
  ['мая', 5],
  ['paź', 10],
  ['Ağu', 8],
  ['joulu\u00a0', 12],
])('in a journal, "%s" is the month %i', (name, month) => {
  expect(unwrap(lineAt(`${name} 05 10:00:00`), NEW_YEARS_EVE).timeMs).toBe(Date.UTC(2026, month - 1, 5, 10));
});

it('a journal from east of UTC may already be in the next year', () => {
  expect(unwrap(lineAt('Jan 01 00:30:00'), NEW_YEARS_EVE).timeMs).toBe(Date.UTC(2027, 0, 1, 0, 30));
  expect(unwrap(lineAt('Dec 31 23:30:00'), NEW_YEARS_EVE).timeMs).toBe(Date.UTC(2026, 11, 31, 23, 30));
});

// "lis" is October in Croatian, and November in Czech and Polish.
it.each([
  ['lis', true],
  ['srp', true],
  ['out', true],
  ['1-р сар', true],
  ['كانون الثاني', true],
  ['xyz', true],
  ['Dez', false],
])('for the month "%s", doctor asks for readable times: %s', async (name, asks) => {
  const { err } = await runCli(['doctor', '--log=-'], undefined, { stdin: lineAt(`${name} 05 10:00:00`) });
  expect(err.includes('journalctl -o short-iso')).toBe(asks);
});

it.each(['2027-01-10', '2027-07-10'])('on %s, each time without a zone gets the offset of its own season', (today) => {
  vi.stubEnv('TZ', 'Europe/Berlin');
  onTestFinished(() => void vi.unstubAllEnvs());
  const local = ['01-05T12:00', '07-05T12:00', '10-25T02:50', '10-25T02:10', '10-25T02:20'];
  for (const form of [{ lacksZone: true }, { isTimeGuessed: true }]) {
    const times = new LineTimes(Date.parse(today));
    const utc = local.map((time) => {
      const wrapper = { ...form, timeMs: Date.parse(`2026-${time}Z`) };
      const { timeMs, clock } = times.positionOf({ entry: {}, wrapper, number: 1 } as never, true);
      expect(timeMs! + clock!.shiftMs).toBe(wrapper.timeMs);
      return new Date(timeMs!).toISOString().slice(11, 16);
    });
    expect(utc).toEqual(['11:00', '10:00', '00:50', '01:10', '01:20']);
  }
});

it('times within one minute keep their own seconds and zones', () => {
  const times = ['00:01Z', '00:59.5Z', '00:59.123456+02:00', '00:00-0330', '00:02Z', '01:02Z'];
  for (const time of times.map((end) => `2030-05-06T07:${end}`)) expect(parseFullTime(time)).toBe(Date.parse(time));
  for (const time of ['2030-05-06T07:01:60Z', '2030-13-06T07:01:02Z']) expect(parseFullTime(time)).toBeUndefined();
});
