/** Tells the user about the keys of the v2 API that a restore leaves behind. */
import { nodeFiles } from '../../../base/files/node-files.ts';
import { messageOf, quote, warning } from '../../../base/index.ts';
import { readV2Keys } from '../../../offline/rescue/index.ts';
import { thisMachine } from '../../../offline/snapshot/index.ts';
import type { Context } from '../../program/context.ts';
import type { Target } from './restore-target.ts';

/** Warns if the member that a restore takes the place of has v2 keys, or may have some. Returns whether it has some. */
export async function warnAboutV2Keys(context: Context, { dataDir, walDir }: Omit<Target, 'name'>): Promise<boolean> {
  const member = `the member in ${quote(dataDir)}`;
  const consequence = 'A snapshot has no v2 keys, so the restored cluster will have none';
  try {
    const keys = await readV2Keys({ files: nodeFiles, lock: thisMachine.lock }, dataDir, walDir || undefined);
    if (keys[0] === undefined) return false;
    context.report(
      warning`${member} has keys of the v2 API: ${keys.length}, such as ${quote(keys[0])}. ${consequence}`,
    );
    return true;
  } catch (error) {
    // Damaged files are a common reason for a restore, and must not stop it.
    context.report(warning`could not check ${member} for keys of the v2 API: ${messageOf(error)}. ${consequence}`);
    return false;
  }
}
