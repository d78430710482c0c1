import { type DoctorOptions, runDoctor } from '../../../../src/operations/doctor/index.ts';
import { errorLines, finish, type SimulatedCluster } from '../cluster/simulated-cluster.ts';

/** Returns the verdict with the checks that passed, then each distinct finding with its fix and its values. */
export const doctor = (cluster: SimulatedCluster, options?: DoctorOptions) =>
  finish(runDoctor(cluster.dependencies(), options)).then(
    ({ isOk, results }) => [
      `${isOk ? 'ok' : 'not ok'}, passed: ${results
        .filter(({ findings }) => findings.length === 0)
        .map(({ check }) => check)
        .join(' ')}`,
      ...new Set(
        results
          .flatMap(({ findings }) => findings)
          .flatMap(({ level, member = 'cluster', text, fix, values }) => [
            `${level} ${member}: ${text}`,
            ...(fix === undefined ? [] : [fix]),
            ...(values ? [Object.entries(values).flat().join(' ')] : []),
          ]),
      ),
    ],
    errorLines,
  );
