/**
 * machine/: finds the etcd members of a machine, and reads their settings from processes, units and manifests. It changes
 * nothing on the machine. The readers that only `doctor` needs are in examine/.
 */
export type { MemberDefinition } from './definition/definition.ts';
export { distributionByPaths, distributionOfFile } from './definition/distributions.ts';
export { definitionOfCommandLine } from './definition/read-definition.ts';
export {
  differenceText,
  folderDoubt,
  givenValueOf,
  type MemberSetting,
  settingKindOf,
  settingOf,
  valueOf,
} from './facts/index.ts';
export { isSameFile, resolveLinks, statOf } from './files/node-root.ts';
export { candidatesOf, choose, type Search } from './find/choose.ts';
export { adviceFor } from './member/advice.ts';
export { definedCertificates } from './member/certificates.ts';
export { droppedFlags } from './member/differences.ts';
export { findInstallation, type Installation, type InstalledMember } from './member/installed-member.ts';
export { findLocalMember, type LocalMember } from './member/local-member.ts';
export { supervisionOf } from './member/restore-commands.ts';
export { controlOf, readDefinition } from './supervisors/registry.ts';
export type { Command } from './supervisors/supervisor.ts';
