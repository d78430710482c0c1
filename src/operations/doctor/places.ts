/** Makes every fix for this host name the place from which its member reads a setting at that step. */
import { basename } from 'node:path';
import { mapWords } from '../../base/index.ts';
import { type LocalNode, RELOAD_REMARK } from '../../host/machine/facts/index.ts';
import type { Facts } from './evidence/facts.ts';
import { mapParts, stepsOf } from './fix.ts';
import type { Found } from './ranking.ts';

/** The words of a fix write a setting as a flag. Commands are steps of their own, so their flags stay as they are. */
const FLAG = /(?<![\w'-])--([a-z][\w-]*\w)(?:=([^\s;)]*[^\s;),.]))?/g;

function respelled(words: string, { advice, settings }: LocalNode): string {
  // Words that name a file already quote the setting as that file has it.
  if (settings.settings.some(({ file }) => words.includes(file))) return words;
  let lastPlace: string | undefined;
  return words.replaceAll(FLAG, (asFlag, flag: string, value: string | undefined) => {
    const { written = asFlag, place = lastPlace } = advice.locate?.(flag, value) ?? {};
    if (place === lastPlace) return written;
    lastPlace = place;
    return `${written} (${place})`;
  });
}

export function placed({ node }: Facts, found: Found): Found {
  if (node === undefined || found.fix === undefined || (found.subject !== undefined && !found.isLocal)) return found;
  const { kind, source } = node.settings;
  let isMoved = false;
  const [reload] = stepsOf(node.advice.reload);
  let reloadsLater = stepsOf(found.fix).some((step) => step === reload);
  const atThisStep = (text: string): string => {
    if (reloadsLater) return text.replaceAll(RELOAD_REMARK, '');
    return isMoved ? text.replaceAll(source, `the moved ${basename(source)}`) : text;
  };
  const fix = mapParts(found.fix, (part) => {
    if (typeof part === 'string') return atThisStep(respelled(part, node));
    if (part === reload) reloadsLater = false;
    // A static pod is stopped by moving its manifest away.
    if (part.kind === 'stop' || part.kind === 'start') isMoved = kind === 'pod' && part === node.advice.stop;
    if (part.kind !== 'edit') return part;
    return { ...part, text: mapWords(part.text, atThisStep), ...(part.list && { list: part.list.map(atThisStep) }) };
  });
  return { ...found, fix };
}
