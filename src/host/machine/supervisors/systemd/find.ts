import { basename, join } from 'node:path';
import { definitionOf, type MemberDefinition } from '../../definition/definition.ts';
import { isEtcdProgram } from '../../definition/command-line.ts';
import { CutCommandError, unitFolders, unitLaunch } from './unit.ts';
import { distributionOf } from '../../definition/distributions.ts';
import { type Distribution, distributionsByPrecedence, recordOf } from '../../../../ecosystem/distributions/index.ts';
import { below, exists, namesIn, readLines, resolveLinks } from '../../files/node-root.ts';
import { candidatesOrError, hasData, purposeIn } from '../../find/candidate.ts';
import { settingOf } from '../../facts/index.ts';
import type { Candidate } from '../supervisor.ts';
import { readSettingsFile } from './named-file.ts';
import { supervisorOfUnit } from './supervisor.ts';

/** The settings files of known etcd services. If the systemd unit is not found, the file is read directly. */
const settingsFiles = distributionsByPrecedence.flatMap((distribution) =>
  (recordOf(distribution).signs.settingsFiles ?? []).map((file) => ({ ...file, distribution })),
);

const idOf = ({ nextStart, source }: Candidate): string => nextStart?.configFile ?? source;

/** Finds the systemd services that run etcd, such as those installed by kubespray or by Linux packages. */
export function services(root: string): Candidate[] {
  return candidatesOrError('systemd', below(root, '/etc/systemd/system'), () => {
    const folders = unitFolders.map((folder) => below(root, folder));
    const names = new Set(folders.flatMap(namesIn).filter((name) => /^etcd[^@]*\.service$/.test(name)));
    const files = settingsFiles.filter(({ unit }) => !names.has(unit));
    const found = [
      ...[...unitsOf(names, root)].flatMap(([name, aliases]) => ofUnit([name, ...aliases], folders, root)),
      ...files.flatMap(({ unit, path, distribution }) => ofFile(below(root, path), distribution, unit, root)),
    ];
    // Removes duplicates: an environment file may name a configuration file that was also found directly.
    return found.filter((each, at) => found.findIndex((other) => idOf(other) === idOf(each)) === at);
  });
}

function ofFile(source: string, distribution: Distribution, unit: string, root: string): Candidate[] {
  const found = candidatesOrError(distribution, source, () => {
    // Ignore a file that contains only comments, such as one left behind by a removed package.
    const isUsed = exists(source) && /^[ \t]*[^#;\s]/m.test(readLines(source));
    return isUsed ? [{ distribution, source, nextStart: readSettingsFile(source, root) }] : [];
  });
  return found.map((each) => ({ ...each, purpose: purposeIn(unit) }));
}

/** Returns the file of a unit on the node, with all symbolic links resolved. It is /dev/null for a masked unit. */
function unitFile(name: string, root: string): string | undefined {
  const folder = unitFolders.find((each) => namesIn(below(root, each)).includes(name));
  return folder && resolveLinks(root, `${folder}/${name}`);
}

/** Returns the real names of units, each with its aliases. `systemctl enable` creates a link for each `Alias=`. */
function unitsOf(names: ReadonlySet<string>, root: string): Map<string, string[]> {
  const units = new Map<string, string[]>();
  for (const name of names) {
    const target = basename(unitFile(name, root) ?? '');
    // If a unit is a symbolic link to a file outside systemd's folders, the unit is named after the link and not after
    // its target.
    const real = target.endsWith('.service') && unitFile(target, root) !== undefined ? target : name;
    units.getOrInsert(real, []).push(...(real === name ? [] : [name]));
  }
  return units;
}

/** @param names the unit's real name, and then its aliases */
function ofUnit(names: readonly [string, ...string[]], folders: readonly string[], root: string): Candidate[] {
  const [name] = names;
  const file = unitFile(name, root);
  if (file === undefined || file === '/dev/null') return [];
  const at = folders.findIndex((folder) => namesIn(folder).includes(name));
  const source = root === '' ? join(folders[at] ?? '', name) : join(root, file);
  const isUsualName = settingsFiles.some(({ unit }) => names.includes(unit));
  const found = candidatesOrError('systemd', source, () => {
    if (!exists(source)) return [];
    const definition = definitionOf(unitLaunch(source, names, folders, root));
    const hasUrls = settingOf(definition, 'listen-client-urls') !== undefined;
    // Skips helper units such as etcd-backup.service, which may read the member's environment file.
    if (!isUsualName && definition.gaps.length > 0 && !isEtcdProgram(definition.program ?? '')) return [];
    // Detect a unit that exists but was never set up, as happens when the etcd package is installed only to get
    // etcdctl.
    const isEnabled = namesIn(`${folders[0]}/multi-user.target.wants`).includes(name);
    const isSetUp = at === 0 || hasUrls || definition.settings.some((setting) => setting.file !== source);
    const isUnused = !isSetUp && (!isEnabled || hasData(definition) === false);
    const isFallback = isUnused || (definition.gaps.length > 0 && !hasUrls);
    return [{ distribution: packageOf(definition, root), source, nextStart: definition, isFallback }];
  });
  return found
    .filter(({ error }) => !error || isUsualName || error instanceof CutCommandError)
    .map((each) => ({ ...each, supervisor: supervisorOfUnit(name), purpose: purposeIn(name) }));
}

function packageOf(definition: MemberDefinition, root: string): Distribution {
  const { settings, dataDir } = definition;
  const known = settingsFiles.find(({ path }) => settings.some(({ file }) => file === below(root, path)));
  const isDebian = dataDir === below(root, '/var/lib/etcd/default');
  return known?.distribution ?? (isDebian ? 'debian' : (distributionOf(definition) ?? 'systemd'));
}
