/** membership/: explains which members block a membership change, and warns if a change would lose the quorum. */
export { changeWarnings, explainRefusal, type MemberChange } from './quorum.ts';
