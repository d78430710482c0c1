import { quote } from '../../base/index.ts';

/** `--user`, `--dest-user` and `-u` of the v2 tool, with any number of dashes, and with or without a value. */
const USER_FLAG = /(?:^|\s)(?:-+(?:dest-)?user(?:name)?|-u)[=:\s]?(.*)/s;
const PASSWORD_FLAG = /(?:^|\s)-+(?:dest-)?(password[=:\s])(.+)/s;
const PRIVATE_KEY = /-*BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:PRIVATE KEY-----|$)/gs;

/**
 * Returns a function that masks the command line's passwords and private keys in a message. Error messages quote
 * words that could not be parsed, such as `-user=root:secret`, or `--user=root:secret` after a flag that lacks its
 * value.
 */
export function secretMask(argv: readonly string[]): (text: string) => string {
  const secrets = argv.flatMap((word, at) => {
    const joined = USER_FLAG.exec(word)?.[1];
    const login = joined === '' ? argv[at + 1] : joined;
    const matches = [/^([^:]*:)(.+)/s.exec(login ?? ''), PASSWORD_FLAG.exec(word)];
    return matches.flatMap((match) => (match === null ? [] : [{ lead: match[1] ?? '', secret: match[2] ?? '' }]));
  });
  return (text) =>
    secrets.reduce(
      (masked, { lead, secret }) => {
        // The text before the password is matched too, so that a short password does not mask unrelated text.
        const spellings = [lead + secret, quote(lead + secret).slice(1, -1)];
        return spellings.reduce((rest, spelling) => rest.replaceAll(spelling, () => `${lead}***`), masked);
      },
      text.replaceAll(PRIVATE_KEY, '<a private key>'),
    );
}
