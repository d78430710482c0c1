/** doctor/: checks all members of a cluster and changes nothing. What could not be checked is reported, and is not ok. */
export { loadEncryptionConfig } from './objects/load-encryption-config.ts';
export type { DoctorDependencies } from './facts.ts';
export { checkNames, type DoctorReport, type OptionalCheckName, requiredChecks } from './report.ts';
export { type DoctorOptions, optionalChecks, reportWithoutAnswer, runDoctor } from './run.ts';
export { checkUpgrade, type UpgradeRequest, upgradeWithoutAnswer } from './upgrade.ts';
export type {
  AccessProblem,
  ApiServer,
  DataDirectory,
  InvalidSetting,
  LocalNode,
  MemberSettings,
  NodeAdvice,
  NodeNetwork,
  PairFiles,
  SpaceUser,
  UnreadData,
  Volume,
} from './node/local-node.ts';
export { addressOf, dialingPair } from './node/settings.ts';
