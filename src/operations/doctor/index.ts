/** doctor/: checks all members of a cluster and changes nothing. What could not be checked is reported, and is not ok. */
export { findOutWhyDown } from './advice/reach.ts';
export {
  connectionFailure,
  diagnose,
  diagnoseLog,
  diagnoseNode,
  type DoctorOptions,
  reportWithoutEvidence,
  runDoctor,
} from './engine.ts';
export { fixText } from './fix.ts';
export { readClientNeeds, readRefusal } from './evidence/client-needs.ts';
export { type DoctorDependencies, gatherFacts } from './evidence/facts.ts';
export { parseEncryptionConfig } from '../../ecosystem/kubernetes/index.ts';
export { checkNames, type DoctorReport, type OptionalCheckName, optionalChecks, requiredChecks } from './report.ts';
export { checkUpgrade, type UpgradeRequest, upgradeWithoutAnswer } from './upgrade.ts';
