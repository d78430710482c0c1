/**
 * Reads the member's data and settings from disk for `--upgrade-to`. This module is loaded only if that flag is given.
 */
import { nodeFiles } from '../../../base/files/node-files.ts';
import { advice, etcdctl, FileError } from '../../../base/index.ts';
import { type Inspection, readStoredState } from '../../../offline/rescue/index.ts';
import type { UpgradeRequest } from '../../../operations/doctor/index.ts';
import {
  assessFiles,
  type Obstacle,
  type StoredState,
  type Unread,
  type UpgradeReport,
} from '../../../ecosystem/upgrade/index.ts';
import {
  adviceFor,
  definedCertificates,
  definitionOfCommandLine,
  differenceText,
  distributionByPaths,
  distributionOfFile,
  droppedFlags,
  folderDoubt,
  type LocalMember,
  type MemberDefinition,
  readDefinition,
  givenValueOf,
} from '../../../host/machine/index.ts';

/** @param local this host's member, with `--local` */
export const upgradeRequest = (target: string, local: LocalMember | undefined): UpgradeRequest => ({
  target,
  local: local?.definition && localFacts(local, local.definition),
  readCommandLine(words) {
    const seen = definitionOfCommandLine(words);
    if (seen === undefined) return undefined;
    const settings = seen.settings.map((setting) => ({ ...setting, file: undefined }));
    const distribution = distributionByPaths(seen);
    return {
      definition: {
        settings,
        gaps: ["the member's environment variables and configuration file cannot be seen from here"],
      },
      advice: distribution && adviceFor(distribution, seen),
    };
  },
});

function localFacts(local: LocalMember, inEffect: MemberDefinition): UpgradeRequest['local'] {
  const { running, nextStart, differences, advice } = local;
  return {
    name: givenValueOf(inEffect, 'name'),
    definition: nextStart ?? inEffect,
    running: nextStart &&
      running && {
        ...running,
        changedFlags: [...differences.map(({ flag }) => flag), ...droppedFlags(running, nextStart)],
      },
    advice,
    obstacles: nodeObstacles(local),
    certificates: definedCertificates(nextStart ?? inEffect),
    stored: storedStateOf(inEffect),
  };
}

function storedStateOf({ source, dataDir, walDir, files }: MemberDefinition): StoredState | Unread {
  if (dataDir === undefined) return { error: `${source} does not show where the data directory is` };
  try {
    files.checkData(dataDir, walDir);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return { error: error.message };
  }
  return readStoredState(nodeFiles, dataDir, walDir);
}

/**
 * Returns the upgrade obstacles on this node. They include edited settings that are not yet in effect, because the
 * upgrade restarts etcd and would activate them.
 */
function nodeObstacles({ differences, manifestCopies, nextStart, nextStartError }: LocalMember): Obstacle[] {
  const error = nextStartError ?? (nextStart && folderDoubt(nextStart));
  const text = `the settings for its next start were not checked: ${error}`;
  const unread: Obstacle[] = error === undefined ? [] : [{ level: 'unknown', code: 'not-checked', text }];
  const changed = differences.map(
    (difference): Obstacle => ({
      // A changed data or WAL directory fails the check, because the new release would start on data that was not
      // examined.
      level: difference.flag === 'data-dir' || difference.flag === 'wal-dir' ? 'fail' : 'warn',
      code: 'definition-differs',
      text: differenceText(difference),
      fix: 'if the change is unintended, undo it; otherwise restart etcd on its current release before upgrading',
    }),
  );
  const copies = manifestCopies.map(
    (file): Obstacle => ({
      level: 'warn',
      code: 'manifest-copy',
      text: `the kubelet also reads ${file}, and may start the old release from that copy`,
      fix: 'move the copy out of that folder',
    }),
  );
  return [...unread, ...changed, ...copies];
}

/** @param definitionFiles one manifest, systemd unit or settings file for each member, or an empty list */
export function assessInspected(
  members: readonly Inspection[],
  definitionFiles: readonly string[],
  target: string,
): UpgradeReport {
  const definitions = definitionFiles.map((file) => readDefinition(file));
  const damaged = members
    .filter(({ starts }) => starts !== 'yes')
    .map(({ dataDir }): Obstacle => ({ level: 'fail', code: 'unhealthy', member: dataDir, text: 'repair it first' }));
  const notInFiles: Obstacle = {
    level: 'skipped',
    code: 'not-checked',
    text: 'not checked: the patch releases and the health of the running members',
    fix: advice`while they run: ${etcdctl`doctor --upgrade-to=${target}`}`,
  };
  const facts = members.map(({ dataDir, walDir }, at) => {
    const definition = definitions[at];
    const advice = definition && adviceFor(distributionOfFile(definition), definition);
    const certificates = definition && definedCertificates(definition);
    return { name: dataDir, stored: readStoredState(nodeFiles, dataDir, walDir), definition, advice, certificates };
  });
  const foreign = members.flatMap((member, at) => foreignDefinition(member, definitions[at]));
  const misread = definitions
    .flatMap(({ warnings = [] }) => warnings)
    .map((text): Obstacle => ({ level: 'skipped', code: 'not-checked', text }));
  return assessFiles(facts, [...damaged, ...foreign, ...misread, notInFiles], target);
}

/**
 * Reports an obstacle if the member's manifest, unit or settings file has a different member name than its data
 * directory. That is only a warning, because etcd allows renaming a member at any start.
 */
function foreignDefinition({ dataDir, name }: Inspection, definition: MemberDefinition | undefined): Obstacle[] {
  const defined = definition && givenValueOf(definition, 'name');
  if (!name || !defined || defined === name) return [];
  const text = `has the data of ${name}, but ${definition.source} defines ${defined}`;
  return [
    {
      level: 'warn',
      code: 'not-checked',
      member: dataDir,
      text,
      fix: 'add --definition=FILE with the file that defines this member',
    },
  ];
}
