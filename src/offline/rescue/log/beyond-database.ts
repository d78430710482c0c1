/** The data of a member that only its log and its .snap files have, and that a restore therefore leaves behind. */
import { maxUint64 } from '../../../base/index.ts';
import { dataDirPaths } from '../../../storage/schema/index.ts';
import { type RescueDependencies, type Steps, Workspace } from '../workspace.ts';
import { operationsOf } from './requests.ts';
import { SurvivingLog } from './surviving-log.ts';
import { readV2Store } from './v2-store.ts';

/** Both fields include the entries that are not known to be committed. */
export interface BeyondDatabase {
  readonly v2Keys: readonly Uint8Array[];
  /** The index of the last entry that puts or deletes keys. */
  readonly lastWriteIndex: bigint | undefined;
}

/** Reads the surviving files of a member, which may be running. @throws FileError, OperationError */
export async function readBeyondDatabase(
  dependencies: RescueDependencies,
  dataDir: string,
  walDir: string | undefined,
): Promise<BeyondDatabase> {
  const paths = dataDirPaths(dataDir, walDir);
  const work = new Workspace(dependencies);
  try {
    const log = await work.run(SurvivingLog.read(work, paths.walDir));
    const { keys } = await work.run(readV2Store(work, log, paths.snapDir, maxUint64));
    return { v2Keys: keys, lastWriteIndex: await work.run(findLastWrite(log)) };
  } finally {
    work.close();
  }
}

function* findLastWrite(log: SurvivingLog): Steps<bigint | undefined> {
  if (log.lastRunIndex === 0n) return undefined;
  for (let index = log.lastIndex; index >= log.lastRunIndex; index--) {
    for (const entry of log.entries(index, index)) {
      const { puts, deletes } = operationsOf(entry);
      if (puts.length + deletes.length > 0) return index;
    }
    yield;
  }
  return undefined;
}
