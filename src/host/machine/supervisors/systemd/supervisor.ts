/** Stops, starts and reads one unit. */
import { systemCommand } from '../../../../base/index.ts';
import { recordOf } from '../../../../ecosystem/distributions/index.ts';
import type { MemberDefinition } from '../../definition/definition.ts';
import type { Control, Supervisor } from '../supervisor.ts';
import { startTimeMs } from '../../files/proc.ts';
import { below } from '../../files/node-root.ts';

export const controlOfUnit = (unit: string): Control => ({
  kind: 'commands',
  stop: ['systemctl', 'stop', unit],
  start: ['systemctl', 'start', unit],
  // etcd tells systemd that it has started only once it has a quorum.
  startWithoutWaiting: ['systemctl', 'start', '--no-block', unit],
  restart: ['systemctl', 'restart', unit],
  reload: ['systemctl', 'daemon-reload'],
});

const settingsFiles = (definition: MemberDefinition | undefined): string[] =>
  definition === undefined ? [] : [...new Set([definition.source, ...definition.settings.map(({ file }) => file)])];

/** @param unit the real name of the unit, and not an alias */
export const supervisorOfUnit = (unit: string): Supervisor => ({
  service: unit,
  control: () => controlOfUnit(unit),
  async read(member, { journal, logs, bootMs, logsOnlyToFiles }) {
    const [{ readUnit }, { unitLines }] = await Promise.all([import('./records.ts'), import('./unit-lines.ts')]);
    // Beside etcd's lines from a file, systemd's lines would look like further runs in which etcd wrote nothing.
    const match = logsOnlyToFiles ? `_SYSTEMD_UNIT=${unit}` : `--unit=${unit}`;
    // A distribution's service rewrites etcd's settings at each start, so their time does not show an edit.
    const edited = recordOf(member.distribution).service === undefined ? settingsFiles(member.nextStart) : [];
    const lines = unitLines(journal, unit, match);
    const [supervisor] = await Promise.all([
      readUnit(journal, unit, edited, bootMs, startTimeMs(below(member.root, '/proc/1'))),
      logs.add(`the journal of ${unit}`, () => lines),
    ]);
    return {
      supervisor,
      logCommand: systemCommand('journalctl', '--no-pager', '--lines=200', `--unit=${unit}`),
      ownsCgroup: (cgroup) => cgroup.split('/').includes(unit),
      journalLines: await lines.catch(() => undefined),
    };
  },
});
