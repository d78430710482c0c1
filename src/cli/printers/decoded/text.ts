import type { DecodedValue } from '../../../ecosystem/kubernetes/index.ts';
import { yamlText } from './yaml-text.ts';

/**
 * Formats a value for reading. Objects become YAML, with a comment where a part is left out or could not be decoded.
 */
export function decodedText(decoded: DecodedValue): string {
  if (decoded.type === 'text')
    return `${decoded.value}\n${comment(decoded.reason && `not decoded: ${decoded.reason}`)}`;
  if (decoded.type === 'encrypted') return yamlText({ encrypted: { ...decoded.value } }) + comment(decoded.reason);
  if (decoded.type === 'damaged') return comment(`damaged: ${decoded.reason}`) + yamlText(decoded.value);
  return yamlText(decoded.value) + comment(decoded.type === 'kubernetes' ? decoded.notice : undefined);
}

const comment = (text: string | undefined): string => (text === undefined ? '' : `# ${text}\n`);
