import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, it, vi } from 'vitest';
import { loadEncodings } from '../../../../src/base/text/encodings.ts';
import { decodeSavedText } from '../../../../src/base/index.ts';
import { asUtf8 } from '../../../../src/base/text/saved-stream.ts';

vi.mock('../../../../src/base/text/encodings.ts', { spy: true });

it('only text in UTF-16 loads the package for encodings, which would slow a short command down', async () => {
  for (const bytes of [Buffer.from('a'), Buffer.from('\ufeffa')])
    expect([decodeSavedText(bytes), await text(asUtf8(Readable.from([bytes])))]).toEqual(['a', 'a']);
  expect(loadEncodings).not.toHaveBeenCalled();
  expect(decodeSavedText(Buffer.from('\ufeffa', 'utf16le'))).toBe('a');
  expect(loadEncodings).toHaveBeenCalledOnce();
});
