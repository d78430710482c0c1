import { warning } from '../../../base/index.ts';
import { hasSelectingVariable } from '../../connection/contexts/index.ts';
import { accessFlags, variableName } from '../../connection/index.ts';
import type { Context } from '../../program/context.ts';

/** On a terminal, warns if environment variables override the current context. */
export function informOfVariables(context: Pick<Context, 'io' | 'inform'>): void {
  const variables = [...accessFlags, 'local']
    .filter((flag) => hasSelectingVariable(context.io.env, flag))
    .map(variableName);
  if (variables.length === 0) return;
  context.inform(
    warning`commands without --context ignore the current context, because the environment sets ${variables.join(', ')}`,
  );
}
