import { basename, dirname, resolve } from 'node:path';
import { TextError } from '../../base/index.ts';
import { NamedFiles } from '../files/named-files.ts';
import { below, readLines } from '../files/node-root.ts';
import { isEtcdProgram, startsMember } from './command-line.ts';
import { definitionOf, definitionOfConfig, flagSettings, type MemberDefinition } from './definition.ts';
import { hasEtcdVariables, parseEnvironmentFile } from '../supervisors/systemd/environment-file.ts';
import { podLaunch } from '../pods/launch.ts';
import { unitFolders, unitLaunch, wordsOf } from '../supervisors/systemd/unit.ts';
import { parseMapping } from './yaml.ts';

/**
 * Parses the command line that a member on another machine has reported. Returns undefined if the program is not etcd,
 * as with k3s.
 */
export function definitionOfCommandLine([program = '', ...args]: readonly string[]) {
  if (!isEtcdProgram(program) || !startsMember(args)) return undefined;
  const settings = flagSettings({ args, source: '' });
  const configFile = settings.findLast(({ flag }) => flag === 'config-file')?.value;
  return { kind: 'process', source: '', settings, configFile } as const;
}

/** A YAML file is recognized as an etcd configuration file if it has at least one of these keys. */
const configKey = /^(name|data-dir|(listen|advertise|initial|experimental|enable|log)-.*|.*-transport-security)$/;

/**
 * Reads a member's settings from a pod manifest, a systemd unit, an environment file or an etcd configuration file.
 * Other files to which it refers are read too. No program is run.
 * @param root the directory that stands for `/` in the paths within the file; empty for this machine's
 * @throws {FileError | TextError | InputLimitError} with the file's name in the message
 */
export function readDefinition(file: string, root = ''): MemberDefinition {
  const text = readLines(file);
  const pathOf = (path: string): string => below(root, path);
  if (/^\[Service\]/m.test(text)) {
    // For an installed unit, look for drop-in files in all of systemd's folders, because `systemctl edit` does not put
    // them beside a package's unit.
    const folders = unitFolders.map(pathOf);
    const isInstalled = folders.includes(resolve(dirname(file)));
    return definitionOf(unitLaunch(file, [basename(file)], isInstalled ? folders : [dirname(file)], root));
  }
  const own = { source: file, pathOf, files: new NamedFiles(root).withDefinitionFiles(file) };
  const isYaml = /^(\s*\{|["']?[a-z][\w-]*["']?:(\s|$))/m.test(text);
  if (!isYaml && hasEtcdVariables(text)) {
    const env = parseEnvironmentFile(text, file);
    // Debian's systemd unit passes DAEMON_ARGS to etcd as command-line arguments.
    return definitionOf({ ...own, kind: 'environment-file', args: wordsOf(env.get('DAEMON_ARGS')?.value ?? ''), env });
  }
  const document = isYaml ? parseMapping(text, file) : {};
  if (Object.keys(document).some((key) => configKey.test(key))) return definitionOfConfig(document, own);
  const launch = podLaunch(document, file, root);
  if (launch !== undefined) return definitionOf(launch);
  throw new TextError(
    `read ${file}: not the definition of an etcd member (a pod, a systemd unit, an environment file or a configuration file)`,
  );
}
