import { printable } from '../../../base/index.ts';
import { connectionFlags } from '../../connection/index.ts';
import type { ContextEntry } from '../../connection/contexts/index.ts';
import { flagName } from '../../flags/index.ts';
import type { Report } from '../../printers/report.ts';
import { type Field, jsonObject, type Shape, Struct } from '../../printers/shapes/struct.ts';
import type { ContextJson, ContextListJson } from '../../printers/documents/contexts.ts';

/** Returns the endpoints of a context, or the reason why the context cannot be used. */
const targetOf = ({ connection, problem }: ContextEntry): string =>
  problem ||
  (connection.endpoints ?? [connection.discoverySrv ?? (connection.kubePod ? 'etcd' : '')]).join(',') +
    (connection.kubePod ? ` through ${connection.kubePod}` : '');

export const contextListReport = (list: readonly ContextEntry[]): Report => ({
  lines() {
    const width = Math.max(0, ...list.map(({ name }) => name.length));
    return list.map((entry) => {
      const note = entry.isProtected ? '  protected' : '';
      return `${entry.isCurrent ? '*' : ' '} ${entry.name.padEnd(width)}  ${printable(targetOf(entry))}${note}`;
    });
  },
  shape: () => jsonObject<ContextListJson>({ contexts: list.map(contextShape) }),
  table: () => ({
    head: ['CURRENT', 'NAME', 'ENDPOINTS', 'PROTECTED'],
    rows: list.map((entry) => [entry.isCurrent ? '*' : '', entry.name, targetOf(entry), String(entry.isProtected)]),
    texts: [],
  }),
});

export const contextReport = (entry: ContextEntry): Report => ({
  lines: () => contextFields(entry).map(([name, value]) => `${name}: ${printable(String(value))}`),
  shape: () => contextShape(entry),
  table: () => ({
    head: ['SETTING', 'VALUE'],
    rows: contextFields(entry).map(([name, value]) => [name, String(value)]),
    texts: [],
  }),
});

/** Returns all settings of a context, under the names that its file uses. */
function contextFields({ name, isCurrent, isProtected, connection, knownAs }: ContextEntry): [string, unknown][] {
  const given = connectionFlags.filter((flag) => connection[flag] !== undefined);
  const fields: [string, unknown][] = [
    ['name', name],
    ['current', isCurrent],
    ['protected', isProtected],
    ...given.map((flag): [string, unknown] => [flagName(flag), connection[flag]]),
  ];
  return knownAs === undefined ? fields : [...fields, ['known-as', knownAs]];
}

function contextShape(entry: ContextEntry): Struct<ContextJson> {
  const fields = contextFields(entry).map(([name, value]): Field => [name.replaceAll('-', '_'), shapeOf(value)]);
  return new Struct(entry.problem === '' ? fields : [...fields, ['problem', entry.problem]]);
}

const shapeOf = (value: unknown): Shape => (typeof value === 'boolean' || Array.isArray(value) ? value : String(value));
