/** Words the restore procedures of the distributions that have their own. */
import { resolve } from 'node:path';
import { type FileSystem, shellWord } from '../../base/index.ts';
import { type Distribution, distributionsByPrecedence, recordOf } from './catalogue.ts';
import { distributionOfData } from './recognize.ts';

/** None of the distributions unpacks a backup reliably. Some releases of k3s fail even on their own zip files. */
const UNPACK = 'get the snapshot as a plain FILE: unpack a compressed or archived backup, and give its absolute path';

/**
 * Returns the steps for restoring a snapshot with the distribution that owns a data directory, one for each line.
 * @param snapshot the path of a plain snapshot file. Undefined if there is none, or if it has to be unpacked.
 * @returns undefined if the distribution has no restore command of its own
 */
export function ownRestoreSteps(
  files: FileSystem,
  dataDir: string,
  snapshot?: string,
): [string, ...string[]] | undefined {
  const owner = distributionOfData(files, dataDir);
  const { title, restore } = owner === undefined ? {} : recordOf(owner);
  if (restore === undefined) return undefined;
  // The snapshot's path must be absolute, because k3s changes its working directory before it opens the file.
  const input = { file: snapshot === undefined ? 'FILE' : shellWord(resolve(snapshot)), dataDir: resolve(dataDir) };
  const steps = [...(snapshot === undefined ? [UNPACK] : []), ...restore.before(input)];
  const lines = [...steps.slice(0, -1), `${steps.at(-1)}: ${restore.command(input)}`, ...restore.after];
  return [`use the restore procedure of ${title}:`, ...lines.map((line, index) => `${index + 1}. ${line}`)];
}

const list = (steps: readonly string[]): string => steps.map((step) => `   - ${step}`).join('\n');

/**
 * Returns the paragraph of `help recovery` on the restore commands of distributions.
 * @param member this node's member, if it is known. `dataDir` is the value of its `--data-dir`.
 */
export function ownRestoreHelp(
  member: { distribution: Distribution; dataDir: string | undefined } | undefined,
): string {
  const { distribution, dataDir } = member ?? {};
  const { title, restore } = distribution === undefined ? {} : recordOf(distribution);
  if (restore === undefined) {
    const rows = distributionsByPrecedence
      .map(recordOf)
      .flatMap((each) =>
        each.restore
          ? `     ${each.title.padEnd(17)}${each.restore.command({ file: 'FILE', dataDir: undefined })}`
          : [],
      );
    return `These distributions restore with their own command, instead of steps 4 to 6. Each command needs
preparations, which this help lists when it is run on the distribution's node.\n\n${rows.join('\n')}\n`;
  }
  return `This node belongs to ${title}, which has its own restore command. If now.db is a compressed or archived
backup, unpack it first. Instead of steps 4 to 6:

${list(restore.before({ file: 'now.db', dataDir }))}:

     ${restore.command({ file: '"$PWD/now.db"', dataDir })}

${list(restore.after)}
`;
}
