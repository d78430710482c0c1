import type { DoctorReport } from '../../../operations/doctor/index.ts';
import { type Field, type Shape, Struct } from './struct.ts';

/** One entry for each finding, and one for each check without any. */
export const doctorShape = ({ isOk, results, tookMs }: DoctorReport): Shape =>
  new Struct([
    ['ok', isOk],
    [
      'checks',
      results.flatMap(({ check, findings }): Shape[] =>
        findings.length === 0
          ? [structOf({ check, level: 'ok' })]
          : findings.map(({ member, level, text, fix, values }) =>
              structOf({ check, member, level, text, fix, values: values && structOf(values) }),
            ),
      ),
    ],
    ['took_ms', Math.round(tookMs)],
  ]);

/** Leaves out what is undefined. */
const structOf = (fields: Readonly<Record<string, Shape | undefined>>): Struct =>
  new Struct(Object.entries(fields).flatMap(([name, value]): Field[] => (value === undefined ? [] : [[name, value]])));
