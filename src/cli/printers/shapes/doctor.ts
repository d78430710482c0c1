import { type CheckResult, type DoctorReport, hasPassed } from '../../../operations/doctor/report.ts';
import { remarksOf } from '../doctor-rows.ts';
import { type Field, type Shape, Struct } from './struct.ts';

/** One entry for each check that has passed, for each finding and for each skip. */
export const doctorShape = ({ isOk, results, tookMs }: DoctorReport): Shape =>
  new Struct([
    ['ok', isOk],
    ['checks', results.flatMap(entriesOf)],
    ['took_ms', Math.round(tookMs)],
  ]);

function entriesOf(result: CheckResult): Shape[] {
  const { check, measured } = result;
  const remarks = remarksOf(result).map(({ member, level, code, text, fix, values }) =>
    structOf({ check, member, level, code, text, fix, values: values && structOf(values) }),
  );
  if (!hasPassed(result)) return remarks;
  const all = measured.map(({ member, values }) => structOf({ member, values: structOf(values) }));
  const figures = measured[0] && { values: structOf(measured[0].values), measured: all };
  return [structOf({ check, level: 'ok', code: 'ok', ...figures }), ...remarks];
}

/** Leaves out what is undefined. */
const structOf = (fields: Readonly<Record<string, Shape | undefined>>): Struct =>
  new Struct(Object.entries(fields).flatMap(([name, value]): Field[] => (value === undefined ? [] : [[name, value]])));
