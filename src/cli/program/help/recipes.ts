/** Jobs that users try as a command or a flag of their own, and how each job is done. docs/guides/keys.md has the recipes. */
import { type Detail, hint, type Message } from '../../../base/advice/message.ts';
import { etcdctl } from '../../../base/index.ts';
import type { FlagSpecs } from '../../flags/index.ts';

export const ttlOfKeyHint = (): Message =>
  hint`on a terminal, this shows the time that a key has left: ${etcdctl`get KEY -w table`}`;

/** The recipes by the words that users try. Those for a file of settings are the lines of docs/guides/import.md. */
const recipes = (file: string): Readonly<Record<string, readonly Message[]>> => ({
  'ttl expiry': [ttlOfKeyHint(), hint`to write a key that expires: ${etcdctl`put KEY VALUE --ttl=10m`}`],
  'wait await': [
    hint`to wait for a key: ${etcdctl`watch KEY --until=exists --timeout=1m`}`,
    hint`to wait for a healthy cluster: ${etcdctl`endpoint health --cluster --wait=1m`}`,
  ],
  apply: [
    hint`to apply a file of settings, and delete the keys that it lacks: ${etcdctl`import ${file} --prune=PREFIX/ --if-exists=replace --yes`}`,
  ],
  'diff compare': [
    hint`to compare a file of settings with the cluster: ${etcdctl`import ${file} --prune=PREFIX/ --if-exists=replace --dry-run --diff --exit-code`}`,
    hint`to compare two clusters: ${etcdctl`export --compare-endpoints=URLS`}`,
    hint`to compare two snapshots: ${etcdctl`snapshot diff FIRST SECOND`}`,
  ],
});

/** Returns the lines of the recipe for a word that is not a command of etcdctl. They are empty if there is no recipe. */
export function recipeFor(word: string, argv: readonly string[]): readonly Message[] {
  const file = argv.slice(argv.indexOf(word)).find((each) => /^[^-].*\.(ya?ml|jsonl?)$/.test(each)) ?? 'FILE';
  return Object.entries(recipes(file)).find(([words]) => words.split(' ').includes(word))?.[1] ?? [];
}

const TIME_FLAGS = new Set(['since', 'after', 'before', 'at', 'time', 'to-time', 'newer-than']);

/** Returns a hint if an unknown flag asks for a time, and the command can take a revision instead. */
export function timeFlagHint(typed: string, own: FlagSpecs): Detail[] {
  if (!TIME_FLAGS.has(typed) || !('rev' in own || 'toRev' in own)) return [];
  const instead =
    'toRev' in own
      ? '--to-rev=N or --undo-rev=N'
      : 'diff' in own
        ? '--rev=N, or --limit=N for the newest changes'
        : '--rev=N';
  return [
    hint`etcd records revisions, but no times: use ${instead}`,
    hint`to see the latest revisions: ${etcdctl`history PREFIX --prefix --keys-only --limit=20`}`,
  ];
}

const CONDITION_FLAG =
  /^(cas|nx|xx|create(-only)?|compare|modify-index|prev-(value|exist|index)|if(-.*)?|no-(clobber|overwrite))$/;

/** Returns a hint if an unknown flag asks for a condition, as the flags of other stores do, and the command has conditions. */
export function conditionFlagHint(typed: string, own: FlagSpecs): Detail[] {
  if (!CONDITION_FLAG.test(typed) || !('ifModRev' in own)) return [];
  const absent = 'ifAbsent' in own ? '; --if-absent writes it only if it does not exist' : '';
  return [hint`--if-mod-rev=N and --if-value=V change the key only if it is unchanged${absent}`];
}

const WAIT_FLAG = /^(timeout|deadline|(max-)?(retry|retries|attempts)|max-(time|wait)|(wait|retry)-.+)$/;

/** Returns hints if an unknown flag asks for patience, as the flags of kubectl and curl do, and the command can wait. */
export function waitFlagHint(typed: string, own: FlagSpecs): Detail[] {
  if (!WAIT_FLAG.test(typed) || own['wait']?.typeName !== 'duration') return [];
  return [
    hint`--wait=DURATION keeps trying for that long, as in --wait=30s`,
    hint`--command-timeout=DURATION limits a single attempt`,
  ];
}
