import { quote } from '../../base/index.ts';
import { asV2 } from './confchange/index.ts';
import type { ConfChange, ConfState } from './types.ts';

export function describeConfState(state: ConfState): string {
  return (
    `Voters:${list(state.voters)} VotersOutgoing:${list(state.votersOutgoing)} Learners:${list(state.learners)} ` +
    `LearnersNext:${list(state.learnersNext)} AutoLeave:${state.autoLeave}`
  );
}

export function describeConfChange(change: ConfChange): string {
  const { transition, changes, context } = asV2(change);
  const words = [`transition:${transition}`];
  for (const { type, nodeId } of changes) {
    words.push(`changes:{type:${type} node_id:${nodeId}}`);
  }
  if (context.length > 0) {
    words.push(`context:${quote(context)}`);
  }
  return words.join(' ');
}

function list(ids: readonly bigint[]): string {
  return `[${ids.join(' ')}]`;
}
