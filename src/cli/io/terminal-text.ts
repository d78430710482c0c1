import { escapeControls } from '../../base/index.ts';
import type { Output } from './io.ts';

/** Makes a message safe if it goes to a terminal. It may quote a key, a name or a server. */
export const safeFor = (output: Output, text: string): string => (output.isTty ? escapeControls(text) : text);
