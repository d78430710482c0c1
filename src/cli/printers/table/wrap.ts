import { displayWidth, narrowLength } from './width.ts';

/**
 * Wraps a text to lines of at most `width` characters. Breaks at a space, otherwise after a comma,
 * otherwise anywhere.
 */
export function wrap(text: string, width: number): string[] {
  return text.includes('\n') ? text.split('\n').flatMap((line) => wrapLine(line, width)) : wrapLine(text, width);
}

function wrapLine(line: string, width: number): string[] {
  if (displayWidth(line) <= width) return [line];
  const lines: string[] = [];
  let rest = line;
  for (let end = fittingLength(rest, width); end < rest.length; end = fittingLength(rest, width)) {
    const cut = breakBefore(rest, end);
    lines.push(rest.slice(0, cut).trimEnd());
    rest = rest.slice(rest[cut] === ' ' ? cut + 1 : cut);
  }
  return [...lines, rest];
}

/** Returns the length of the start that fits. It takes at least one character, so that wrapping always makes progress. */
function fittingLength(text: string, width: number): number {
  let end = 0;
  let used = 0;
  while (end < text.length) {
    const narrow = narrowLength(text.slice(end, end + Math.max(0, width - used)));
    const character = narrow > 0 ? '' : String.fromCodePoint(text.codePointAt(end) ?? 0);
    used += narrow + displayWidth(character);
    if (used > width && end > 0) break;
    end += narrow + character.length;
  }
  return end;
}

function breakBefore(text: string, end: number): number {
  const space = text.lastIndexOf(' ', end);
  if (space > 0) return space;
  const comma = text.lastIndexOf(',', end - 1);
  return comma > 0 ? comma + 1 : end;
}
