/**
 * upgrade/: finds the obstacles to upgrading etcd to its next minor release. rules.ts has the rules as data, and
 * data-faults.ts the known bugs of each release. The other files apply them to facts that `doctor` reads from a cluster
 * and `inspect` from a data directory. Nothing here does I/O.
 */
export { assessFiles, assessUpgrade, hasPassed } from './assess.ts';
export type {
  CertificateFacts,
  Definition,
  DefinitionAdvice,
  MemberFacts,
  Obstacle,
  RefusedSetting,
  Setting,
  StoredState,
  Unread,
  UpgradeFacts,
  UpgradeReport,
  V2Api,
} from './facts.ts';
export {
  advisedRelease,
  advisedReleases,
  dataFaultsOf,
  faultReportOf,
  mendedFaultsOf,
  parseTarget,
  releaseValues,
  REVIEWED_UNTIL,
  TARGETS,
} from './releases.ts';
export { REMOVED_FLAGS } from './rules.ts';
export { refusedSettings } from './setting-obstacles.ts';
