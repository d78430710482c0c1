import { nodeFiles } from '../../../base/files/node-files.ts';
import { etcdutl, hint, warning } from '../../../base/index.ts';
import { findCustomV2Content } from '../../../offline/rescue/index.ts';
import { commandError } from '../../errors/errors.ts';
import { filePath } from '../../flags/index.ts';
import { defineCommand } from '../../program/command.ts';
import { walDirFlag } from './rescue.ts';
import { requireFlags } from './usage-errors.ts';

/**
 * The messages match etcdutl 3.5.18 to 3.5.31, with one exception. Those releases do not detect v2 requests in the WAL,
 * so the message about such requests matches etcdutl 3.5.32.
 */
export const command = defineCommand({
  usage: '',
  flags: {
    dataDir: filePath('path to the data directory of a member', { empty: 'meaningful' }),
    walDir: { ...walDirFlag, empty: 'meaningful' },
  },
  offline: true,
  options({ dataDir, walDir }, parsed) {
    requireFlags(parsed, ['dataDir']);
    return { dataDir, walDir: walDir || undefined };
  },
  async run(context, { dataDir, walDir }) {
    const found = findCustomV2Content(nodeFiles, dataDir, walDir);
    if (found === undefined) context.report(warning`there is no write-ahead log, so nothing was checked`);
    else if (found.inSnapshot || found.inLog) {
      const message = `detected custom ${found.inSnapshot ? 'content in v2store' : 'v2 content in WAL records'}`;
      const fix = hint`for the fix: ${etcdutl`inspect --upgrade-to=3.6 ${dataDir || '.'} ${{ walDir }}`}`;
      throw commandError(message, [fix]);
    }
    context.io.stdout.write('No custom content found in v2store.\n');
  },
});
