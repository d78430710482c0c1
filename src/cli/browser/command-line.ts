import { printable, shellQuote, utf8DecodeStrict } from '../../base/index.ts';
import { idOf, type Source } from './source.ts';

/** Formats a command on a key or prefix so that it can be pasted into bash or zsh. */
export function commandOn(source: Source, command: string, key: Uint8Array, flags: readonly string[] = []): string {
  const start = [...source.commandLine(command), ...flags].map(shellQuote);
  return [...start, ...(idOf(key).startsWith('-') ? ['--'] : []), keyArgument(key)].join(' ');
}

function keyArgument(key: Uint8Array): string {
  const text = utf8DecodeStrict(key);
  if (text !== undefined && printable(text) === text) return shellQuote(text);
  return `$'${idOf(key).replaceAll(/[^\w./:-]/g, (byte) => `\\x${Buffer.from(byte, 'latin1').toString('hex')}`)}'`;
}
