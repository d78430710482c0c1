import { forEach, warning, when } from '../cause.ts';
import { memberStates } from '../evidence/facts.ts';
import { silentConditions } from '../evidence/silent-cluster.ts';

const found = {
  text: 'is being defragmented, and serves no requests until that has finished',
  fix: 'do not restart it, and run doctor again later. A defragmentation takes seconds to minutes',
};

/** If other members serve, the checks only skip the member, because that is what `defrag --cluster` looks like. */
export const memberDefragmenting = warning('member-defragmenting', {
  summary: 'A member is being defragmented, and no other member that serves clients was found.',
  explains: ['no-answer', 'member-not-serving'],
  members: [
    forEach(memberStates, ({ defragmentation }) => defragmentation === 'alone' && found),
    when(silentConditions, 'defragmenting', () => found),
  ],
});
