import { type DecodedValue, encryptedBy } from '../../kubernetes/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { idOf } from './source.ts';

const SECRET_NAME = /secret|passw(?:or)?d|token|credential|(?:private|api|access)[-_]?key/i;
const SECRET_FIELD = new RegExp(`(?:${SECRET_NAME.source})s?["']?[ \\t]*[:=>]`, 'i');
const KEY_OR_LOGIN = /PRIVATE KEY-----|:\/\/[^\s/:@]{0,200}:[^\s/@]{1,200}@/;

/** Whether a value stays hidden until the user asks for it. */
export function isSecret({ key, value }: KeyValue, decoded: DecodedValue): boolean {
  if (decoded.type === 'encrypted') return false;
  const text = idOf(value);
  if (encryptedBy(value) !== undefined || KEY_OR_LOGIN.test(text)) return true;
  // Most objects of Kubernetes mention secrets and tokens without containing any.
  if (decoded.type === 'kubernetes') return decoded.value['kind'] === 'Secret';
  return SECRET_NAME.test(idOf(key)) || SECRET_FIELD.test(text);
}
