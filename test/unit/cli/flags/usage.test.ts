import { describe, expect, it } from 'vitest';
import { string } from '../../../../src/cli/flags/index.ts';
import { flagUsages } from '../../../../src/cli/flags/usage.ts';
import { recorded } from './recorded.ts';
import { specs } from './specs.ts';

describe('flagUsages', () => {
  it('the flag help matches the text that pflag writes', () => {
    expect(flagUsages(specs)).toBe(recorded<string>('usages')[0]);
  });

  it('the flag help is empty if there are no flags', () => {
    expect(flagUsages({})).toBe('');
  });

  it('the flag help prints an unpaired backquote unchanged', () => {
    expect(flagUsages({ a: string('', 'one ` only') })).toBe('      --a string   one ` only\n');
    expect(flagUsages({ a: string('', 'a `$&` b') })).toBe('      --a $&   a $& b\n');
  });
});
