/** Checks the command lines of an example without running them. */
import { forEachChild, parse, type SyntaxNode } from 'unbash';
import { etcdctlTree } from '../../../../../src/cli/etcdctl-tree.ts';
import { etcdutlTree } from '../../../../../src/cli/etcdutl-tree.ts';
import { scanFlags } from '../../../../../src/cli/flags/index.ts';
import { findCommand } from '../../../../../src/cli/program/program.ts';

/** The words of each simple command in a script. */
function commandLines(node: SyntaxNode, lines: string[][] = []): string[][] {
  if (node.type === 'Script' && node.errors?.length) throw new Error(`invalid shell text: ${node.errors[0]?.message}`);
  if (node.type === 'Command')
    lines.push([node.name, ...node.args].flatMap((word) => (word?.type === 'Word' ? word.value : [])));
  forEachChild(node, (child) => commandLines(child, lines));
  return lines;
}

/** Programs that run the tools, as in `sudo etcdctl …` and `kubectl exec POD -- etcdctl …`. */
const WRAPPERS = [
  'command',
  'sudo',
  'ssh',
  'env',
  'exec',
  'time',
  'timeout',
  'xargs',
  'npx',
  'kubectl',
  'docker',
  '--',
];

/** Programs for which the tools are only files. */
const INSTALLERS = ['cp', 'install', 'ln', 'mv', 'rm', 'tar'];

async function unknownIn(words: readonly string[]): Promise<string[]> {
  if (words[0] === 'sudo' && INSTALLERS.includes(words[1] ?? '')) return [];
  const at = words.findIndex((word) => /^(?:\/.*\/)?etcd[cu]tl$/.test(word));
  if (at < 0 || (at > 0 && !WRAPPERS.includes(words[0] ?? ''))) return [];
  const tool = words[at]?.endsWith('etcdutl') ? etcdutlTree : etcdctlTree;
  const argv = words.slice(at + 1);
  // The plugin also takes the flags of kubectl.
  const isPlugin = words[at - 1] === 'kubectl';
  try {
    const found = await findCommand(tool, argv);
    const isComplete = found?.definition !== undefined || argv.includes('--help') || argv.includes('--version');
    if (found === undefined || !isComplete) return [`${words.join(' ')}: no such command`];
    const { stop } = scanFlags(found.flags, found.words);
    if (stop instanceof Error && !(isPlugin && /-n\b|--namespace/.test(stop.message))) throw stop;
  } catch (error) {
    return [`${words.join(' ')}: ${String(error)}`];
  }
  return argv.includes('--') ? unknownIn(argv.slice(argv.indexOf('--'))) : [];
}

/** Returns the etcdctl and etcdutl commands and flags that a script uses but that do not exist. */
export async function unknownCommands(script: string): Promise<string[]> {
  return (await Promise.all(commandLines(parse(script)).map(unknownIn))).flat();
}

const HARMLESS = [
  'etcdctl etcdutl [ age age-keygen alias cat cd cmp cp cut dd diff echo export false for grep gzip gunzip head jq ls mkdir mv',
  'printf rm sed seq sha256sum sort tail tar tee test tr true truncate wait wc xz',
].flatMap((names) => names.split(' '));

/** Returns the reasons why a script must not run in a test: it could reach something outside its sandbox and folder. */
export function outsideSandbox(script: string): string[] {
  const programs = commandLines(parse(script)).flatMap(([program]) => program ?? []);
  const others = script
    .replaceAll(/--(only-)?endpoints=(https:\/\/)?\$ETCDCTL_ENDPOINTS(?!\S)/g, '')
    // The members of a sandbox talk within one process, so a peer URL is never dialled.
    .replaceAll(/(?<=^etcdctl member .*[ =])(?<!endpoints[ =])http:\/\/127\.0\.0\.1:\d2380\b/g, '')
    .match(
      /\w+:\/\/\S+|[\w.-]*[a-z.][\w.-]*:\d{4,5}\b|--(?:(?:only-|compare-)?endpoints|kube-\w+|discovery-srv)\S*|ENDPOINTS=\S*|(?<![\w./~-])\/(?:etc|var|usr|tmp|opt|mnt|srv|home|root|backups?)\b\S*/g,
    );
  return [...programs.filter((program) => !HARMLESS.includes(program)), ...(others ?? [])];
}
