// Replaces src/base/text/encodings.ts in the ES modules for bundlers, which have no `require`.
import { getBOMEncoding, TextDecoder } from '@exodus/bytes/encoding-lite.js';

export const loadEncodings = (): object => ({ getBOMEncoding, TextDecoder });
