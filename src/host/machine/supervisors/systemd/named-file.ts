/** Reads a unit or an environment file on its own, without a search for the units of the node. */
import { basename, dirname, resolve } from 'node:path';
import type { MemberDefinition } from '../../definition/definition.ts';
import { filesNamedIn, looksLikeYaml, readDefinitionWith } from '../../definition/read-definition.ts';
import { below } from '../../files/node-root.ts';
import type { LaunchReader } from '../supervisor.ts';
import { hasEtcdVariables, parseEnvironmentFile } from './environment-file.ts';
import { unitFolders, unitLaunch, wordsOf } from './unit.ts';

export const launchInFile: LaunchReader = (text, file, root) => {
  if (/^\[Service\]/m.test(text)) {
    // For an installed unit, look for drop-in files in all of systemd's folders, because `systemctl edit` does not put
    // them beside a package's unit.
    const folders = unitFolders.map((folder) => below(root, folder));
    const isInstalled = folders.includes(resolve(dirname(file)));
    return unitLaunch(file, [basename(file)], isInstalled ? folders : [dirname(file)], root);
  }
  if (looksLikeYaml(text) || !hasEtcdVariables(text)) return undefined;
  const env = parseEnvironmentFile(text, file);
  // Debian's systemd unit passes DAEMON_ARGS to etcd as command-line arguments.
  const args = wordsOf(env.get('DAEMON_ARGS')?.value ?? '');
  return { ...filesNamedIn(file, root), kind: 'environment-file', args, env };
};

/** Reads an environment file or a configuration file. */
export const readSettingsFile = (file: string, root: string): MemberDefinition =>
  readDefinitionWith([launchInFile], file, root);
