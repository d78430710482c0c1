import { describe, expect, it } from 'vitest';
import { AssertionFailure } from '../../../src/base/assert.ts';
import { assert } from '../../../src/base/index.ts';

describe('assert', () => {
  it('assert accepts a true condition and narrows its type', () => {
    const value: string | undefined = ['x'][0];
    assert(value !== undefined, 'there is one');
    expect(value.length).toBe(1);
  });

  it('assert throws its message if the condition is false', () => {
    expect(() => assert(Number.isNaN(1), 'one is none')).toThrow(new AssertionFailure('one is none'));
  });
});
