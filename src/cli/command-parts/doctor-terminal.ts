/** The report of `doctor` on a terminal. It says which cluster was examined and when, so that it can go into a ticket. */
import { formatSize, printable } from '../../base/index.ts';
import { roughDuration } from '../../base/rough-duration.ts';
import type { Overview } from '../../operations/doctor/report.ts';
import { alignColumns } from '../printers/report.ts';
import { displayWidth } from '../printers/table/width.ts';
import { wrapAdvice, wrapWords } from '../printers/wrap-advice.ts';

/** A finding, or the list of the checks that have passed. */
export interface Paragraph {
  /** A label such as `FAIL`, four columns wide, possibly with colour codes. */
  readonly mark: string;
  readonly text: string;
  readonly fix?: string | undefined;
}

const HEAD = ['MEMBER', 'ID', 'ROLE', 'VERSION', 'DB SIZE', 'UPTIME'];
const INDENT = ' '.repeat(6);
const FIX_LABEL = 'fix: ';
/** On a narrower terminal, long lines are easier to read than a column of single words. */
const MIN_COLUMNS = 40;

export function* overviewLines({ time, clusterId, members }: Overview): Generator<string> {
  const when = time.replace('T', ' ').replace(/\.\d+Z$/, ' UTC');
  yield clusterId === undefined ? `${when}, no endpoint has returned the member list` : `${when}, cluster ${clusterId}`;
  const rows = members.map(({ name, id, role, version, dbSize, uptimeMs }) => [
    printable(name),
    id,
    role,
    printable(version ?? '-'),
    dbSize === undefined ? '-' : formatSize(dbSize),
    uptimeMs === undefined ? '-' : roughDuration(uptimeMs),
  ]);
  if (rows.length > 0) yield* alignColumns([HEAD, ...rows], { widthOf: displayWidth });
  yield '';
}

/** Prints each fix only once, below the first finding to which it applies. */
export function* paragraphLines(paragraphs: readonly Paragraph[], columns: number): Generator<string> {
  const width = Math.max(columns, MIN_COLUMNS) - INDENT.length;
  const printed = new Set<string>();
  for (const { mark, text, fix } of paragraphs) {
    yield* wrapWords(text, width).map((line, at) => (at === 0 ? `${mark}  ${line}` : INDENT + line));
    if (fix === undefined || printed.has(fix)) continue;
    printed.add(fix);
    const hanging = ' '.repeat(FIX_LABEL.length);
    yield* wrapAdvice(fix, width - FIX_LABEL.length).map(
      (line, at) => INDENT + (at === 0 ? FIX_LABEL : hanging) + line,
    );
  }
}
