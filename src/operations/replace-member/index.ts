/**
 * replace-member/: replaces a member. The new member joins as a learner and is then promoted. With etcd before 3.4, it
 * joins as a voter. `planReplacement` checks as much as possible before the first change, and `replaceMember` runs the
 * steps.
 */
export { chanceOfRemoval, planReplacement } from './plan.ts';
export { type ReplaceEvent, type ReplacementPlan, type ReplacementReport, replaceMember } from './steps.ts';
export { urlsKey } from './checks.ts';
