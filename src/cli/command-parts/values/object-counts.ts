import { assert, printable } from '../../../base/index.ts';
import type { DoctorReport } from '../../../operations/doctor/index.ts';
import type { Report } from '../../printers/report.ts';
import { jsonObject, Struct } from '../../printers/shapes/struct.ts';
import type { ObjectCounts } from '../../printers/documents/doctor.ts';

/**
 * Adds the object counts of `doctor --objects` to the report. The counts are most useful when some objects are
 * unreadable, for example after an encryption key was rotated.
 */
export function withObjectCounts(own: Report, { results }: DoctorReport): Report {
  const values = results.find(({ check }) => check === 'objects')?.measured[0]?.values;
  if (values === undefined) return own;
  const secrets = Object.entries(values).flatMap(([name, count]) => {
    const [, provider, key] = /^secrets:([^:]+)(?::(.*))?$/s.exec(name) ?? [];
    return provider === undefined ? [] : [{ provider, key, count }];
  });
  const parts = secrets.map(({ provider, key, count }) =>
    key === undefined ? `${count} not encrypted` : printable(`${count} with the ${provider} key "${key}"`),
  );
  const rows = secrets.map(({ provider, key = '', count }) => [printable(provider), printable(key), String(count)]);
  return {
    ...own,
    lines: (view) => [
      ...own.lines(view),
      `Kubernetes objects: ${values['objects']}. Secrets: ${parts.join(', ') || 'none'}`,
    ],
    table: (view) => [own.table(view), { head: ['PROVIDER', 'KEY', 'SECRETS'], texts: ['KEY'], rows }].flat(),
    shape() {
      const document = own.shape();
      assert(document instanceof Struct, 'a report is an object');
      const objects = jsonObject<ObjectCounts>({
        count: Number(values['objects']),
        secrets: secrets.map(({ provider, key, count }) => jsonObject({ provider, key, count: Number(count) })),
      });
      return new Struct([...document.fields, ['objects', objects]]);
    },
  };
}
