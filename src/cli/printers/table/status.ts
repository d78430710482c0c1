/** The short table of `endpoint status` for a person, because all sixteen columns do not fit a terminal. */
import { groupBy } from '../../../base/collections/group-by.ts';
import { printable } from '../../../base/index.ts';
import { hasReason } from '../../../client/index.ts';
import { answered, type EndpointStatus } from '../endpoints.ts';
import type { PrinterOptions } from '../options.ts';
import { statusRows } from '../status-columns.ts';
import { wrapWords } from '../wrap-advice.ts';
import type { Listing } from './draw.ts';
import { showTo } from './show.ts';
import { displayWidth } from './width.ts';

const HEAD = ['MEMBER', 'ROLE', 'VERSION', 'SIZE', 'IN USE', 'OF QUOTA', 'BEHIND'];
/** A terminal that leaves less room for the names gets several tables. */
const MIN_NAME_WIDTH = 8;

export function showStatus(options: PrinterOptions, list: readonly EndpointStatus[]): void {
  const { columns = Number.POSITIVE_INFINITY } = options;
  showTo(options)(shortTable(list, columns));
  for (const remark of remarks(list)) options.out.write(`${wrapWords(remark, columns - 2).join('\n  ')}\n`);
}

const nameOf = ({ name, endpoint }: EndpointStatus): string => printable(name || endpoint);

/** Each column has a border and two spaces. */
const widthOf = (head: readonly string[], rows: readonly (readonly string[])[]): number =>
  head.reduce((sum, _, at) => sum + 3 + Math.max(...[head, ...rows].map((row) => displayWidth(row[at] ?? ''))), 1);

function shortTable(list: readonly EndpointStatus[], columns: number): Listing {
  const texts = ['MEMBER', 'ROLE', 'VERSION', 'ENDPOINT', 'ID'];
  const cells = statusRows(list, ['role', 'version', 'size', 'in-use', 'of-quota', 'behind', 'endpoint', 'id']).rows;
  const wideHead = [...HEAD, 'ENDPOINT', 'ID'];
  const wide = list.map((entry, at) => [nameOf(entry), ...(cells[at] ?? []).map((cell) => printable(cell))]);
  const rows = wide.map((row) => row.slice(0, HEAD.length));
  if (widthOf(wideHead, wide) <= columns) return { head: wideHead, rows: wide, texts };
  const figures = rows.map((row) => row.slice(1));
  const room = columns - widthOf(HEAD.slice(1), figures) - 3;
  if (room < MIN_NAME_WIDTH) return { head: HEAD, rows, texts };
  const lines = new RegExp(`.{1,${room}}`, 'gu');
  return {
    head: HEAD,
    rows: rows.map(([name = '', ...rest]) => [name.match(lines)?.join('\n') ?? '', ...rest]),
    texts,
  };
}

/** Each member lists the alarms of the whole cluster, so each line is printed once. */
function remarks(list: readonly EndpointStatus[]): string[] {
  const facts = answered(list).flatMap((entry) => {
    const { errors, leader, downgradeInfo } = entry.status;
    const downgrade = downgradeInfo?.enabled ? [`a downgrade to ${downgradeInfo.targetVersion} is under way`] : [];
    // The role shows that a member has no leader.
    const shown = errors.filter((error) => leader !== 0n || !hasReason(error, 'no-leader'));
    return [...shown, ...downgrade].map((text) => ({
      text,
      name: nameOf(entry),
      alarm: /alarm:(\w+)/.exec(text)?.[1],
    }));
  });
  return [...groupBy(facts, ({ alarm, text }) => alarm ?? text).values()].map((group) => {
    const [{ alarm, text }] = group;
    if (alarm !== undefined) return `alarm ${alarm}: writes are refused`;
    return `${[...new Set(group.map(({ name }) => name))].join(', ')}: ${printable(text.trim())}`;
  });
}
