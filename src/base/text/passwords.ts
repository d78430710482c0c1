/** Masks passwords in texts from other programs, such as the URLs of a member list or the lines of a start script. */

const MASK = '***';
/** A user's name. */
const NAME = String.raw`[^\s:'"/@]{0,100}`;
/** `NAME:` before a password. Our own hints have the word PASSWORD, and Docker's `--user` takes two numbers. */
const LOGIN = String.raw`(?!\d+:\d+(?:\s|$))${NAME}:(?!PASSWORD\b)`;
const BEFORE_LOGIN = String.raw`(?:(?:^|\s)-u ?|-user(?:name)?[ =]|_USER(?:NAME)?=|\buser add )`;
/** A shell word. Only its last quote may be unclosed, or a row of quotes could be read in exponentially many ways. */
const WORD = String.raw`(?:"[^"]*"|'[^']*'|[^\s'"])*(?:"[^"]*"?|'[^']*'?|[^\s'"])`;
const FLAG = `-password(?:=| (?=['"]))`;
const VARIABLE = String.raw`(?:\b|_)(?:PASS|PASSWD|PASSWORD|PW)=`;

/** The first group of each pattern is the text before the password. */
const PASSWORDS = [
  String.raw`(://)${NAME}:(?!\d+[/,])(?:(?!://)\S){0,200}(?=@)`, // https://root:secret@host
  String.raw`(${BEFORE_LOGIN}(['"])${LOGIN})(?:(?!\2).)+`, // --user 'root:two words'
  `(${BEFORE_LOGIN}${LOGIN})${WORD}`, // --user root:secret
  String.raw`(${FLAG}|${VARIABLE})(?!PASSWORD\b|\u2026)${WORD}`, // --password=secret, or ROOT_PW=secret
  String.raw`(\becho )${WORD}(?= ?\| ?\S*etcdctl )`, // echo secret | etcdctl user add root
].map((source) => new RegExp(source, 'g'));

export const maskPasswords = (text: string): string =>
  PASSWORDS.reduce((masked, pattern) => masked.replace(pattern, `$1${MASK}`), text);

/** Returns a copy of a tree of plain objects and arrays, with the passwords in all its strings masked. */
export function withoutPasswords<Tree>(tree: Tree): Tree;
export function withoutPasswords(tree: unknown): unknown {
  if (typeof tree === 'string') return maskPasswords(tree);
  if (Array.isArray(tree)) return tree.map(withoutPasswords);
  if (typeof tree !== 'object' || tree === null) return tree;
  return Object.fromEntries(Object.entries(tree).map(([name, value]) => [name, withoutPasswords(value)]));
}
