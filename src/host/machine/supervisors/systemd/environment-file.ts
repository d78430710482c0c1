/** Reads `NAME=value` lines as systemd's `EnvironmentFile=` does. It expands nothing, and has no comments after a value. */
import { isUtf8 } from 'node:buffer';
import { attempt, TextError } from '../../../../base/index.ts';
import { unknown } from '../../../../ecosystem/shell/index.ts';
import type { Variables } from '../../definition/definition.ts';
import { below, namesIn } from '../../files/node-root.ts';

interface Assignment {
  /** Everything before the `=`. It need not be a valid name. */
  readonly name: string;
  readonly value: string;
  /** Whether the value runs to the end of the file, because a quote is not closed. */
  readonly isUnclosed: boolean;
  /** Whether the value ends with what a shell would take for a comment. */
  readonly hasComment: boolean;
}

const NAME = /^[a-z_]\w*$/i;
const BYTE_ORDER_MARK = '\ufeff';

export const hasEtcdVariables = (text: string): boolean =>
  /^#?[ \t]*(?:export[ \t]+)?(?:ETCD_|DAEMON_ARGS)\w*[ \t]*=/m.test(text);

export interface EnvironmentFile {
  readonly env: Variables;
  /** The parts of the file that systemd reads differently than their author can have meant. */
  readonly warnings: readonly string[];
}

/**
 * Reads a file that a unit names.
 * @param root the directory that stands for the node's `/`; empty for this machine's
 * @returns undefined if systemd refuses the whole file because of its encoding
 */
export function readEnvironmentFile(bytes: Buffer, file: string, root: string): EnvironmentFile | undefined {
  // Comments may be in any encoding, so the text is decoded only after it has been parsed.
  const text = bytes.toString('latin1');
  const version = /\\[\r\n]/.test(text) ? systemdVersion(root) : undefined;
  const styles = version === undefined ? [true, false] : [version < COMMENTS_END_WITH_LINE_SINCE];
  const readings = styles.map((continuesComments) => assignmentsIn(text, continuesComments));
  if (bytes.includes(0) || readings.flat().some(({ name, value }) => !isText(name) || !isText(value))) return undefined;

  const [first = [], second = first] = readings.map((assignments) =>
    assignments.map((each) => ({ ...each, name: decoded(each.name), value: decoded(each.value) })),
  );
  const [env, otherEnv] = [variablesOf(first, file), variablesOf(second, file)];
  for (const name of [...env.keys(), ...otherEnv.keys()]) {
    if (env.get(name)?.value !== otherEnv.get(name)?.value) env.set(name, { value: unknown(name), file });
  }
  return { env, warnings: first.flatMap((assignment) => warningAbout(assignment, file) ?? []) };
}

/**
 * Reads a file whose unit is unknown. It may be a copy that an editor has saved, or belong to an init script, so the
 * text is already decoded, and `export` is allowed.
 * @throws TextError if a quote is not closed
 */
export function parseEnvironmentFile(text: string, file: string): Variables {
  const assignments = assignmentsIn(text, false).map((each) => ({
    ...each,
    name: each.name.replace(/^export\s+/, ''),
  }));
  const unclosed = assignments.find(({ name, isUnclosed }) => isUnclosed && NAME.test(name));
  if (unclosed !== undefined) throw new TextError(`read ${file}: the value of ${unclosed.name} has an unclosed quote`);
  return variablesOf(assignments, file);
}

const variablesOf = (assignments: readonly Assignment[], file: string): Variables =>
  new Map(assignments.flatMap(({ name, value }) => (NAME.test(name) ? [[name, { value, file }]] : [])));

function warningAbout({ name, isUnclosed, hasComment }: Assignment, file: string): string | undefined {
  if (name.startsWith(BYTE_ORDER_MARK) && NAME.test(name.slice(1)))
    return `systemd ignores ${name.slice(1)} in ${file}, because the file begins with a byte order mark`;
  if (hasComment && /^ETCD_\w+$/.test(name))
    return `systemd takes the comment after ${name} in ${file} for a part of the value`;
  if (!isUnclosed || !NAME.test(name)) return undefined;
  return `the value of ${name} in ${file} has an unclosed quote, so systemd takes the rest of the file for that value`;
}

const decoded = (latin1: string): string => Buffer.from(latin1, 'latin1').toString();

const isText = (latin1: string): boolean =>
  isUtf8(Buffer.from(latin1, 'latin1')) && !/\p{Noncharacter_Code_Point}/u.test(decoded(latin1));

/** Before this release, a backslash at the end of a comment makes the next line a part of the comment. */
const COMMENTS_END_WITH_LINE_SINCE = 254;

/** systemd's private library has the version in its name. Debian keeps it in a folder for the architecture. */
function systemdVersion(root: string): number | undefined {
  const names = (folder: string): string[] => attempt(() => namesIn(below(root, folder))) ?? [];
  const architectures = names('/usr/lib').flatMap((name) => (name.includes('-linux-') ? `/usr/lib/${name}` : []));
  const files = ['/usr/lib', '/usr/lib64', '/lib', ...architectures].flatMap((folder) => names(`${folder}/systemd`));
  const version = files.map((name) => /^libsystemd-shared-(\d+)/.exec(name)?.[1]).find(Boolean);
  return version === undefined ? undefined : Number(version);
}

const tokens = {
  space: /[ \t\r\n]+/y,
  comment: /[#;][^\r\n]*/y,
  continuedComment: /[#;][^\\\r\n]*(?:\\.?[^\\\r\n]*)*/sy,
  name: /(.[^=\r\n]*)(=?)/sy,
  quoted: /[ \t]*(?:'([^']*)('?)|"([^"\\]*(?:\\.[^"\\]*)*)\\?("?))/sy,
  unquoted: /[ \t]*([^\\\r\n]*(?:\\.?[^\\\r\n]*)*)/sy,
};

/** A value is any number of quoted parts, and then the rest of the line, in which quotes and `#` mean nothing. */
function assignmentsIn(text: string, continuesComments: boolean): Assignment[] {
  let at = 0;
  const take = (token: RegExp): RegExpExecArray | null => {
    token.lastIndex = at;
    const match = token.exec(text);
    if (match !== null) at = token.lastIndex;
    return match;
  };
  const assignments: Assignment[] = [];
  while (at < text.length) {
    if (take(tokens.space) ?? take(continuesComments ? tokens.continuedComment : tokens.comment)) continue;
    const [, name = '', equals] = take(tokens.name) ?? [];
    if (!equals) continue;
    let value = '';
    let isUnclosed = false;
    for (let part = take(tokens.quoted); part !== null; part = take(tokens.quoted)) {
      const [, single, singleEnd, double = '', doubleEnd] = part;
      value += single ?? double.replaceAll(/\\(?:\n|(["\\`$]))/g, '$1');
      isUnclosed = !(singleEnd ?? doubleEnd);
    }
    const [spaced = '', rest = ''] = take(tokens.unquoted) ?? [];
    value += unescaped(rest);
    assignments.push({
      name: name.replace(/(?<![ \t])[ \t]+$/, ''),
      value,
      isUnclosed,
      hasComment: /[ \t]#/.test(spaced),
    });
  }
  return assignments;
}

/** A backslash joins two lines, or protects the next character. Other spaces at the end are dropped. */
const unescaped = (text: string): string => text.replaceAll(/\\[\r\n]|\\(.?)|(?<!(?<!\\)[ \t])[ \t]+$/gs, '$1');
