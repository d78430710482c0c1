/** node/facts/: the data that the readers of a node give to `doctor`. Importing this folder loads no reader. */
export { certificateFacts } from './certificates.ts';
export { type Difference, differenceText } from './differences.ts';
export * from './local-node.ts';
export type * from './records.ts';
export { type Edits, newSetting, settingKindOf, withEdits } from './edits.ts';
export {
  DEFAULTS,
  defaultOf,
  dialingPair,
  fileOf,
  folderDoubt,
  givenValueOf,
  initialCluster,
  isComplete,
  isOn,
  isSet,
  LISTEN_FLAGS,
  listOf,
  type MemberSetting,
  type MemberSettings,
  pairOf,
  type PairFiles,
  settingOf,
  tlsHosts,
  valueOf,
} from './settings.ts';
export { RELOAD_REMARK, runSystemctl, unitStartProblem } from './systemd-steps.ts';
export { resolvedUrl, withAliases } from './peer-urls.ts';
export { wayToStore } from './way-to-store.ts';
