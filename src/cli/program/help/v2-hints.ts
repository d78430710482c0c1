/** Hints for the commands and flags of v2 in a command line that went to v3: their v3 equivalents, and how to get v2. */
import { advice, type Advice, etcdctl, inline } from '../../../base/index.ts';
import { REPLACES_FILE } from '../../io/replaced-release.ts';

/** Follows the hints of `v2Hints`. */
export const HOW_TO_GET_V2 = [
  'the two APIs have separate keys. For v2, set ETCDCTL_API=2, and give no command or flag of v3',
  `to make v2 the default, as in etcdctl 3.3, set ETCDCTL_REPLACES=3.3, or write 3.3 into ${REPLACES_FILE}`,
];

const NO_DIRECTORIES = 'there are no directories: a key may have any prefix';
/** v2 removes only an empty directory in this way, so `del --prefix` is no equivalent. */
const EMPTY_DIRECTORIES = 'there are no directories: a prefix is gone when its last key is deleted';

/** The v3 equivalent of each v2 command. */
const commands = (): Readonly<Record<string, Advice>> => ({
  set: etcdctl`put KEY VALUE`,
  mk: etcdctl`put KEY VALUE --if-absent`,
  update: etcdctl`put KEY VALUE --if-mod-rev=REVISION`,
  rm: etcdctl`del KEY`,
  rmdir: EMPTY_DIRECTORIES,
  mkdir: NO_DIRECTORIES,
  setdir: NO_DIRECTORIES,
  updatedir: NO_DIRECTORIES,
  'exec-watch': etcdctl`watch KEY -- COMMAND`,
  'user remove': etcdctl`user delete NAME`,
  'role remove': etcdctl`role delete NAME`,
});

const GLOBAL_FLAGS: Readonly<Record<string, string>> = {
  '--ca-file': '--cacert',
  '--cert-file': '--cert',
  '--key-file': '--key',
  '--peers -C --endpoint': '--endpoints',
  '--username -u': '--user',
  '--output -o': '--write-out',
  '--timeout': '--dial-timeout',
  '--total-timeout': '--command-timeout',
  '-D': '--discovery-srv',
  '--no-sync': 'omit it: only the given endpoints are used',
};

/** The v3 equivalents of v2 flags, by the first word of the command. */
const commandFlags = (): Readonly<Record<string, Readonly<Record<string, Advice>>>> => {
  const ttl = { '--ttl': 'put has the same flag' };
  const watch = {
    '--forever -f': 'omit it: watch runs until it is stopped',
    '--recursive -r': '--prefix',
    '--after-index': '--rev=REVISION, which is the first revision to show',
  };
  const set = { ...ttl, '--swap-with-value': '--if-value', '--swap-with-index': '--if-mod-rev' };
  const rm = {
    '--recursive -r': '--prefix, with / at the end of the key, because the prefix /app also selects /apple',
    '--dir': `omit it: ${EMPTY_DIRECTORIES}`,
    '--with-value': '--if-value',
    '--with-index': '--if-mod-rev',
  };
  return {
    '': { '-v': '--version' },
    get: { '--quorum -q': 'omit it: reads are linearizable by default', '--sort': '--sort-by=KEY' },
    ls: {
      '--sort': 'omit it: the list is sorted',
      '-p': 'omit it: folders are always listed with a trailing delimiter',
    },
    watch,
    'exec-watch': watch,
    set,
    put: set,
    mk: { ...ttl, '--in-order': 'any unique key, and get --sort-by=CREATE' },
    update: ttl,
    rm,
    del: rm,
    user: {
      '--roles': advice`${inline(etcdctl`user grant-role USER ROLE`)} or ${inline(etcdctl`user revoke-role USER ROLE`)}`,
    },
    role: {
      '--path': advice`${inline(etcdctl`role grant-permission ROLE readwrite KEY`)} or ${inline(etcdctl`role revoke-permission ROLE KEY`)}`,
      '--read --write --readwrite --rw': 'the argument read, write or readwrite',
    },
  };
};

/**
 * Returns a hint for a v2 command, and a hint for each v2 flag. Flag values are never repeated in the hints.
 * @param command the words of the command as far as they are known, such as `user remove`
 * @param isKnown whether this command has a flag of that spelling
 */
export function v2Hints(command: string, argv: readonly string[], isKnown: (flag: string) => boolean): Advice[] {
  const forms = new Map(Object.entries(commands()));
  const words = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  // The parser takes the word after the unknown flag --no-sync as its value, although that word is the command name.
  const afterFlag = words.includes('--no-sync') ? words[words.indexOf('--no-sync') + 1] : undefined;
  const name = afterFlag !== undefined && forms.has(afterFlag) ? afterFlag : command;
  const own = new Map(Object.entries(commandFlags())).get(name.split(' ')[0] ?? '');
  const flags = Object.entries({ ...GLOBAL_FLAGS, ...own });
  const typed = new Set(words.map((word) => word.replace(/=.*/s, '')).filter((word) => !isKnown(word)));
  const hints = [...typed].flatMap((flag) => {
    const form = flags.find(([spellings]) => spellings.split(' ').includes(flag))?.[1];
    return form === undefined ? [] : [advice`${flag} is a flag of the v2 API; in v3: ${form}`];
  });
  const form = forms.get(name);
  if (form !== undefined) hints.unshift(advice`${name} is a command of the v2 API; in v3: ${form}`);
  return hints;
}
