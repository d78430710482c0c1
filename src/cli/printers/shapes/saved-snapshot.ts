import type { KeptSnapshot, SavedSnapshot } from '../../../operations/backup/index.ts';
import { given, type Shape, Struct } from './struct.ts';

export const savedShape = ({
  path,
  size,
  sha256,
  revision,
  keys,
  removed,
  isCurrent,
  warnings,
}: SavedSnapshot): Shape =>
  new Struct([
    ['path', path],
    ['size', size],
    ['sha256', sha256],
    ['revision', revision],
    ['keys', keys],
    ['removed', removed],
    ['current', isCurrent],
    ['warnings', warnings],
  ]);

export const keptShape = (list: readonly KeptSnapshot[]): Shape =>
  new Struct([
    [
      'snapshots',
      list.map(
        ({ path, clusterId, history, savedAt, size, revision, problem }) =>
          new Struct([
            ['path', path],
            ['cluster_id', clusterId],
            ['history', history],
            ['saved_at', savedAt.toISOString()],
            ['size', size],
            ['revision', revision],
            ['sound', problem === ''],
            ...given('problem', problem || undefined),
          ]),
      ),
    ],
  ]);
