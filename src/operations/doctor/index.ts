/** doctor/: checks all members of a cluster and changes nothing. What could not be checked is reported, and is not ok. */
export type { Finding, Level } from './finding.ts';
export { type CheckName, checkNames } from './registry.ts';
export { type DoctorOptions, type DoctorReport, runDoctor } from './run.ts';
