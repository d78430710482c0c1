import type { ReplacementReport } from '../../../operations/replace-member/index.ts';
import { given, type Shape, Struct } from './struct.ts';

export const replacementShape = ({ steps, isDryRun }: ReplacementReport): Shape =>
  new Struct([
    [
      'steps',
      steps.map(
        ({ title, command, result }) =>
          new Struct([
            ['step', title],
            ['command', command],
            ['result', result],
          ]),
      ),
    ],
    ...given('dry_run', isDryRun || undefined),
    ['ok', steps.every(({ result }) => result === 'done' || result === 'planned')],
  ]);
