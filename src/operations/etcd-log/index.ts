/** Reads etcd's log, in the forms in which people have it, and returns its runs and events as data. */
export type { Details, Ending, EtcdLog, Exit, LogEvent, LogLine, MemberLog, Position, Run } from './log.ts';
export { quoteLine } from './quote.ts';
export { readLog, type ReadLogOptions } from './read-log.ts';
export { type LogCode, logCodes, type RuleName } from './rules.ts';
export { assess, type Assessment } from './assess.ts';
