import { hint } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';

/**
 * Returns the placeholder for a value that only a running shell knows, such as `$(hostname)`. It is hex between two
 * private-use characters, so it survives word splitting and being parsed again as part of an alias.
 */
export const unknown = (source: string): string => `\ue000${Buffer.from(source).toString('hex')}\ue001`;

/**
 * Returns the first expression in a text whose value is unknown, such as `$(hostname)`, or undefined if the whole text
 * is known.
 */
export function unknownIn(text: string): string | undefined {
  const hex = /\ue000(\w*)\ue001/.exec(text)?.[1];
  return hex === undefined ? undefined : Buffer.from(hex, 'hex').toString();
}

/** Puts a sign in the place of each unknown expression. */
export const withUnknownAs = (sign: string, text: string): string => text.replaceAll(/\ue000\w*\ue001/g, () => sign);

export const startsUnknown = (text: string): boolean => text.startsWith('\ue000');

export const refusal = (message: string, fix = 'give the connection as flags of context add'): OperationError =>
  new OperationError('unreadable-text', message, { details: [hint`${fix}`] });

/** @throws {OperationError} if the text contains an expression whose value only a running shell knows */
export function requireKnown(text: string, subject: string, isSecret = false): void {
  const source = unknownIn(text);
  if (source === undefined) return;
  throw refusal(
    `${subject} depends on ${isSecret ? 'an expansion' : source}, whose value is unknown`,
    'write its value into the text, because the text is only read, not run',
  );
}
