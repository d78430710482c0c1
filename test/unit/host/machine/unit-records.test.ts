import { expect, it } from 'vitest';
import { Journal } from '../../../../src/host/machine/logs/journal.ts';
import { readUnit } from '../../../../src/host/machine/supervisors/systemd/records.ts';

const BOOT_MS = 1_000_000;

/** Returns the records of a unit whose journal is empty. */
function recordsWith(shown: Readonly<Record<string, string>>, initStartMs?: number) {
  const journal = new Journal('', async () => Buffer.alloc(0));
  journal.properties = async (_, ...names) => new Map(Object.entries(shown).filter(([name]) => names.includes(name)));
  return readUnit(journal, 'etcd.service', [], BOOT_MS, initStartMs);
}

const started = { ExecMainStartTimestampMonotonic: '5000000', ExecMainExitTimestampMonotonic: '0' };

it("without a journal, systemd's counter and its present run are still known", async () => {
  expect(await recordsWith({ ...started, NRestarts: '7', SubState: 'running' })).toMatchObject({
    restarts: { count: 7, sinceMs: BOOT_MS, isBackingOff: false },
    runs: [{ startMs: BOOT_MS + 5000 }],
  });
});

it("in a container, systemd's counter begins with the start of systemd, and not with the host's boot", async () => {
  expect((await recordsWith({ NRestarts: '3' }, BOOT_MS + 4000)).restarts?.sinceMs).toBe(BOOT_MS + 4000);
});

it.each([
  [
    { ExecMainCode: '1', ExecMainStatus: '9' },
    { kind: 'exited', status: 9 },
  ],
  [{ ExecMainCode: '2', ExecMainStatus: '9' }, { kind: 'killed' }],
  [
    { ExecMainCode: '2', ExecMainStatus: '15' },
    { kind: 'exited', status: 143 },
  ],
  [{ ExecMainCode: '2', ExecMainStatus: '9', Result: 'oom-kill' }, { kind: 'out-of-memory' }],
])('without a journal, the properties %j give the end %j', async (exit, end) => {
  const waiting = { NRestarts: '2', SubState: 'auto-restart', ExecMainExitTimestampMonotonic: '6000000' };
  expect(await recordsWith({ ...started, ...waiting, ...exit })).toMatchObject({
    restarts: { isBackingOff: true },
    runs: [{ endMs: BOOT_MS + 6000, end }],
  });
});

it('a systemd without NRestarts gives no counter, and a unit that never ran has no run', async () => {
  expect(await recordsWith({ ExecMainStartTimestampMonotonic: '0' })).toMatchObject({ restarts: undefined, runs: [] });
});
