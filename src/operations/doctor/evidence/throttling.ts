/** Finds the limits that hold the node's member back, if the member also shows signs of slowness. */
import { classified } from './facts.ts';
import { loads } from './load.ts';
import { situations } from './node/situation.ts';
import { isSameSubject } from './subject.ts';

/** A member that keeps up with its clients is healthy, however often it reaches a limit. */
export const throttlings = classified(situations, async ({ node, subject, own }, facts) => {
  const found = node.throttling?.() ?? [];
  if (found.length === 0) return [];
  const [figures, reads] = own === undefined ? [[], []] : await Promise.all([loads(facts), facts.reads()]);
  const isSlow =
    own === undefined ||
    figures.some((load) => load.kind !== 'normal' && isSameSubject(load.subject, subject)) ||
    reads.some(({ member, error }) => error !== undefined && isSameSubject(member, subject));
  return isSlow ? found : [];
});
