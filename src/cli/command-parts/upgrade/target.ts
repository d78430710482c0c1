/** The `--upgrade-to` flag, which `doctor` and `inspect` share. */
import { parseTarget, TARGETS } from '../../../ecosystem/upgrade/index.ts';
import { badFeature } from '../../errors/errors.ts';
import { freeText } from '../../flags/index.ts';

export const upgradeToFlag = freeText(
  '',
  'list the steps of an upgrade to this etcd release, and check the next step',
  {
    values: TARGETS,
    empty: 'invalid',
  },
);

/** An empty value is refused: `--upgrade-to=$UNSET` in a script must not pass as a plain check. */
export function upgradeTarget(text: string, isGiven: boolean): string | undefined {
  if (!isGiven && text === '') return undefined;
  const target = parseTarget(text);
  if (target !== undefined) return target;
  throw badFeature(
    `invalid --upgrade-to ${JSON.stringify(text)}: must be one of ${TARGETS.join(', ')}, with or without a patch number`,
  );
}
