/** Masks passwords in endpoints, and in texts from other programs, such as a member list or a start script. */

const MASK = '***';
const NAME = String.raw`[^\s:'"/@]{0,100}`;
/** Our own hints have the word PASSWORD, and Docker's `--user` takes two numbers. */
const LOGIN = String.raw`(?!\d+:\d+(?:\s|$))${NAME}:(?!PASSWORD\b)`;
const BEFORE_LOGIN = String.raw`(?:(?:^|\s)-u ?|-user(?:name)?[ =]|_USER(?:NAME)?=|\buser add )`;
/** Only the last quote may be unclosed. Otherwise a row of quotes could be read in exponentially many ways. */
const WORD = String.raw`(?:"[^"]*"|'[^']*'|[^\s'"])*(?:"[^"]*"?|'[^']*'?|[^\s'"])`;

/** The first group of each pattern is the text before the password. */
const PASSWORDS = [
  new RegExp(String.raw`(://)${NAME}:(?!\d+[/,])(?:(?!://)\S){0,200}(?=@)`, 'g'),
  new RegExp(`(${BEFORE_LOGIN}(['"])${LOGIN})(?:(?!\\2).)+`, 'g'),
  new RegExp(`(${BEFORE_LOGIN}${LOGIN})${WORD}`, 'g'),
  new RegExp(String.raw`(-password(?:=| (?=['"]))|(?:\b|_)(?:PASS|PASSWD|PASSWORD|PW)=)(?!PASSWORD\b|…)${WORD}`, 'g'),
  new RegExp(String.raw`(\becho )${WORD}(?= ?\| ?\S*etcdctl )`, 'g'),
];

export const maskPasswords = (text: string): string =>
  PASSWORDS.reduce((masked, pattern) => masked.replace(pattern, `$1${MASK}`), text);

const ENDPOINT_WITH_LOGIN = /^(?!\s*unixs?:)(\s*(?:[a-z][a-z\d+.-]*:\/\/)?)(.*)@/is;
/** A host alone, or an address that ends with its port. */
const ADDRESS = /^[^:]*$|(?::\d+|\])$/;

/**
 * Masks everything between an endpoint's scheme and its last `@`. etcd ignores a login there. The result leads to the same
 * address, and is invalid if the endpoint is invalid, so it can replace the endpoint as soon as that is read.
 */
export const withoutPassword = (endpoint: string): string =>
  endpoint.replace(ENDPOINT_WITH_LOGIN, (_, scheme: string, login: string) => {
    // These characters end the address of a URL, even if the user has meant them as part of a password.
    const end = login.search(/[/?#]/);
    if (end < 0) return `${scheme}${MASK}@`;
    const address = scheme + login.slice(0, end);
    return `${ADDRESS.test(login.slice(0, end)) ? withoutPassword(address) : scheme + MASK}/${MASK}@`;
  });

/** A comma in a password would split its URL into invalid endpoints, of which only the last has the `@`. */
const LOGIN_WITH_COMMA = /(?<!unixs?)(:\/\/)[^:,/@[]*:(?!\d*[,/])(?:[^@,]*,)+(?![^@]*:\/\/|\s*unixs?:)[^@,]*@/g;

/** Prepares a comma-separated list of endpoints for being split. Each endpoint then still needs `withoutPassword`. */
export const withoutSplitPasswords = (list: string): string => list.replace(LOGIN_WITH_COMMA, `$1${MASK}/${MASK}@`);

/** Returns a copy of a tree of plain objects and arrays, with the passwords in all its strings masked. */
export function withoutPasswords<Tree>(tree: Tree): Tree;
export function withoutPasswords(tree: unknown): unknown {
  if (typeof tree === 'string') return maskPasswords(tree);
  if (Array.isArray(tree)) return tree.map(withoutPasswords);
  if (typeof tree !== 'object' || tree === null) return tree;
  return Object.fromEntries(Object.entries(tree).map(([name, value]) => [name, withoutPasswords(value)]));
}
