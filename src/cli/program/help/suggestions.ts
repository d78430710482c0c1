/** What a user may have meant by an unknown command or flag: first by meaning, then by spelling. */
import { aliasOf, type CommandNode } from '../command-node.ts';
import { flagName, type FlagSpecs } from '../../flags/index.ts';
import { nearestFlag, suggest } from '../../../base/text/suggest.ts';

/**
 * Maps words that users try as a command to the commands that do that task. Each tool suggests only its own commands.
 */
const TASKS: Readonly<Record<string, readonly string[]>> = {
  status: ['endpoint status', 'doctor', 'snapshot status', 'inspect'],
  'health healthcheck ping': ['endpoint health', 'doctor', 'inspect'],
  'delete remove rm unset': ['del'],
  'set write create cas setnx': ['put'],
  'copy clone duplicate': ['cp', 'make-mirror'],
  rename: ['mv'],
  'patch modify change': ['edit', 'put'],
  'read cat show': ['get', 'snapshot get'],
  'search find': ['grep', 'ls', 'snapshot grep'],
  'keys tree dir': ['ls', 'snapshot ls'],
  'undo revert undelete': ['rollback', 'history', 'snapshot history'],
  backup: ['snapshot save'],
  dump: ['export', 'snapshot save'],
  'restore recover': ['snapshot restore', 'rollback', 'salvage'],
  'size usage': ['du', 'top', 'snapshot du'],
  'certs cert certificates certificate': ['doctor --only=certificates'],
  'members nodes': ['member list'],
  leader: ['endpoint status', 'move-leader'],
};

/** Names for the same action under a parent, such as `member remove` and `user delete`. */
const SYNONYMS: readonly (readonly string[])[] = [
  ['delete', 'del', 'remove', 'rm', 'revoke'],
  ['add', 'create', 'new', 'grant', 'save'],
  ['save', 'backup'],
  ['get', 'show', 'describe', 'info', 'status', 'timetolive'],
  ['list', 'ls', 'status'],
  ['disarm', 'clear'],
  ['keep-alive', 'renew'],
  ['timetolive', 'ttl'],
  ['passwd', 'password'],
  ['use', 'switch'],
  ['current', 'current-context', 'show'],
];

/**
 * Returns the commands to suggest for an unknown subcommand of the last node in `path`, relative to that node. If the
 * typed word has a known meaning, similar spellings are not suggested: `set` is not a typo for `del`.
 */
export function suggestCommands(path: readonly CommandNode[], typed: string): string[] {
  const parent = path.at(-1);
  if (parent === undefined) return [];
  const byMeaning = commandsByMeaning(parent, path.length === 1, typed.toLowerCase());
  if (byMeaning.length > 0) return byMeaning;
  // Like cobra, never suggests `help`.
  const children = (parent.children ?? []).filter(({ name }) => name !== 'help');
  return suggest(
    typed,
    children.map(({ name }) => name),
  );
}

function commandsByMeaning(parent: CommandNode, isRoot: boolean, word: string): string[] {
  const children = parent.children ?? [];
  if (children.some(({ name }) => name === word)) return []; // Only the case differs.
  if (!isRoot) {
    const synonyms = SYNONYMS.filter((names) => names.includes(word)).flat();
    return children.map(({ name }) => name).filter((name) => synonyms.includes(name));
  }
  const nested = children.flatMap((child) => (child.children ?? []).map((node) => ({ child, node })));
  const all = [...children.map(({ name }) => name), ...nested.map(({ child, node }) => `${child.name} ${node.name}`)];
  const task = Object.entries(TASKS).find(([words]) => words.split(' ').includes(word))?.[1];
  if (task !== undefined) return task.filter((command) => all.includes(command.replace(/ --.*/, '')));
  // Suggest the full command if the user typed a subcommand without its parent, such as `hashkv` for `endpoint hashkv`.
  return nested
    .filter(({ child, node }) => node.name === word || aliasOf(node, child) === word)
    .map(({ child, node }) => `${child.name} ${node.name}`);
}

/** Names that other tools use for one of our flags. */
const FLAG_SYNONYMS = new Map([
  ['revision', 'rev'],
  ['recursive', 'prefix'],
  ['force', 'yes'],
  ...['pattern', 'match', 'wildcard', 'regex', 'regexp', 'filter', 'suffix'].map((name) => [name, 'glob'] as const),
  ...['overwrite', 'replace', 'no-clobber'].map((name) => [name, 'if-exists'] as const),
  ...['format', 'output', 'json', 'yaml'].map((name) => [name, 'write-out'] as const),
]);

/**
 * Returns the name of the flag that was most likely meant, or undefined.
 * @param own the command's own flags. They come first: on `get`, `--keys` means `--keys-only` and not the global `--key`
 */
export function suggestFlag(typed: string, own: FlagSpecs, all: FlagSpecs): string | undefined {
  const names = Object.keys(all).map(flagName);
  const exact = names.find((name) => name === typed || name === FLAG_SYNONYMS.get(typed));
  const nearest = nearestFlag(typed, names);
  const ownWithWord = Object.keys(own)
    .map(flagName)
    .filter((name) => `-${name}-`.includes(`-${typed}-`));
  return exact ?? (ownWithWord.length === 1 ? ownWithWord[0] : nearest);
}
