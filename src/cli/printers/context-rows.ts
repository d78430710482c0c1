import { connectionFlags } from '../contexts/connection.ts';
import type { ContextEntry } from '../contexts/entry.ts';
import { flagName } from '../flags/index.ts';
import type { Rows } from './rows.ts';

/** What a context connects to, or why it cannot be used. */
export const targetOf = ({ connection, problem }: ContextEntry): string =>
  problem ||
  (connection.endpoints ?? [connection.discoverySrv ?? (connection.kubePod ? 'etcd' : '')]).join(',') +
    (connection.kubePod ? ` through ${connection.kubePod}` : '');

export const contextRows = (list: readonly ContextEntry[]): Rows => ({
  head: ['CURRENT', 'NAME', 'ENDPOINTS', 'PROTECTED'],
  rows: list.map((entry) => [entry.isCurrent ? '*' : '', entry.name, targetOf(entry), String(entry.isProtected)]),
});

/** All that a context says, by the names in its file. */
export function contextFields({ name, isCurrent, isProtected, connection }: ContextEntry): [string, unknown][] {
  const given = connectionFlags.filter((flag) => connection[flag] !== undefined);
  return [
    ['name', name],
    ['current', isCurrent],
    ['protected', isProtected],
    ...given.map((flag): [string, unknown] => [flagName(flag), connection[flag]]),
  ];
}

export const contextFieldRows = (entry: ContextEntry): Rows => ({
  head: ['SETTING', 'VALUE'],
  rows: contextFields(entry).map(([name, value]) => [name, String(value)]),
});
