/**
 * replace-member/: replaces a member by a learner that is then promoted, or before 3.4 by a voter. `planReplacement` checks all that can be known
 * before the first change, and `replaceMember` runs the steps.
 */
export { planReplacement } from './plan.ts';
export type { ReplacementReport } from './report.ts';
export { type ReplaceEvent, replaceMember } from './steps.ts';
