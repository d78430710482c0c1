import { warning } from '../../../base/index.ts';
import { connectionFlags, variableName } from '../../connection/index.ts';
import type { Context } from '../../program/context.ts';

/** On a terminal, warns if environment variables override the current context. */
export function informOfVariables(context: Pick<Context, 'io' | 'inform'>): void {
  const variables = [...connectionFlags, 'local'].map(variableName).filter((variable) => context.io.env[variable]);
  if (variables.length === 0) return;
  context.inform(
    warning`commands without --context ignore the current context, because the environment sets ${variables.join(', ')}`,
  );
}
