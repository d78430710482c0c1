/** Breaks hints and causes between their words. A terminal would break them anywhere, even inside an ID to copy. */

const LINE = /^( *)(?:hint|cause): .*$/gm;
/** The programs that hints suggest with a subcommand or an operand directly after the name. */
const PROGRAM = /sudo|env|etcd[cu]tl|kube\w+|\w+ctl|docker|chown|chmod|mkdir|mv|rm|openssl|ansible-vault|7z|unrar/;
/** A command follows a colon, and runs to the end of its line. Its program, flag, `|` or `&&` sets it apart from a sentence. */
const COMMAND = new RegExp(String.raw`(?<=: )(?:[A-Z_]+=\S* )*(?:(?:${PROGRAM.source}) |[\w-]+ -|[^:]* (?:\||&&) ).*$`);
/** Text in quotes or backticks is one word, and so is a path that has a space between two of its slashes. */
const WORD = /(?:`[^`]*`|"[^"]*"|(?<!\w)'[^']*'|\/[^ /]*(?: [^ /,;:]+){1,3}(?=\/)|[^ ])+/g;

/** Continuation lines are indented further. A word or a command that is wider than the terminal stays whole. */
export function wrapHints(text: string, columns: number): string {
  return text.replaceAll(LINE, (line, indent: string) => {
    if (line.length <= columns) return line;
    const [command = ''] = COMMAND.exec(line) ?? [];
    const [label = '', ...words] = line.slice(0, line.length - command.length).match(WORD) ?? [];
    const lines: string[] = [];
    let current = indent + label;
    for (const word of command === '' ? words : [...words, command]) {
      if (current.length + 1 + word.length <= columns || current === indent + label) current += ` ${word}`;
      else {
        lines.push(current);
        current = `${indent}  ${word}`;
      }
    }
    return [...lines, current].join('\n');
  });
}
