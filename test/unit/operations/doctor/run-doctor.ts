import { type DoctorOptions, runDoctor } from '../../../../src/operations/doctor/index.ts';
import { errorLines, finish, type SimulatedCluster } from '../cluster/simulated-cluster.ts';

/** Returns the verdict, then each distinct finding with its fix and its values. */
export const doctor = (cluster: SimulatedCluster, options?: DoctorOptions) =>
  finish(runDoctor(cluster.dependencies(), options)).then(
    ({ isOk, results }) => [
      isOk ? 'ok' : 'not ok',
      ...new Set(
        results
          .flatMap(({ findings }) => findings)
          .flatMap(({ level, code, member = 'cluster', text, fix, values }) => [
            `${level} ${code} ${member}: ${text}`,
            ...(fix === undefined ? [] : [fix]),
            ...(values ? [Object.entries(values).flat().join(' ')] : []),
          ]),
      ),
    ],
    errorLines,
  );
