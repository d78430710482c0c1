import { escapeControls } from '../../base/index.ts';

/**
 * Escapes control characters if the output is a terminal, because a message may quote a key, a name or a server's
 * error.
 */
export const safeFor = (output: { readonly isTty: boolean }, text: string): string =>
  output.isTty ? escapeControls(text) : text;
