import { TextError } from '../../../base/index.ts';
import { NamedFiles } from '../files/named-files.ts';
import { below, readLines } from '../files/node-root.ts';
import { isEtcdProgram, startsMember } from './command-line.ts';
import { definitionOf, definitionOfConfig, flagSettings, type Launch, type MemberDefinition } from './definition.ts';
import { podLaunch } from '../pods/launch.ts';
import { parseMapping } from './yaml.ts';
import type { LaunchReader } from '../supervisors/supervisor.ts';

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

export const looksLikeYaml = (text: string): boolean => /^([ \t]*\{|["']?[a-z][\w-]*["']?:(\s|$))/m.test(text);

export const filesNamedIn = (file: string, root: string): Pick<Launch, 'source' | 'files' | 'pathOf'> => ({
  source: file,
  files: new NamedFiles(root).withDefinitionFiles(file),
  pathOf: (path) => below(root, path),
});

/** Reads a file in a format that one of `readers` knows, a configuration file of etcd, or a pod's manifest. */
export function readDefinitionWith(readers: readonly LaunchReader[], file: string, root: string): MemberDefinition {
  const text = readLines(file);
  for (const read of readers) {
    const found = read(text, file, root);
    if (found !== undefined) return definitionOf(found);
  }
  const document = looksLikeYaml(text) ? parseMapping(text, file) : {};
  if (Object.keys(document).some((key) => configKey.test(key)))
    return definitionOfConfig(document, filesNamedIn(file, root));
  const launch = podLaunch(document, file, root);
  if (launch !== undefined) return definitionOf(launch);
  throw new TextError(
    `read ${file}: not a pod manifest, systemd unit, environment file or configuration file of an etcd member`,
  );
}
