import { TextError } from '../../../base/index.ts';
import type { Variables } from '../../definition/definition.ts';

const assignment = /^[ \t]*(?:export[ \t]+)?([a-z_]\w*)[ \t]*=[ \t]*/i;

export const hasEtcdVariables = (text: string): boolean =>
  text.split('\n').some((line) => /^(ETCD_|DAEMON_ARGS)/.test(assignment.exec(line.replace(/^#/, ''))?.[1] ?? ''));

/**
 * Parses `NAME=value` lines as systemd's `EnvironmentFile=` does, which expands nothing and has no comments behind a
 * value.
 * @param acceptsExport init scripts read the same files with a shell; systemd ignores lines with `export`
 * @throws TextError if a quote is not closed
 */
export function parseEnvironmentFile(text: string, file: string, acceptsExport = true): Variables {
  const env: Variables = new Map();
  const lines = text.split('\n').values();
  for (const line of lines) {
    const [start, name] = assignment.exec(line) ?? [];
    if (start === undefined || name === undefined) continue;
    let raw = line.slice(start.length);
    let value = unquoted(raw);
    while (value === undefined) {
      const next = lines.next();
      if (next.done === true || raw.length > MAX_VALUE_LENGTH)
        throw new TextError(`read ${file}: the value of ${name} has an unclosed quote or ends with a backslash`);
      raw += `\n${next.value}`;
      value = unquoted(raw);
    }
    if (acceptsExport || !/^\s*export\s+\w/.test(start)) env.set(name, { value, file });
  }
  return env;
}

const MAX_VALUE_LENGTH = 16 * 1024;

/** Returns undefined if the value continues in the next line. */
function unquoted(raw: string): string | undefined {
  const [quoted, single, double] = /^(?:'([^']*)'|"((?:[^"\\]|\\.)*)")[ \t]*/s.exec(raw) ?? [];
  if (quoted === undefined) {
    if (/^["']/.test(raw) || raw.replaceAll(/\\./gs, '').endsWith('\\')) return undefined;
    return raw.trimEnd().replaceAll(/\\(?:\n|(.))/g, '$1');
  }
  const start = single ?? (double ?? '').replaceAll(/\\(?:\n|(["\\`$]))/g, '$1');
  // Treat a trailing `#` as a comment, as a shell does. systemd would make it part of the value, but etcd could not
  // start with such a value.
  const rest = raw[quoted.length] === '#' ? '' : raw.slice(quoted.length);
  const end = rest === '' ? '' : unquoted(rest);
  return end === undefined ? undefined : start + end;
}
