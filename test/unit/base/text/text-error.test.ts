import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { codeOf } from '../../../../src/base/index.ts';

it('codeOf reads the code of an error from another realm', () => {
  expect(codeOf(runInNewContext("Object.assign(new Error('x'), { code: 'ENOENT' })"))).toBe('ENOENT');
});

it('codeOf returns undefined for a value whose code is missing or is not a string', () => {
  for (const value of [null, 'ENOENT', new Error('x'), { code: 14 }]) expect(codeOf(value)).toBeUndefined();
});
