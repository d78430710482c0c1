/** Reads the lines of a unit from the journal, with those that etcd has written too shortly before its exit. */
import type { Journal } from '../../logs/journal.ts';

const MAX_LINES_WITHOUT_UNIT = 200;

const linesIn = (json: Buffer | string): string[] => json.toString().split('\n').filter(Boolean);
/** Parsing thousands of entries would take longer. Within a value, the quotes would be escaped. */
const fieldOf = (line: string, name: string) => new RegExp(`"${name}" ?: ?"([^"]*)"`).exec(line)?.[1];
const processOf = (line: string, pid = fieldOf(line, '_PID')): string => `${fieldOf(line, '_BOOT_ID')} ${pid}`;
const timeOf = (line: string): number => Number(fieldOf(line, '__REALTIME_TIMESTAMP'));

/**
 * journald looks up a sender's unit when it reads a line, which fails if the sender has exited. Such a line counts only
 * if its process has other lines in the unit, or is the unit's latest main process.
 */
export async function unitLines(journal: Journal, unit: string, match: string): Promise<Buffer> {
  const named = journal.json(['SYSLOG_IDENTIFIER=etcd'], MAX_LINES_WITHOUT_UNIT).catch(() => '');
  const json = await journal.json([match]);
  const withoutUnit = linesIn(await named).filter((line) => fieldOf(line, '_SYSTEMD_UNIT') === undefined);
  if (withoutUnit.length === 0) return json;
  const lines = linesIn(json);
  const mainPid = (await journal.properties(unit, 'ExecMainPID')).get('ExecMainPID');
  const processes = new Set([...lines.map((line) => processOf(line)), processOf(lines.at(-1) ?? '', mainPid)]);
  const own = withoutUnit.filter((line) => processes.has(processOf(line)) && !lines.includes(line));
  // Sorting all lines would mix up the runs around a step of the clock.
  for (const line of own) lines.splice(lines.findLastIndex((each) => timeOf(each) <= timeOf(line)) + 1, 0, line);
  return Buffer.from(lines.map((line) => `${line}\n`).join(''));
}
