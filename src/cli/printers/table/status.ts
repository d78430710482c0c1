/**
 * Prints `endpoint status` as a table. A narrow terminal gets a shorter form, because all sixteen columns do not fit.
 */
import { escapeControls } from '../../../base/index.ts';
import { answered, type EndpointStatus } from '../endpoints.ts';
import type { PrinterOptions } from '../options.ts';
import { type StatusColumn, statusRows } from '../status-columns.ts';
import { wrapWords } from '../wrap-advice.ts';
import { needsSeveralTables } from './draw.ts';
import { showTo } from './show.ts';
import { wrappingWidth } from '../../io/audience.ts';

/**
 * In this order, an 80-column terminal shows the members' identities in one table, and their figures in a second table.
 */
const SHORT_TITLES: readonly (readonly [StatusColumn, string])[] = [
  ['endpoint', 'ENDPOINT'],
  ['id', 'ID'],
  ['version', 'VERSION'],
  ['size', 'DB SIZE'],
  ['leader', 'LEADER'],
  ['in-use', 'IN USE'],
  ['not-in-use', 'FREE'],
  ['term', 'TERM'],
  ['index', 'INDEX'],
  ['applied', 'APPLIED'],
];

/**
 * These columns are usually empty, false, or the same for all members, so they are printed as notes below the tables.
 */
const REMARKS: readonly (readonly [StatusColumn, string])[] = [
  ['storage-version', 'storage version'],
  ['quota', 'quota'],
  ['learner', 'learner'],
  ['downgrade', 'downgrade enabled'],
  ['downgrade-target', 'downgrade target'],
];

export function showStatus(options: PrinterOptions, list: readonly EndpointStatus[]): void {
  const { out } = options;
  const columns = wrappingWidth(options);
  const show = showTo(options);
  const whole = statusRows(list);
  if (columns === undefined || !needsSeveralTables(whole, columns)) return show(whole);
  const shown = SHORT_TITLES.filter(([column]) => list.some((entry) => cellOf(entry, column) !== ''));
  const { rows } = statusRows(
    list,
    shown.map(([column]) => column),
  );
  show(shown.length === 0 ? { head: ['ENDPOINT'], rows } : { head: shown.map(([, title]) => title), rows });
  for (const remark of remarks(list)) {
    out.write(`${wrapWords(escapeControls(remark), columns - 2).join('\n  ')}\n`);
  }
}

const cellOf = (entry: EndpointStatus, column: StatusColumn): string =>
  statusRows([entry], [column]).rows[0]?.[0] ?? '';

const factsOf = (entry: EndpointStatus): string[] =>
  REMARKS.flatMap(([column, label]) => {
    const cell = cellOf(entry, column);
    if (cell === '' || cell === 'false') return [];
    return cell === 'true' ? label : `${label} ${cell}`;
  });

function remarks(list: readonly EndpointStatus[]): string[] {
  const answers = answered(list).map(factsOf);
  const common =
    answers.length < 2 ? [] : (answers[0] ?? []).filter((fact) => answers.every((own) => own.includes(fact)));
  const own = list.flatMap((entry) => {
    const errors = cellOf(entry, 'errors').trim();
    const facts = [...factsOf(entry).filter((fact) => !common.includes(fact)), ...(errors ? [`error: ${errors}`] : [])];
    return facts.length === 0 ? [] : `${entry.endpoint}: ${facts.join(', ')}`;
  });
  const who = answers.length === list.length ? 'All endpoints' : 'All endpoints that answered';
  return common.length === 0 ? own : [`${who}: ${common.join(', ')}`, ...own];
}
