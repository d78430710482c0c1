import { completionsOf } from './cut-lines.ts';
import type { Entry } from './entry.ts';
import { type Marker, type Rule, type RuleName, rules } from './rules.ts';
import { PROBE_NAME } from '../../base/index.ts';

export type Match =
  | { readonly name: RuleName; readonly rule: Rule; readonly marker?: undefined; readonly isCut?: true }
  | { readonly name: string; readonly rule?: undefined; readonly marker: Marker };

export const isRuleName = (name: string): name is RuleName =>
  Object.entries(rules).some(([each, rule]) => each === name && 'code' in rule);

const table = Object.entries<Rule | Marker>(rules).flatMap(([name, row]): { pattern: RegExp; match: Match }[] => {
  const pattern = new RegExp(row.pattern.source.replace(/ (?!\?)/g, ' ?'));
  if ('marks' in row) return [{ pattern, match: { name, marker: row } }];
  return isRuleName(name) ? [{ pattern, match: { name, rule: row } }] : [];
});
const wrapperTable = table.filter(({ match }) => match.rule?.isFromWrapper);

/** Most of a long log is a few messages that repeat, with other revisions, ports and fractions of a second. */
const recent = new Map<string, Match | undefined>();
const MAX_RECENT = 2000;
const MAX_RECENT_LENGTH = 300;
/** The rules see each such number as 00000, so no rule can depend on its digits or its length. */
const LONG_NUMBER = /\d{5,}/g;

const rowOf = (text: string): number => table.findIndex(({ pattern }) => pattern.test(text));

/** A cut line matches a rule if all of its completions do. That rule may be more exact than one that matches anyway. */
function matchOfText(text: string): Match | undefined {
  const row = rowOf(text);
  const completions = completionsOf(text);
  if (completions.length === 0) return table[row]?.match;
  const [completed = row, ...others] = completions.map(rowOf);
  const match = table[completed]?.match;
  const isBetter = (row < 0 || completed < row) && others.every((other) => other === completed);
  return isBetter && match?.rule !== undefined ? { ...match, isCut: true } : table[row]?.match;
}

const isOwnProbe = ({ text, fields }: Entry): boolean =>
  fields['server-name'] === PROBE_NAME || text.includes(`ServerName "${PROBE_NAME}"`);

/** Returns the first row of the table that matches the entry. */
export function matchOf(entry: Entry): Match | undefined {
  const { text, writer, level } = entry;
  if (writer === 'other' && level !== 'fatal') return wrapperTable.find(({ pattern }) => pattern.test(text))?.match;
  const match = recentMatchOf(text);
  if (match?.rule?.per === 'caller' && isOwnProbe(entry)) return { name: 'port-check', marker: rules['port-check'] };
  return match?.rule?.needsError && (level === 'info' || level === 'warn') ? undefined : match;
}

function recentMatchOf(text: string): Match | undefined {
  // A line with a client's key rarely repeats.
  if (text.length > MAX_RECENT_LENGTH || text.includes('key:')) return matchOfText(text);
  const message = text.replace(LONG_NUMBER, '00000');
  if (recent.has(message)) return recent.get(message);
  const match = matchOfText(message);
  if (recent.size === MAX_RECENT) recent.clear();
  // The copy lets the engine free the large string that the text was cut from.
  recent.set(Buffer.from(message).toString(), match);
  return match;
}
