/** Writes the plain text of the help as Markdown. */

export const code = (text: string): string => `\`${text}\``;

export const fenced = (language: string, text: string): string => `\`\`\`${language}\n${text}\n\`\`\``;

const CODE_FLAG_OR_MARKUP = /`[^`]*`|(?<![\w-])(--[a-z][\w-]*(?:=[^\s"),;]*[^\s"),;.:])?|ETCD\w*_\w+)|([\\*<[$~])/g;

/** Sets flags and variables as code, and escapes the characters that Markdown would take for markup. */
export const inline = (text: string): string =>
  text.replaceAll(CODE_FLAG_OR_MARKUP, (whole, flag?: string, markup?: string) => {
    if (flag !== undefined) return code(flag);
    return markup === undefined ? whole : `\\${markup}`;
  });

/** Indented lines are commands or columns, so they keep their layout. */
export function helpAsMarkdown(text: string): string {
  const parts = text.match(/^[ \t].*(?:\n+[ \t].*)*|^\S.*(?:\n\S.*)*/gm) ?? [];
  const blocks = parts.map((part) =>
    /^\s/.test(part) ? fenced('text', part.replaceAll(/^(?: {2}|\t)/gm, '')) : inline(part.replace(/(?<=\w)$/, '.')),
  );
  return blocks.join('\n\n');
}

export function table(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(headings), `|${'---|'.repeat(headings.length)}`, ...rows.map(line)].join('\n');
}
