/**
 * rescue/: reads damaged data directories, databases and snapshots. Each function takes its dependencies as an
 * argument, returns a result and throws `OperationError`. Only compact/ modifies the files that it reads.
 *
 * database/ and log/ read the surviving parts of the files. inspect/ predicts whether etcd can start on them. salvage/
 * builds a snapshot from them with the server's code for applying log entries. Values stay in their files, and only
 * keys and positions are held in memory.
 */
export { type DataDirPaths, dataDirPaths } from '../../storage/schema/index.ts';
export { backUpDataDir } from './backup/backup.ts';
export { compact, type Compacted, type CompactOptions } from './compact/compact.ts';
export { findDatabaseGap, findDatabaseLead } from './database-gap.ts';
export { type Inspection, inspectDataDirs, type Inspections } from './inspect/inspect.ts';
export { type ListedEntry, listEntries } from './log/list.ts';
export { readV2Keys } from './log/v2-store.ts';
export type { Doubt, Salvaged, SalvageOptions } from './salvage/result.ts';
export { salvage } from './salvage/salvage.ts';
export { openStoredHistory } from './stored-history.ts';
export { readStoredAlarms, readStoredIdentity, readStoredMembers } from './stored-member.ts';
export { hasStoredKeys, readFoundingTime } from './stored-origin.ts';
export { readStoredState } from './upgrade/stored-state.ts';
export { findCustomV2Content } from './upgrade/v2-content.ts';
export type { RescueDependencies } from './workspace.ts';
