import { quote } from '../../base/index.ts';
import { withoutPassword } from '../../base/etcd/endpoint-passwords.ts';
import { secretFlags } from '../connection/index.ts';
import { flagName } from '../flags/index.ts';
import { DASHES, INVISIBLES, mistypedFlag } from '../flags/typographic-dash.ts';

/** A hyphen, or a typographic dash that was pasted in its place. */
const DASH = `[${DASHES}-]`;
const START = `(?:^|[${INVISIBLES}])`;
/** `--user`, `--dest-user` and `-u` of the v2 tool, with any number of dashes, and with or without a value. */
const USER_FLAG = new RegExp(String.raw`${START}(?:${DASH}+(?:dest-)?user(?:name)?|-u)[=:\s]?(.*)`, 's');
/** The other secret flags, also with a prefix as in `--dest-password` and `--new-user-password`. */
const SECRET_NAMES = secretFlags
  .filter((name) => name !== 'user')
  .map(flagName)
  .join('|');
const WITH_SECRET = new RegExp(String.raw`${START}${DASH}+(?:[a-z]+-)*((?:${SECRET_NAMES})[=:\s])(.+)`, 's');
const BEFORE_SECRET = new RegExp(`^[${INVISIBLES}]*${DASH}+(?!-|no-)(?:[a-z]+-)*(?:${SECRET_NAMES})=?$`);
/**
 * The value of a flag such as `--endpoints`, which needs no scheme, or a URL with a password. Any other URL with an `@`
 * may be a key, such as `sip://al@example.com`.
 */
const WITH_ENDPOINT = new RegExp(
  String.raw`${START}${DASH}+[a-z-]*(?:endpoints?|peers)[=\s](.+)|((?<![a-z])[a-z]+://[^/:@]*:(?!\d+/).+)`,
  'is',
);
const PRIVATE_KEY = /-*BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:PRIVATE KEY-----|$)/gs;
/** A usage error repeats a value that was taken for a flag. All of it is masked, because a key may follow a certificate. */
const PEM_VALUE = /-----BEGIN [A-Z\d ]+-----.*/s;

/**
 * Returns a function that masks the command line's passwords, tokens and private keys in a message. Error messages quote
 * words that could not be parsed, such as `-user=root:secret`, or `--user=root:secret` after a flag that lacks its
 * value.
 * @param isUsageError whether to mask a secret that stands alone too. In other errors, the same word may be a key or a name.
 */
export function secretMask(argv: readonly string[], isUsageError = false): (text: string) => string {
  const replacements = argv.flatMap((word, at) => [
    ...maskedLogins(word, argv[at + 1]),
    ...maskedEndpoint(word, argv[at + 1]),
  ]);
  const strays = argv.filter((word, at) => word !== '' && isStray(argv, at, isUsageError));
  return (text) =>
    replacements.reduce(
      (rest, [typed, masked]) =>
        [typed, quote(typed).slice(1, -1)].reduce((each, spelling) => each.replaceAll(spelling, () => masked), rest),
      strays.reduce(withoutWord, withoutPem(text, isUsageError)),
    );
}

function withoutPem(text: string, isUsageError: boolean): string {
  const withoutKeys = text.replaceAll(PRIVATE_KEY, '<a private key>');
  return isUsageError ? withoutKeys.replace(PEM_VALUE, '<a PEM value>') : withoutKeys;
}

type Replacement = readonly [typed: string, masked: string];

/** The text before a password is matched too, so that a short password does not mask unrelated text. */
function maskedLogins(word: string, next = ''): Replacement[] {
  const joined = USER_FLAG.exec(word)?.[1];
  const matches = [/^([^:]*:)(.+)/s.exec(joined === '' ? next : (joined ?? '')), WITH_SECRET.exec(word)];
  return matches.flatMap((match) => (match === null ? [] : [[`${match[1]}${match[2]}`, `${match[1]}***`] as const]));
}

function maskedEndpoint(word: string, next = ''): Replacement[] {
  const match = WITH_ENDPOINT.exec(word) ?? WITH_ENDPOINT.exec(`${word} ${next}`);
  const endpoint = match?.[1] ?? match?.[2];
  if (!endpoint?.includes('@')) return [];
  // An error quotes either a whole list of URLs, or only the URL that it refuses.
  const urls = [endpoint, ...endpoint.split(/,(?=[a-z]+:\/\/)/)].filter((url) => url.includes('@'));
  return urls.flatMap(maskedUrl);
}

/** Go's URL parser quotes a URL without its fragment, and takes a password up to its `/`, `?` or `#` for a port. */
const maskedUrl = (url: string): Replacement[] => [
  [url, withoutPassword(url)],
  [`parse ${quote(url.replace(/#.*/s, ''))}`, `parse ${quote(withoutPassword(url))}`],
  ...(url.match(/:[^:/?#]+(?=[/?#])/g) ?? []).map((port): Replacement => [`port ${quote(port)}`, 'port ":***"']),
];

/** Whether a word is a secret that its flag may not have received, as in `--user $UNSET --password secret`. */
function isStray(argv: readonly string[], at: number, isUsageError: boolean): boolean {
  const [before = '', flag = ''] = [argv[at - 2], argv[at - 1]];
  if (!BEFORE_SECRET.test(flag)) return false;
  // A flag with a typographic dash never receives its value, so any message may quote the value as an argument.
  if (mistypedFlag(flag)) return true;
  return isUsageError && (/^-[^=]*$/.test(before) || /^-[^-]|=$/.test(flag));
}

function withoutWord(text: string, word: string): string {
  return text
    .replaceAll(quote(word), '"***"')
    .replaceAll(new RegExp(String.raw`(?<![\w${DASHES}-])${RegExp.escape(word)}(?![\w-])`, 'g'), '***');
}
