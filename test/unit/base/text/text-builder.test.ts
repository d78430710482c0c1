import { describe, expect, it } from 'vitest';
import { Sign } from '../../../../src/base/text/signs.ts';
import { TextBuilder } from '../../../../src/base/text/text-builder.ts';

describe('TextBuilder', () => {
  it('keeps the order of short, long and non-ASCII parts', () => {
    const parts = ['a', '', 'aä', 'b', 'x'.repeat(500), 'c', '\ud800', '😀', '\0'];
    expect(TextBuilder.build((text) => parts.forEach((part) => text.add(part)))).toBe(parts.join(''));
  });

  it.each<[string, (text: TextBuilder) => void]>([
    ['abc', (text) => text.add('abc')],
    [',', (text) => text.addSign(Sign.Comma)],
    ['   ', (text) => text.addSpaces(3)],
  ])('loses nothing of "%s" at the end of its buffer', (part, add) => {
    const built = TextBuilder.build((text) => {
      for (let count = 0; count < 40_000; count++) add(text);
    });
    expect(built).toBe(part.repeat(40_000));
  });

  it('builds a text while another text is being built', () => {
    const built = TextBuilder.build((outer) => {
      outer.add('a');
      outer.add(TextBuilder.build((inner) => inner.add('b')));
    });
    expect(built).toBe('ab');
  });

  it('begins empty after a text has failed', () => {
    const failing = (text: TextBuilder): void => {
      text.add('a');
      throw new Error('failed');
    };
    expect(() => TextBuilder.build(failing)).toThrow('failed');
    expect(TextBuilder.build((text) => text.add('b'))).toBe('b');
  });
});
