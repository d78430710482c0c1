/** Jobs that users try as a command or a flag of their own, and how each job is done. docs/etcdctl.md has the recipes. */
import { etcdctl, pipeline } from '../../base/index.ts';
import type { FlagSpecs } from '../flags/index.ts';

const copy = (): string => `${etcdctl`export OLD/`} | ${etcdctl`import --from-prefix=OLD/ --to-prefix=NEW/`}`;

/** The recipes by the words that users try. */
const recipes = (): Readonly<Record<string, readonly string[]>> => ({
  'cp copy': [`hint: to copy the keys of a prefix: ${copy()}`],
  'mv move rename': [
    `hint: to rename a prefix, stop its writers and copy its keys: ${copy()}`,
    `hint: unless NEW/ begins with OLD/, then delete the old keys: ${etcdctl`del OLD/ --prefix`}`,
  ],
  'grep search find': [
    `hint: to search in keys and values: ${pipeline(etcdctl`export PREFIX --decode`, 'grep -F TEXT')}`,
  ],
  'edit patch': [
    'hint: to change a field without overwriting the write of another client, run these lines until they print SUCCESS:',
    `rev=$(${etcdctl`get KEY -w json`} | jq '.kvs[0].mod_revision')`,
    `new=$(${etcdctl`get KEY --raw`} | jq -e '.FIELD = VALUE | tojson')`,
    `[ "$new" ] && printf 'mod("KEY") = "%s"\\n\\nput KEY %s\\n\\n\\n' "$rev" "$new" | ${etcdctl`txn`}`,
  ],
  'diff compare': [
    `hint: to compare two clusters: ${etcdctl`export --compare-endpoints=URLS`}`,
    `hint: to compare two snapshots: ${etcdctl`snapshot diff FIRST SECOND`}`,
  ],
});

/** Returns the lines of the recipe for a word that is not a command of etcdctl. They are empty if there is no recipe. */
export const recipeFor = (word: string): readonly string[] =>
  Object.entries(recipes()).find(([words]) => words.split(' ').includes(word))?.[1] ?? [];

const TIME_FLAGS = new Set(['since', 'after', 'before', 'at', 'time', 'to-time', 'newer-than']);

/** Returns a hint if an unknown flag asks for a time, and the command can take a revision instead. */
export function timeFlagHint(typed: string, own: FlagSpecs): string[] {
  if (!TIME_FLAGS.has(typed) || !('rev' in own || 'toRev' in own)) return [];
  const instead =
    'toRev' in own
      ? '--to-rev=N or --undo-rev=N'
      : 'diff' in own
        ? '--rev=N, or --limit=N for the newest changes'
        : '--rev=N';
  return [
    `hint: etcd records revisions, but no times: use ${instead}`,
    `hint: to see the latest revisions: ${etcdctl`history PREFIX --prefix --keys-only --limit=20`}`,
  ];
}
