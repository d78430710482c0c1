/** Reads etcd's log, in the forms in which people have it, and returns its runs and events as data. */
export { assess, type Assessment } from './assess.ts';
export { isSevere, ruleOf } from './events.ts';
export type { ErrorLine, EtcdLog, LogEvent, LogLine, MemberLog, Position, Run, SupervisedEnd } from './log.ts';
export { quoteLine, quoteValue } from './quote.ts';
export { readLog } from './read-log.ts';
export { logCodes, type RuleName } from './rules.ts';
export { type UnitRun, UnitRuns } from './unit-runs.ts';
