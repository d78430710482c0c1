import { expect, it, vi } from 'vitest';

it('a file that fakes timers in a shared worker is told which name it needs', () => {
  expect(() => vi.useFakeTimers()).toThrow('Name this file *.timers.test.ts');
});

it.each(['mock', 'doMock', 'stubGlobal'])(
  'a file that calls vi.%s in a shared worker is told which name it needs',
  (call) => {
    expect(() => Reflect.get(vi, call)('node:os')).toThrow('Name this file *.isolated.test.ts');
  },
);
